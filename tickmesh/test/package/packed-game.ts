/** An author's project with the packed package, in a temporary folder outside of this repository. */
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, dirname, join } from 'node:path'
import { type CarriedOutImage, carryOut } from '../../../scripts/rigs/carried-out-dockerfile.ts'
import { freePort } from '../../../scripts/rigs/free-ports.ts'
import { run, Servers } from './commands.ts'
import { registryVariables } from './other-programs.ts'
import { hardLink, linkPackages, sharedProject } from './shared-packages.ts'

/** Maps each path to the file's content. An object is written as JSON. */
export type Files = Readonly<Record<string, string | object>>

export class PackedGame extends Servers {
  readonly #parent: string
  /** No folder above it has node_modules, which would hide a missing dependency. */
  readonly folder: string

  constructor(prefix = 'tickmesh-game-') {
    super()
    this.#parent = realpathSync(mkdtempSync(join(tmpdir(), prefix)))
    // Some images run as another user.
    chmodSync(this.#parent, 0o755)
    this.folder = join(this.#parent, 'boats')
    mkdirSync(this.folder)
  }

  /** Runs `tickmesh new`. */
  async create(starter: string): Promise<void> {
    const program = join(await sharedProject(), 'node_modules/tickmesh/bin/tickmesh.js')
    await run(this.#parent, ['node', program, 'new', this.folder, '--starter', starter])
  }

  /** Runs `npm install` with these arguments, and adds Tickmesh. A starter's package is linked if it has no version here. */
  async install(...args: readonly string[]): Promise<void> {
    if (!existsSync(join(this.folder, 'package.json'))) this.write({ 'package.json': { private: true } })
    const tickmesh = `file:${await linkPackages(this.folder, args)}`
    const manifest = JSON.parse(this.read('package.json'))
    manifest.dependencies = { ...manifest.dependencies, tickmesh }
    this.write({ 'package.json': JSON.stringify(manifest, undefined, 2) })
    await run(this.folder, ['npm', 'install', ...args])
  }

  read(name: string): string {
    return readFileSync(join(this.folder, name), 'utf8')
  }

  write(files: Files): void {
    for (const [name, content] of Object.entries(files)) {
      mkdirSync(dirname(join(this.folder, name)), { recursive: true })
      writeFileSync(join(this.folder, name), typeof content === 'string' ? content : JSON.stringify(content))
    }
  }

  delete(...names: readonly string[]): void {
    for (const name of names) rmSync(join(this.folder, name), { recursive: true, force: true, maxRetries: 5 })
  }

  /** A new folder beside the project, in which every user may write. */
  newFolder(): string {
    const folder = mkdtempSync(join(this.#parent, 'other-'))
    chmodSync(folder, 0o777)
    return folder
  }

  /** Runs a program, such as `tickmesh`, as an npm script would. `NAME=value` may come first. Returns what it has printed. */
  exec(...command: readonly string[]): Promise<string> {
    return run(this.workdir, this.#asScript(command))
  }

  /** Starts a server such as `tickmesh dev` on a free port, and returns its address when it answers at `path`. */
  async listen(command: readonly string[], path?: string): Promise<string> {
    const port = await freePort()
    return await this.serve(this.workdir, port, this.#asScript([...command, '--port', `${port}`]), path)
  }

  /** Carries out the Dockerfile of `tickmesh deploy`, with a real installation. */
  async buildImage(dockerfile = 'Dockerfile'): Promise<CarriedOutImage> {
    return await carryOut(this.folder, dockerfile, this.newFolder(), await registryVariables())
  }

  /** Like `buildImage`, but the image gets this project's packages in place of `npm ci`. */
  buildLinkedImage(): Promise<CarriedOutImage> {
    const link = (workdir: string) => hardLink(this.folder, ['node_modules'], workdir)
    return carryOut(this.folder, 'Dockerfile', this.newFolder(), {}, new Map([['npm ci', link]]))
  }

  remove(): void {
    this.stop()
    rmSync(this.#parent, { recursive: true, force: true, maxRetries: 5 })
  }

  /** Where commands run. */
  get workdir(): string {
    return this.folder
  }

  #asScript(command: readonly string[]): string[] {
    const commands = [this.workdir, this.folder].map((folder) => join(folder, 'node_modules/.bin'))
    return ['env', `PATH=${[...commands, process.env.PATH].join(delimiter)}`, ...command]
  }
}
