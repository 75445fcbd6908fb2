import { execFile } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { build, type Plugin } from 'vite'
import { buildGame } from './build-game.ts'

/** The entries of the package `tickmesh` that have what examples import from the workspaces. */
const PUBLIC_ENTRIES: Readonly<Record<string, string>> = {
  tickmesh: 'tickmesh',
  '@tickmesh/shared': 'tickmesh',
  '@tickmesh/server': 'tickmesh/server',
  '@tickmesh/server/advanced': 'tickmesh/server/advanced',
  'tickmesh/server': 'tickmesh/server',
}

const importTickmesh: Plugin = {
  name: 'examples:import-tickmesh',
  enforce: 'pre',
  resolveId(source) {
    const inner = /\/tickmesh\/src\/(.*)\.ts$/.exec(source)?.[1]
    const id = inner === undefined ? PUBLIC_ENTRIES[source] : `../../../lib/tickmesh/dist/${inner}.js`
    return id === undefined ? undefined : { id, external: true }
  },
}

const packageBuild = fileURLToPath(new URL('../../../scripts/build-package.mjs', import.meta.url))

/**
 * Builds what an image of an example needs: the package `tickmesh`, the game, and `program` as JavaScript, which needs
 * neither tsx nor Vite. `src/shard.ts` becomes `dist/shard.js`.
 */
export async function buildImage(root: string, program: string): Promise<void> {
  await promisify(execFile)(process.execPath, [packageBuild])
  await buildGame(root)
  await build({
    root,
    configFile: false,
    logLevel: 'warn',
    plugins: [importTickmesh],
    ssr: { noExternal: ['@tickmesh/example-page-server'] },
    build: {
      ssr: program,
      emptyOutDir: false,
      rollupOptions: { external: ['vite'], makeAbsoluteExternalsRelative: false },
    },
  })
}
