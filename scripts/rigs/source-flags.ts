const LOADER = new URL('../load-sources.mjs', import.meta.url).href

/** The flags with which a test or a bench starts Node on a program of this repository. */
export const SOURCE_FLAGS = ['--conditions=source', '--import', LOADER]
/** The same, but each file stays a module of its own, as in the published package. The program starts more slowly. */
export const UNBUNDLED_FLAGS = ['--conditions=source', '--import', `${LOADER}?unbundled`]
/** On Node 20, each database thread would spend seconds on optimizing the WebAssembly of SQLite, for a few queries. */
const LAZY_WASM = '--wasm-tiering-budget=2000000000'
export const FOR_SERVERS = [...SOURCE_FLAGS, LAZY_WASM]
/** A program that serves a few players for some seconds would spend more time on optimizing its code than that saves. */
export const LIGHT_LOAD_FLAGS = [LAZY_WASM, '--no-opt', '--single-threaded-gc']
export const FOR_LIGHT_LOAD = [...SOURCE_FLAGS, ...LIGHT_LOAD_FLAGS]

/**
 * Each test brings a new game, so V8 optimizes the same functions again and again, for over a third of the CPU time.
 * With these flags it optimizes later and less. No core is free for parallel garbage collection, either.
 */
export const FOR_SHORT_RUNS = [
  '--no-turbo-inlining',
  // Later versions have Maglev, a cheaper compiler, in place of this flag.
  ...(process.version.startsWith('v20.') ? ['--interrupt-budget=500000'] : []),
  '--wasm-tiering-budget=100000000',
  '--no-flush-bytecode',
  '--single-threaded-gc',
]
