/** The flags with which a test or a bench starts Node on a program of this repository. */
export const SOURCE_FLAGS = ['--conditions=source']
/** A program that serves a few players for some seconds would spend more time on optimizing its code than that saves. */
export const LIGHT_LOAD_FLAGS = ['--no-opt', '--single-threaded-gc']
export const FOR_LIGHT_LOAD = [...SOURCE_FLAGS, ...LIGHT_LOAD_FLAGS]

/**
 * Each test brings a new game, so V8 optimizes the same functions again and again, for over a third of the CPU time.
 * With these flags it optimizes later and less. No core is free for parallel garbage collection, either.
 */
export const OPTIMIZE_LESS = ['--invocation-count-for-turbofan=30000', '--no-flush-bytecode', '--single-threaded-gc']
/** The same for WebAssembly, too. The Node of node-for-uws.ts lacks these flags. */
export const FOR_SHORT_RUNS =
  process.env.BORROWED_NODE === undefined ? [...OPTIMIZE_LESS, '--wasm-tiering-budget=100000000'] : []
