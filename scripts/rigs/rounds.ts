/** Returns how many cases a test tries: `rounds(2, 8)` is 2 in `npm test` and `test:long`, and 8 in `npm run prove`. */
export function rounds(quick: number, full: number): number {
  return process.env.FULL_ROUNDS === 'yes' ? full : quick
}

/**
 * Returns the rows of a matrix that a test tries: the chosen ones in `npm test` and in CI, and all in `npm run prove`.
 * Choose rows that together reach all the code that the whole matrix reaches.
 */
export function chosenRows<Row>(rows: readonly Row[], isChosen: (row: Row, at: number) => boolean): Row[] {
  return rows.filter((row, at) => process.env.FULL_ROUNDS === 'yes' || isChosen(row, at))
}

let matrices = 0

/**
 * Returns the `meta` of a matrix: `it.each(ROWS)('…', { meta: rotating() }, …)`. The tests or suites that get the same
 * value are its rows. One in `turns` runs at each commit, and all run in `npm run prove`.
 */
export function rotating(turns = 4): { matrix: number; turns: number } {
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
