/** Returns how many cases a test tries: `rounds(2, 8)` is 2 in `npm test`, and 8 in the other suites. */
export function rounds(quick: number, full: number): number {
  return process.env.FULL_ROUNDS === 'yes' ? full : quick
}

/** Like `rounds`, for a random search that could go on for ever. `npm run search` tries `deep` cases. */
export function searchRounds(quick: number, full: number, deep: number): number {
  return process.env.SEARCH_SEED === undefined ? rounds(quick, full) : deep
}

/** Returns `fixed`, but a new seed in each run of `npm run search`. */
export function searchSeed(fixed: number): number {
  return fixed + Number(process.env.SEARCH_SEED ?? 0)
}

/** Returns the seeds 1, 2, 3 and so on, or new ones in a search. The arguments are those of `searchRounds`. */
export function searchSeeds(quick: number, full: number, deep: number): number[] {
  return Array.from({ length: searchRounds(quick, full, deep) }, (_, at) => searchSeed(1 + at))
}

/**
 * Returns some rows of a matrix, in which any two values of different columns still meet. A search gets all rows.
 * Use it only for rows that check the same thing under other conditions.
 */
export function pairwise<Row extends object>(rows: readonly Row[]): Row[] {
  if (process.env.SEARCH_SEED !== undefined) return [...rows]
  const pairsOf = (row: Row) => {
    const cells = Object.entries(row).map((cell) => JSON.stringify(cell))
    return cells.flatMap((cell, at) => cells.slice(at).map((other) => cell + other))
  }
  const missing = new Set(rows.flatMap(pairsOf))
  const gainOf = (row: Row) => pairsOf(row).filter((pair) => missing.has(pair)).length
  const chosen: Row[] = []
  while (missing.size > 0) {
    const best = rows.reduce((best, row) => (gainOf(row) > gainOf(best) ? row : best))
    for (const pair of pairsOf(best)) missing.delete(pair)
    chosen.push(best)
  }
  return chosen
}
