import type { TaskMeta } from 'vitest'

/** Returns how many cases a test tries: `rounds(2, 8)` is 2 in `npm test` and `test:long`, and 8 in `npm run prove`. */
export function rounds(quick: number, full: number): number {
  return process.env.FULL_ROUNDS === 'yes' ? full : quick
}

declare module 'vitest' {
  interface TaskMeta {
    matrix?: number
    turns?: number
  }
}

let matrices = 0

/**
 * Returns the `meta` of a matrix: `it.each(ROWS)('…', { meta: rotating() }, …)`. The tests or suites that get the same
 * value are its rows. One in `turns` runs at each commit, and all run in `npm run prove`.
 */
export function rotating(turns = 4): TaskMeta {
  return { matrix: ++matrices, turns }
}

/** Like `rounds`, for a random search that could go on for ever. `npm run prove -- --search` tries `deep` cases. */
export function searchRounds(quick: number, full: number, deep: number): number {
  return process.env.SEARCH_SEED === undefined ? rounds(quick, full) : deep
}

/** Returns `fixed`, but a new seed in each pass of `npm run prove -- --search`. */
export function searchSeed(fixed: number): number {
  return fixed + Number(process.env.SEARCH_SEED ?? 0)
}

/** Returns the seeds 1, 2, 3 and so on, or new ones in a search. The arguments are those of `searchRounds`. */
export function searchSeeds(quick: number, full: number, deep: number): number[] {
  return Array.from({ length: searchRounds(quick, full, deep) }, (_, at) => searchSeed(1 + at))
}
