/** An npm or pnpm workspace whose game has the packed package, in a project laid out like Phaser's Vite template. */
import { cpSync, mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, dirname, join } from 'node:path'
import { expect, onTestFinished } from 'vitest'
import { type CarriedOutImage, carryOut } from '../../../scripts/rigs/carried-out-dockerfile.ts'
import { freePort } from '../../../scripts/rigs/free-ports.ts'
import { readPackageFile } from '../../src/project/package-file.ts'
import { run, Servers } from './commands.ts'
import { otherProgram } from './other-programs.ts'
import { putTarball } from './packed-package.ts'

/** Maps each path, relative to the workspace's root, to the file's content. An object is written as JSON. */
type Files = Readonly<Record<string, string | object>>

interface WorkspaceOptions {
  readonly installer?: 'npm' | 'pnpm'
  readonly vite?: string
  /** A folder that is copied to `apps/game`. Its package.json, if it has one, gets Tickmesh, Vite and missing scripts. */
  readonly game?: string
  /** These replace the game's files, and may add packages in `apps` and `packages`. */
  readonly files?: Files
}

const SCRIPTS = {
  dev: 'tickmesh dev --config vite/config.dev.mjs',
  build: 'tickmesh build --config vite/config.prod.mjs',
  start: 'tickmesh start',
}
const DEFAULT_FILES = {
  'package.json': { name: 'studio', private: true, workspaces: ['apps/*', 'packages/*'] },
  'apps/game/vite/config.dev.mjs': "export default { base: './' }",
  'apps/game/vite/config.prod.mjs': "export default { base: './', build: { minify: 'terser' } }",
}
const PNPM_WORKSPACE = 'packages: [apps/*, packages/*]\nallowBuilds: { esbuild: false, msgpackr-extract: false }\n'

export class PackedWorkspace extends Servers {
  /** Images are built beside the workspace, where Node cannot find its packages. */
  readonly #parent = realpathSync(mkdtempSync(join(tmpdir(), 'tickmesh-workspace-')))
  readonly root = join(this.#parent, 'studio')
  readonly game = join(this.root, 'apps/game')

  async install({ installer = 'npm', vite = '6', game, files = {} }: WorkspaceOptions): Promise<void> {
    this.write(DEFAULT_FILES)
    const program = installer === 'npm' ? ['npm'] : await otherProgram('pnpm', this.#parent)
    if (installer === 'pnpm') {
      rmSync(join(this.root, 'package.json'))
      await run(this.root, [...program, 'init'])
      this.write({ 'pnpm-workspace.yaml': PNPM_WORKSPACE })
    }
    if (game !== undefined) cpSync(game, this.game, { recursive: true })
    this.write(files)
    const own = readPackageFile(this.game)
    const tickmesh = `file:../../${basename(await putTarball(this.root))}`
    this.write({
      'apps/game/package.json': {
        name: 'game',
        ...own,
        scripts: { ...SCRIPTS, ...own.scripts },
        dependencies: { ...own.dependencies, tickmesh },
        devDependencies: { terser: '5', ...own.devDependencies, vite },
      },
    })
    await run(this.root, [...program, 'install'])
  }

  write(files: Files): void {
    for (const [name, content] of Object.entries(files)) {
      mkdirSync(dirname(join(this.root, name)), { recursive: true })
      writeFileSync(join(this.root, name), typeof content === 'string' ? content : JSON.stringify(content))
    }
  }

  /** Runs an installed program, such as `tickmesh`, in the game's folder. Returns what it has printed. */
  exec(...command: readonly string[]): Promise<string> {
    return run(this.game, this.#installed(command))
  }

  /** Starts a server such as `tickmesh dev` on a free port, and returns its address. */
  async listen(...command: readonly string[]): Promise<string> {
    const port = await freePort()
    return await this.serve(this.game, port, this.#installed([...command, '--host', 'localhost', '--port', `${port}`]))
  }

  /** Carries out the Dockerfile of `tickmesh deploy`, deletes its build stage, and serves the pruned image until the test ends. */
  async startImage(): Promise<{ url: string; image: CarriedOutImage }> {
    const stages = mkdtempSync(join(this.#parent, 'stages-'))
    const registry = (await run(this.#parent, ['npm', 'config', 'get', 'registry'])).trim()
    const variables = { npm_config_registry: registry, npm_config_audit: 'false', pnpm_config_update_notifier: 'false' }
    const image = await carryOut(this.root, 'apps/game/Dockerfile', stages, variables)
    rmSync(join(stages, 'build'), { recursive: true })
    const port = await freePort()
    const server = image.start([], { PORT: `${port}`, TICKMESH_HOST: '127.0.0.1' })
    onTestFinished(() => void server.kill('SIGKILL'))
    let printed = ''
    for (const stream of [server.stdout, server.stderr]) stream?.on('data', (bytes) => (printed += bytes))
    const url = `http://127.0.0.1:${port}`
    const isReady = async () => (await fetch(`${url}/readyz`).catch(() => undefined))?.ok || printed
    await expect.poll(isReady, { timeout: 60_000 }).toBe(true)
    return { url, image }
  }

  remove(): void {
    this.stop()
    rmSync(this.#parent, { recursive: true, force: true, maxRetries: 5 })
  }

  #installed(command: readonly string[]): string[] {
    return ['env', `PATH=${this.game}/node_modules/.bin:${this.root}/node_modules/.bin:${process.env.PATH}`, ...command]
  }
}
