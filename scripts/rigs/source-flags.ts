const LOADER = new URL('../load-sources.mjs', import.meta.url).href

/** The flags with which a test or a bench starts Node on a program of this repository. */
export const SOURCE_FLAGS = ['--conditions=source', '--import', LOADER]
/** The same, but each file stays a module of its own, as in the published package. The program starts more slowly. */
export const UNBUNDLED_FLAGS = ['--conditions=source', '--import', `${LOADER}?unbundled`]
/** The same, but the packages' `#imports` lead to the code of a production client. */
export const PRODUCTION_FLAGS = ['--conditions=source', '--import', `${LOADER}?unbundled&production`]
/** On Node 20, each database thread would spend seconds on optimizing the WebAssembly of SQLite, for a few queries. */
const LAZY_WASM = '--wasm-tiering-budget=2000000000'
export const FOR_SERVERS = [...SOURCE_FLAGS, LAZY_WASM]
/** A program that serves a few players for some seconds would spend more time on optimizing its code than that saves. */
export const LIGHT_LOAD_FLAGS = [LAZY_WASM, '--no-opt', '--single-threaded-gc']
export const FOR_LIGHT_LOAD = [...SOURCE_FLAGS, ...LIGHT_LOAD_FLAGS]

/** Node 20 has only the expensive optimizing compiler. Later versions also have Maglev, a cheap one. */
export const HAS_MAGLEV = !process.version.startsWith('v20.')

/**
 * Each test brings a new game, so V8 optimizes the same functions again and again, for over a third of the CPU time.
 * With these flags it optimizes later and less. No core is free for parallel garbage collection, either.
 */
export const OPTIMIZE_LESS = [
  ...(HAS_MAGLEV ? ['--invocation-count-for-turbofan=30000'] : ['--no-turbo-inlining', '--interrupt-budget=500000']),
  '--no-flush-bytecode',
  '--single-threaded-gc',
]
/** The same for WebAssembly, too. A server with a flag for WebAssembly does not set Tickmesh's own. */
export const FOR_SHORT_RUNS = [...OPTIMIZE_LESS, '--wasm-tiering-budget=100000000']
