/**
 * Tells slow shards from dead ones. Each shard measures how late its own rounds of lease requests begin, and tells the
 * voters. Timeouts between two shards then grow with the lateness of both. A bad network makes no shard slow.
 */
import type { ShardId } from '../../core/shard-id.ts'

/** Rounds that begin at least `NOTED_MS` late are remembered for this long. */
const MEMORY_MS = 5_000
const NOTED_MS = 20
/** A single stall makes no shard slow: the greatest lateness counts as at most this many times the second greatest. */
const OUTLIER = 3
/** A greater lateness counts as this, so that a shard that hangs is still removed within seconds. */
const MAX_LATE_MS = 1_000
/** The usual timeouts have room for this lateness of both shards together. */
const HARMLESS_MS = 100
/** A request and its answer can each wait for a whole turn of the event loop. */
const TURNS = 2

export class SlowShardTracker {
  readonly #self: ShardId
  readonly #lateMs = new Map<ShardId, number>()
  #late: { readonly lateMs: number; readonly atMs: number }[] = []
  #ownMs = 0

  constructor(self: ShardId) {
    this.#self = self
  }

  /** How late this shard has been in the last seconds, in whole ms. */
  get ownMs(): number {
    return this.#ownMs
  }

  roundBegan(dueMs: number, nowMs: number): void {
    const lateMs = Math.floor(nowMs - dueMs)
    if (lateMs >= NOTED_MS) this.#late.push({ lateMs, atMs: nowMs })
    if (this.#late.length === 0) return
    this.#late = this.#late.filter(({ atMs }) => nowMs - atMs < MEMORY_MS)
    const [longest = 0, second = 0] = this.#late.map((round) => round.lateMs).sort((a, b) => b - a)
    this.#ownMs = Math.min(MAX_LATE_MS, longest, OUTLIER * second)
  }

  /** Call this with each request of a member. */
  reported(shardId: ShardId, lateMs: number): void {
    this.#lateMs.set(shardId, Math.min(MAX_LATE_MS, lateMs))
  }

  keepOnly(members: ReadonlySet<ShardId>): void {
    for (const shardId of this.#lateMs.keys()) if (!members.has(shardId)) this.#lateMs.delete(shardId)
  }

  /** How much longer than usual this shard should wait for the given shard, in ms. 0 unless one of the two is slow. */
  slackMs(shardId: ShardId): number {
    const theirsMs = shardId === this.#self ? this.ownMs : (this.#lateMs.get(shardId) ?? 0)
    return TURNS * Math.max(0, this.ownMs + theirsMs - HARMLESS_MS)
  }
}
