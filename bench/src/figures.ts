import { median } from '../../tickmesh/src/testing/statistics.ts'

export { mean, median, percentile, round, sum } from '../../tickmesh/src/testing/statistics.ts'

/**
 * Divides each value of `ours` by the value of `theirs` at the same index, and returns the median of these ratios.
 * Measure the two values of a pair directly after each other, so that a slow moment of the machine affects both.
 */
export function medianRatio(ours: readonly number[], theirs: readonly number[]): number {
  const ratios: number[] = []
  for (let i = 0; i < Math.min(ours.length, theirs.length); i++)
    ratios.push((ours[i] ?? Number.NaN) / (theirs[i] ?? Number.NaN))
  return median(ratios)
}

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
