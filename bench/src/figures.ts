import { median } from '../../tickmesh/src/bench/statistics.ts'

export { mean, median, percentile, round, sum } from '../../tickmesh/src/bench/statistics.ts'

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

/** Returns the value of `--name 12` or `--name=12`. */
export function option(args: readonly string[], name: string): string | undefined {
  const at = args.indexOf(`--${name}`)
  if (at >= 0) return args[at + 1]
  return args.find((arg) => arg.startsWith(`--${name}=`))?.slice(name.length + 3)
}

/** Returns the value of a numeric option. Throws if it is not a number from `least` to `most`. */
export function numberOption(
  args: readonly string[],
  name: string,
  fallback: number,
  least: number,
  most: number,
): number {
  const text = option(args, name)
  if (text === undefined) return fallback
  const value = Number(text)
  if (!(value >= least && value <= most))
    throw new Error(`--${name} is ${text}, but must be a number from ${least} to ${most}.`)
  return value
}
