/**
 * Finds out which of several clocks are right, if most of them are. Each clock gives an interval in which the right
 * time lies. The algorithm is that of NTP (RFC 5905 section 11.2.1).
 */

export interface Interval {
  readonly lowMs: number
  readonly highMs: number
}

/** One of three points of an interval. `opens` is 1 for its start, 0 for its middle, and -1 for its end. */
interface Edge {
  readonly atMs: number
  readonly opens: -1 | 0 | 1
}

/** Returns the interval on which most of the clocks agree, or undefined if there is no majority. */
export function intersection(intervals: readonly Interval[]): Interval | undefined {
  const edges: Edge[] = []
  for (const { lowMs, highMs } of intervals) {
    edges.push({ atMs: lowMs, opens: 1 }, { atMs: (lowMs + highMs) / 2, opens: 0 }, { atMs: highMs, opens: -1 })
  }
  // At equal values, starts come before ends, so that intervals that only touch count as overlapping.
  const upwards = edges.sort((a, b) => a.atMs - b.atMs || b.opens - a.opens)
  const downwards = [...upwards].reverse()
  for (let liars = 0; liars * 2 < intervals.length; liars++) {
    const low = firstCoveredBy(intervals.length - liars, upwards, 1)
    const high = firstCoveredBy(intervals.length - liars, downwards, -1)
    if (low === undefined || high === undefined || low.atMs > high.atMs) continue
    if (low.middles + high.middles <= liars) return { lowMs: low.atMs, highMs: high.atMs }
  }
  return undefined
}

/**
 * Returns the first value that lies in `count` intervals, searching upwards (`direction` 1) or downwards (-1).
 * `middles` is how many intervals have their middle before that value.
 */
function firstCoveredBy(
  count: number,
  edges: readonly Edge[],
  direction: 1 | -1,
): { readonly atMs: number; readonly middles: number } | undefined {
  let covering = 0
  let middles = 0
  for (const edge of edges) {
    covering += edge.opens * direction
    if (covering >= count) return { atMs: edge.atMs, middles }
    if (edge.opens === 0) middles++
  }
  return undefined
}
