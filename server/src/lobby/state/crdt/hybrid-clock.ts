/**
 * A hybrid logical clock (Kulkarni, Demirbas et al., 2014). Its timestamps are close to real time, and the timestamp of
 * an effect is always later than that of its cause. Timestamps from the far future are ignored: otherwise one broken
 * clock would move the clocks of all shards ahead.
 */
import type { ShardId } from '../../../core/shard-id.ts'

export interface Stamp {
  /** Cluster time in ms, or the time of the latest stamp that the shard had seen, if that is greater. */
  readonly wallMs: number
  /** Distinguishes stamps with the same `wallMs`. */
  readonly count: number
  /** The shard that created the stamp. This makes every stamp unique. */
  readonly life: ShardId
}

/**
 * No shard creates this many stamps in a millisecond, so a higher count is a fault. The clock ignores such a stamp,
 * because later counts could become too large to be exact.
 */
const MAX_COUNT = 2 ** 32

/** Returns a negative number if `a` is the earlier stamp. */
export function compareStamps(a: Stamp, b: Stamp): number {
  if (a.wallMs !== b.wallMs) return a.wallMs - b.wallMs
  if (a.count !== b.count) return a.count - b.count
  return a.life < b.life ? -1 : a.life > b.life ? 1 : 0
}

export class HybridClock {
  readonly #shardId: ShardId
  readonly #maxAheadMs: number
  #wallMs = 0
  #count = 0
  /** How many stamps of other shards were ignored, because they were implausible. */
  refused = 0

  constructor(shardId: ShardId, maxAheadMs: number) {
    this.#shardId = shardId
    this.#maxAheadMs = maxAheadMs
  }

  /** Creates a stamp that is later than all stamps that this clock has created or accepted from other shards. */
  draw(physicalMs: number): Stamp {
    const now = Math.floor(physicalMs)
    if (now > this.#wallMs) {
      this.#wallMs = now
      this.#count = 0
    } else this.#count++
    return { wallMs: this.#wallMs, count: this.#count, life: this.#shardId }
  }

  /**
   * Moves this clock forward if another shard's timestamp is later. Returns false if the timestamp is implausible, and
   * was ignored.
   */
  follow(stamp: Stamp, physicalMs: number): boolean {
    const now = Math.floor(physicalMs)
    if (stamp.wallMs > now + this.#maxAheadMs || stamp.count > MAX_COUNT) {
      this.refused++
      return false
    }
    if (stamp.wallMs > this.#wallMs) {
      this.#wallMs = stamp.wallMs
      this.#count = stamp.count
    } else if (stamp.wallMs === this.#wallMs) this.#count = Math.max(this.#count, stamp.count)
    return true
  }
}
