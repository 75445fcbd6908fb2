/** Starts examples as separate processes, and saves screenshots, for tests in a browser. */
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import type { Page } from 'playwright-core'
import { rounds } from '../../../scripts/rigs/rounds.ts'
import { renderWebGl } from '../../../scripts/rigs/skip-webgl.ts'
import { SOURCE_FLAGS } from '../../../scripts/rigs/source-flags.ts'

const repository = new URL('../../../', import.meta.url)

export class Example {
  readonly url: string
  private readonly child: ChildProcess

  private constructor(child: ChildProcess, url: string) {
    this.child = child
    this.url = url
  }

  /** Starts `examples/<script>` and waits until it has printed its address. */
  static async start(
    script: string,
    args: readonly string[] = [],
    env: Readonly<Record<string, string>> = {},
  ): Promise<Example> {
    const path = fileURLToPath(new URL(`examples/${script}`, repository))
    const child = spawn(process.execPath, [...SOURCE_FLAGS, path, ...args], {
      cwd: fileURLToPath(repository),
      env: { ...process.env, ...env },
      stdio: ['ignore', 'pipe', 'pipe'],
    })
    let printed = ''
    const url = await new Promise<string>((resolve, reject) => {
      const take = (chunk: Buffer) => {
        printed += chunk.toString()
        const found = /http:\/\/localhost:\d+/.exec(printed)
        if (found !== null) resolve(found[0])
      }
      child.stdout?.on('data', take)
      child.stderr?.on('data', take)
      child.once('exit', (code) =>
        reject(new Error(`${script} ended with code ${code} before it listened:\n${printed}`)),
      )
    })
    return new Example(child, url)
  }

  /** Stops the example like Ctrl-C, and returns its exit code. */
  async stop(): Promise<number | null> {
    if (this.child.exitCode !== null) return this.child.exitCode
    const gone = once(this.child, 'exit')
    this.child.kill('SIGINT')
    const [code] = await gone
    return code
  }
}

/** Saves a screenshot of the page in test-output/. No test reads it and it is slow, so only `npm run prove` takes it. */
export async function keepScreenshot(page: Page, name: string): Promise<void> {
  if (rounds(0, 1) === 0) return
  const folder = fileURLToPath(new URL('test-output/', repository))
  mkdirSync(folder, { recursive: true })
  await renderWebGl(page)
  await page.screenshot({ path: `${folder}${name}.png`, timeout: 120_000 })
}
