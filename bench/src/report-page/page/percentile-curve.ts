/** Computes the points of a chart that shows the latency at each percentile. */

/** How many presses took at most `upToMs`, but more than the `upToMs` of the step before. */
export type Step = readonly [upToMs: number, count: number]

/** Allows for rounding errors when a share of the presses is computed. */
const ROUNDING = 1e-6

/**
 * Returns the latency at each percentile, or null if there are too few presses for it. In `nines`, 2 means 99 % and 3
 * means 99.9 %.
 */
export function percentileCurve(
  { steps, count }: { readonly steps: readonly Step[]; readonly count: number },
  nines: readonly number[],
): (number | null)[] {
  let at = 0
  let beyond = count - (steps[0]?.[1] ?? 0)
  return nines.map((nine) => {
    const mayExceed = 10 ** -nine * count + ROUNDING
    if (mayExceed < 1) return null
    while (at < steps.length - 1 && beyond > mayExceed) {
      at++
      beyond -= steps[at]?.[1] ?? 0
    }
    return steps[at]?.[0] ?? null
  })
}
