/**
 * Decides which time a room uses when it continues on this shard. Normally this is cluster time, which is the same on
 * all shards. But a shard that has just started may be wrong about it by seconds. The room then continues with the time
 * of its copy.
 */

/** What is needed of a room's copy. `epochMs` is the time at which tick 0 was due. */
interface Schedule {
  readonly game: { readonly tickRate: number }
  readonly match: { readonly tick: number; readonly book: { readonly epochMs: number } }
}

interface RestoredTime {
  /** Cluster time, in ms, as far as this shard knows it. */
  readonly clusterMs: number
  /** The time of this shard's own clock, in ms. */
  readonly nowMs: number
  /** True after a planned migration, which causes no outage. False after a takeover. */
  readonly isPlanned: boolean
}

/** A planned migration never takes longer than this. If it seems to, the clocks of the two shards differ. */
const MAX_LATE_MS = 250

/**
 * Returns by how much the room's time is ahead of this shard's own clock, in ms. Normally the room uses cluster time.
 *
 * But if the next tick would then be due in more than one tick, or was due long ago although the migration was planned, the
 * clocks of the shards differ. In that case, the room's time is chosen so that the next tick is due within one tick.
 */
export function roomOffsetMs({ game, match }: Schedule, { clusterMs, nowMs, isPlanned }: RestoredTime): number {
  const tickMs = 1000 / game.tickRate
  const dueInMs = match.book.epochMs + (match.tick + 1) * tickMs - clusterMs
  const offsetMs = clusterMs - nowMs
  if (dueInMs > tickMs) return offsetMs + dueInMs - tickMs
  return isPlanned && dueInMs < -MAX_LATE_MS ? offsetMs + dueInMs : offsetMs
}
