/**
 * Compiles the servers to JavaScript, as for production. Run from TypeScript sources, a server would also contain the
 * compiler, and its memory would depend on how much of its framework is compiled already.
 */
import { rmSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { build, defaultServerConditions } from 'vite'

const BENCH_FOLDER = new URL('../../', import.meta.url)
/** Each process builds for itself, so it never overwrites a program that another bench or test is loading. */
const OWN_FOLDER = `dist/process-${process.pid}`

const builds = new Map<string, Promise<URL>>()
process.once('exit', () => {
  for (const name of builds.keys())
    rmSync(new URL(`${OWN_FOLDER}-${name}`, BENCH_FOLDER), { recursive: true, force: true })
})

/** Builds programs once in a process. They are named by their paths from `src`, without `.ts`. Returns their folder. */
export function buildBench(name: string, programs: readonly string[]): Promise<URL> {
  const entries = programs.map((program) => `src/${program}.ts`)
  const built = builds.get(name) ?? buildInto(BENCH_FOLDER, entries, [/^@?tickmesh/], `${OWN_FOLDER}-${name}`)
  builds.set(name, built)
  return built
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
