/** Runs commands as a user does in a terminal. */
import { type ChildProcess, execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { expect } from 'vitest'

export const repository = fileURLToPath(new URL('../../..', import.meta.url))

type Variables = Readonly<NodeJS.ProcessEnv>

/** npm reads settings of the npm that runs the tests from variables, such as the folder of the project. */
const environment = {
  ...Object.fromEntries(
    Object.entries(process.env).filter(
      ([name]) => !/^(npm_|NODE_ENV$|NODE_OPTIONS$|VITE|VITEST|TICKMESH_)/i.test(name),
    ),
  ),
  npm_config_audit: 'false',
  // Dozens of new games install the same packages.
  npm_config_prefer_offline: 'true',
  npm_config_update_notifier: 'false',
  NEXT_TELEMETRY_DISABLED: '1',
}

/** Runs a command, and returns all that it has printed. If it fails, the error has that text. */
export async function run(
  cwd: string,
  [program = '', ...args]: readonly string[],
  variables: Variables = {},
): Promise<string> {
  // On busy cores, npm unpacks files faster with one thread for the file system than with four.
  const threads = program === 'npm' && args[0] === 'install' && { UV_THREADPOOL_SIZE: '1' }
  const options = { cwd, env: { ...environment, ...threads, ...variables }, maxBuffer: 64_000_000 }
  const { stdout, stderr } = await promisify(execFile)(program, args, options).catch(
    (error: { stdout: string; stderr: string; message: string }) => {
      throw new Error(`${error.message}\n${error.stdout}\n${error.stderr}`)
    },
  )
  return stdout + stderr
}

export class Servers {
  /** What the newest command has printed. */
  output = () => ''
  readonly #servers: ChildProcess[] = []

  /** Starts a command that serves at this port, and resolves to its address when it answers at `path`. */
  async serve(cwd: string, port: number, [program = '', ...args]: readonly string[], path = ''): Promise<string> {
    // Tests read the metrics of the servers that they start.
    const env = { ...environment, TICKMESH_TRUST_LOOPBACK: 'true' }
    const child = spawn(program, args, { cwd, env, detached: true, stdio: ['ignore', 'pipe', 'pipe'] })
    this.#servers.push(child)
    let output = ''
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (data) => (output += data))
    this.output = () => output
    const url = `http://localhost:${port}`
    const answers = async () =>
      (child.exitCode === null && (await fetch(url + path).catch(() => undefined))?.ok) || output
    await expect.poll(answers, { timeout: 60_000 }).toBe(true)
    return url
  }

  /** Sends SIGTERM to the newest command alone, and waits until its child processes have ended, too. Returns its exit code. */
  async stopGently(): Promise<number | null> {
    const child = this.#servers.at(-1)
    if (child === undefined) throw new Error('No command runs.')
    child.kill('SIGTERM')
    const [code] = await once(child, 'close')
    this.#servers.pop()
    return code
  }

  /** Ends all that `serve` has started, with their child processes. */
  stop(): void {
    for (const { pid, exitCode } of this.#servers.splice(0)) {
      if (pid !== undefined && exitCode === null) process.kill(-pid, 'SIGKILL')
    }
  }
}
