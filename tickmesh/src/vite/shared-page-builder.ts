/** Under a dev server, other machines and friends of `--share` get a built page, because Vite's own is made of the project's source files. */
import { fork } from 'node:child_process'
import { createHash } from 'node:crypto'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { readdir, readFile, stat } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { extname, join } from 'node:path'
import type { ResolvedConfig } from 'vite'
import { projectFolder } from './project-folder.ts'

const BUILDER = new URL(`./page-build-process${extname(import.meta.url)}`, import.meta.url)

export interface PageBuild {
  readonly folder: string
  /** An edit that only the server runs leaves it the same. */
  readonly hash: string
}

/** Make this object before Vite starts, which adds the secrets of `.env` to the variables. */
export class SharedPageBuilder {
  readonly #variables = { ...process.env }
  readonly #prelude: string
  #folder: string | undefined
  #count = 0
  #hasChanged = true
  /** The newest build that succeeded. */
  #built: Promise<PageBuild | undefined> = Promise.resolve(undefined)

  /** `prelude` is the code of a module that the page runs first. */
  constructor(prelude = '') {
    this.#prelude = prelude
  }

  /** Builds the page if a file has changed. */
  current(config: ResolvedConfig): Promise<PageBuild | undefined> {
    if (this.#hasChanged) this.#built = this.#built.then((before) => this.#build(config, before))
    this.#hasChanged = false
    return this.#built
  }

  changed(): void {
    this.#hasChanged = true
  }

  /** In a process of its own, a build neither holds up the ticks nor changes the variables of the running game. */
  async #build(config: ResolvedConfig, before: PageBuild | undefined): Promise<PageBuild | undefined> {
    this.#folder ??= temporaryFolder()
    const folder = join(this.#folder, String(++this.#count))
    const execArgv = process.execArgv.filter((flag) => !flag.startsWith('--inspect'))
    const { root, base, mode, configFile } = config
    const args = [folder, root, base, mode, this.#prelude, ...(configFile ? ['--config', configFile] : [])]
    const [code] = await once(
      fork(BUILDER, args, { cwd: projectFolder(config), env: this.#variables, execArgv }),
      'exit',
    )
    const built = code === 0 ? { folder, hash: await hashOf(folder) } : undefined
    const unused = built === undefined ? folder : before?.folder
    if (unused !== undefined) rmSync(unused, { recursive: true, force: true, maxRetries: 3 })
    return built ?? before
  }
}

function temporaryFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'tickmesh-shared-'))
  process.once('exit', () => rmSync(folder, { recursive: true, force: true, maxRetries: 3 }))
  return folder
}

async function hashOf(folder: string): Promise<string> {
  const hash = createHash('sha256')
  for (const name of (await readdir(folder, { recursive: true })).sort()) {
    const file = join(folder, name)
    if ((await stat(file)).isFile()) hash.update(name).update(await readFile(file))
  }
  return hash.digest('hex')
}
