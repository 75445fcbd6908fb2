/**
 * Builds what `deploy/Dockerfile` needs: the package `tickmesh`, the arena, and `dist/shard.js`, which runs without tsx and
 * Vite.
 */
import { execFile } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { build, type Plugin } from 'vite'
import { buildExample } from '../../build-example.ts'

/** Where the package `tickmesh` has what examples import from the workspaces. */
const IN_PACKAGE: Readonly<Record<string, string>> = {
  tickmesh: 'tickmesh',
  '@tickmesh/shared': 'tickmesh',
  '@tickmesh/server': 'tickmesh/server',
  '@tickmesh/server/internal': '../../../lib/server/dist/internal.js',
  'tickmesh/server': 'tickmesh/server',
}

const importTickmesh: Plugin = {
  name: 'examples:import-tickmesh',
  enforce: 'pre',
  resolveId(source) {
    const inner = /\/tickmesh\/src\/(.*)\.ts$/.exec(source)?.[1]
    const id = inner === undefined ? IN_PACKAGE[source] : `../../../lib/tickmesh/dist/${inner}.js`
    return id === undefined ? undefined : { id, external: true }
  },
}

const packageBuild = fileURLToPath(new URL('../../../scripts/build-package.mjs', import.meta.url))
const root = fileURLToPath(new URL('..', import.meta.url))

await promisify(execFile)(process.execPath, [packageBuild])
await buildExample(root)
await build({
  root,
  configFile: false,
  logLevel: 'warn',
  plugins: [importTickmesh],
  build: {
    ssr: 'src/shard.ts',
    emptyOutDir: false,
    rollupOptions: { makeAbsoluteExternalsRelative: false },
  },
})
