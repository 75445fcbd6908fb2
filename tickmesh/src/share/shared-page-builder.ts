/** Under `tickmesh dev --share`, friends get a built page, because Vite's own is made of the project's source files. */
import { fork } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { extname, join } from 'node:path'
import type { Plugin } from 'vite'
import { findViteConfig } from '../project/vite-config-file.ts'

const BUILDER = new URL(`./page-build-process${extname(import.meta.url)}`, import.meta.url)

/** Make this object before Vite starts, which adds the secrets of `.env` to the variables. */
export class SharedPageBuilder {
  readonly #variables = { ...process.env }
  readonly #folder = mkdtempSync(join(tmpdir(), 'tickmesh-shared-'))
  #count = 0
  #hasChanged = true
  /** The folder of the newest build that succeeded. */
  #built: Promise<string | undefined> = Promise.resolve(undefined)

  /** Add this plugin to the dev server. A changed configuration or `.env` file starts the dev server anew. */
  readonly plugin: Plugin = {
    name: 'tickmesh:shared-page',
    configureServer: () => this.#changed(),
    watchChange: () => this.#changed(),
  }

  constructor() {
    process.once('exit', () => rmSync(this.#folder, { recursive: true, force: true, maxRetries: 3 }))
  }

  /** Builds the page if a file has changed, and returns its folder. */
  current(base: string): Promise<string | undefined> {
    if (this.#hasChanged) this.#built = this.#built.then((before) => this.#build(base, before))
    this.#hasChanged = false
    return this.#built
  }

  #changed(): void {
    this.#hasChanged = true
  }

  /** In a process of its own, a build neither holds up the ticks nor changes the variables of the running game. */
  async #build(base: string, before: string | undefined): Promise<string | undefined> {
    const folder = join(this.#folder, String(++this.#count))
    const execArgv = process.execArgv.filter((flag) => !flag.startsWith('--inspect'))
    const config = findViteConfig('.', 'dev')
    const args = [folder, base, ...(config === undefined ? [] : ['--config', config])]
    const [code] = await once(fork(BUILDER, args, { env: this.#variables, execArgv }), 'exit')
    const unused = code === 0 ? before : folder
    if (unused !== undefined) rmSync(unused, { recursive: true, force: true, maxRetries: 3 })
    return code === 0 ? folder : before
  }
}
