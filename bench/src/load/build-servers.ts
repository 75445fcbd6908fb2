/**
 * Compiles the servers to JavaScript, as for production. Run from TypeScript sources, a server would also contain the
 * compiler, and its memory would depend on how much of its framework is compiled already.
 */
import { fileURLToPath } from 'node:url'
import { build, defaultServerConditions } from 'vite'

const BENCH_FOLDER = new URL('../../', import.meta.url)

/** Builds Tickmesh and the hand-written servers. Returns the folder that contains `server-process.js`. */
export function buildOurs(): Promise<URL> {
  return buildInto(BENCH_FOLDER, ['src/load/server-process.ts'], [/^@tickmesh\//])
}

/** Builds the server of the interest bench. Returns the folder that contains `server-process.js`. */
export function buildInterestServer(): Promise<URL> {
  return buildInto(BENCH_FOLDER, ['src/interest/server-process.ts'], [/^@tickmesh\//], 'dist/interest')
}

/** Builds the server of the hostile bench. Returns the folder that contains `server-process.js`. */
export function buildAttackedServer(): Promise<URL> {
  return buildInto(BENCH_FOLDER, ['src/hostile/server-process.ts'], [/^@tickmesh\//], 'dist/hostile')
}

/** Builds the server of the rooms bench. Returns the folder that contains `server-process.js`. */
export function buildRoomsServer(): Promise<URL> {
  return buildInto(BENCH_FOLDER, ['src/rooms/server-process.ts'], [/^@tickmesh\//], 'dist/rooms')
}

/** Builds the shard of the release bench. Returns the folder that contains `shard-process.js`. */
export function buildReleasedShard(): Promise<URL> {
  return buildInto(BENCH_FOLDER, ['src/release/shard-process.ts'], [/^@tickmesh\//], 'dist/release')
}

/** Builds the programs of the saves bench. Returns the folder that contains `server-process.js` and `shard-process.js`. */
export function buildSavingServers(): Promise<URL> {
  const entries = [
    'src/saves/server-process.ts',
    'src/saves/shard-process.ts',
    '../server/src/database/database-thread.ts',
  ]
  return buildInto(BENCH_FOLDER, entries, [/^@?tickmesh/], 'dist/saves')
}

/** Packages other than `compiled` stay in `node_modules`, and are loaded from there. */
export async function buildInto(
  folder: URL,
  entries: readonly string[],
  compiled: (string | RegExp)[],
  outDir = 'dist',
): Promise<URL> {
  await build({
    configFile: false,
    root: fileURLToPath(folder),
    logLevel: 'error',
    ssr: { noExternal: compiled, resolve: { conditions: ['source', ...defaultServerConditions] } },
    build: {
      ssr: true,
      target: 'node20',
      outDir,
      // Another bench may be running from this folder.
      emptyOutDir: false,
      rolldownOptions: {
        input: entries.map((entry) => fileURLToPath(new URL(entry, folder))),
        // A server looks for the program of its database thread beside the code that starts it.
        output: { chunkFileNames: '[name]-[hash].js' },
      },
    },
  })
  return new URL(`${outDir}/`, folder)
}
