/**
 * Compiles the servers to JavaScript, as for production. Run from TypeScript sources, a server would also contain the
 * compiler, and its memory would depend on how much of its framework is compiled already.
 */
import { fileURLToPath } from 'node:url'
import { build, defaultServerConditions } from 'vite'
import { installPeers, PEERS_FOLDER } from './peers-folder.ts'

const BENCH_FOLDER = new URL('../../', import.meta.url)

/** Builds Tickmesh and the hand-written servers. Returns the folder that contains `server-process.js`. */
export function buildOurs(): Promise<URL> {
  return buildInto(BENCH_FOLDER, ['src/load/server-process.ts'], [/^@tickmesh\//])
}

/** Installs and builds the other frameworks. Returns the folder with `server-process.js` and their clients. */
export function buildPeers(): Promise<URL> {
  installPeers()
  const entries = ['server-process', 'colyseus-client', 'nengi-client', 'socket-io-client']
  // Node cannot load the sources of nengi without a compiler.
  const compiled = ['nengi', 'eventemitter3', 'utf8']
  return buildInto(
    PEERS_FOLDER,
    entries.map((name) => `src/${name}.ts`),
    compiled,
  )
}

/** Packages other than `compiled` stay in `node_modules`, and are loaded from there. */
async function buildInto(folder: URL, entries: readonly string[], compiled: (string | RegExp)[]): Promise<URL> {
  await build({
    configFile: false,
    root: fileURLToPath(folder),
    logLevel: 'error',
    ssr: { noExternal: compiled, resolve: { conditions: ['source', ...defaultServerConditions] } },
    build: {
      ssr: true,
      target: 'node20',
      outDir: 'dist',
      rolldownOptions: { input: entries.map((entry) => fileURLToPath(new URL(entry, folder))) },
    },
  })
  return new URL('dist/', folder)
}
