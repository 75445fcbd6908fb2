export { mean, median, percentile, round, sum } from '../../tickmesh/src/testing/statistics.ts'

/** Adds up the counts of the same name. */
export function sumEach<Name extends string>(all: readonly Readonly<Record<Name, number>>[]): Record<Name, number> {
  const sums: Record<string, number> = {}
  for (const counts of all) for (const name in counts) sums[name] = (sums[name] ?? 0) + counts[name]
  return sums
}

/** Returns `after` minus `before`, for each counter. */
export function grown<Name extends string>(
  before: Readonly<Record<Name, number>>,
  after: Readonly<Record<Name, number>>,
): Record<Name, number> {
  const differences: Record<string, number> = {}
  for (const name in after) differences[name] = after[name] - before[name]
  return differences
}
