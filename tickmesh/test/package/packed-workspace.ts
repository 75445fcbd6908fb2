/** An npm or pnpm workspace whose game has the packed package, in a project laid out like Phaser's Vite template. */
import { cpSync } from 'node:fs'
import { join } from 'node:path'
import { copyPacked } from '../../src/project/installed-package.ts'
import { readPackageFile } from '../../src/project/package-file.ts'
import { run } from './commands.ts'
import { otherProgram } from './other-programs.ts'
import { type Files, PackedGame } from './packed-game.ts'
import { linkPackages, tarball } from './shared-packages.ts'

interface WorkspaceOptions {
  readonly installer?: 'npm' | 'pnpm'
  readonly vite?: string
  /** A folder that is copied to `apps/game`. Its package.json, if it has one, gets Tickmesh, Vite and missing scripts. */
  readonly game: string
  /** These replace the game's files, and may add packages in `apps` and `packages`. */
  readonly files: Files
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

/** Paths are relative to the workspace's root, and commands run in `apps/game`. */
export class PackedWorkspace extends PackedGame {
  override get workdir(): string {
    return join(this.folder, 'apps/game')
  }

  async setUp({ installer = 'npm', vite = '6', game, files }: WorkspaceOptions): Promise<void> {
    this.write(DEFAULT_FILES)
    const program = installer === 'npm' ? ['npm'] : await otherProgram('pnpm')
    if (installer === 'pnpm') {
      this.delete('package.json')
      await run(this.folder, [...program, 'init'])
      this.write({ 'pnpm-workspace.yaml': PNPM_WORKSPACE })
    }
    cpSync(game, this.workdir, { recursive: true })
    this.write(files)
    const own = readPackageFile(this.workdir)
    const packed = installer === 'npm' ? await linkPackages(this.folder) : copyPacked(await tarball(), this.folder)
    this.write({
      'apps/game/package.json': {
        name: 'game',
        ...own,
        scripts: { ...SCRIPTS, ...own.scripts },
        dependencies: { ...own.dependencies, tickmesh: `file:../../${packed}` },
        devDependencies: { terser: '5', ...own.devDependencies, vite },
      },
    })
    await run(this.folder, [...program, 'install'])
  }
}
