/**
 * This shard's lease. The shard keeps asking all voters for it, and has the lease while a majority of them grants it. A
 * grant is valid for a fixed time, counted from just before the request was sent. Answers to very old requests, and
 * from voters with another membership, do not count.
 */
import type { ShardId } from '../shard-id.ts'
import { idOf, type Membership, type MembershipId } from './membership.ts'
import type { AskMessage } from './messages.ts'
import type { LeaseTimes, MembershipRules } from './rules.ts'

/** Remembers when the last 64 requests were sent. These cover at least five seconds, far longer than any lease. */
const KEPT = 64

export class LeaseHolder {
  readonly #rules: MembershipRules
  readonly #times: LeaseTimes
  #membership: MembershipId = { generation: 0, number: 0 }
  #voters: readonly ShardId[] = []
  /** For each voter, in the order of the membership: the last request that it answered; -1 if there is none. */
  #gotSeqs: number[] = []
  /** For each voter, in the order of the membership: when its newest grant ends. */
  #ends: number[] = []
  readonly #sentMs = new Float64Array(KEPT)
  #seq = -1
  /** How many voters have granted the newest request. */
  #grants = 0
  /** When the lease from the previous membership ends. */
  #carriedMs = Number.NEGATIVE_INFINITY
  #endMs = Number.NEGATIVE_INFINITY
  #released = false

  constructor(rules: MembershipRules, times: LeaseTimes) {
    this.#rules = rules
    this.#times = times
  }

  get endMs(): number {
    return this.#endMs
  }

  /**
   * Switches to a new membership. A lease from the previous membership stays valid until it ends, so that no room
   * pauses. This is safe, because other shards take over rooms of a removed member only after such leases have ended.
   */
  installed(membership: Membership): void {
    const before = new Map(this.#voters.map((shardId, index) => [shardId, this.#gotSeqs[index] ?? -1]))
    this.#membership = idOf(membership)
    this.#voters = membership.voters
    this.#gotSeqs = membership.voters.map((shardId) => before.get(shardId) ?? -1)
    this.#ends = membership.voters.map(() => Number.NEGATIVE_INFINITY)
    this.#carriedMs = this.#endMs
  }

  /** Gives up the lease permanently. Grants that arrive later do not count. */
  release(): void {
    this.#released = true
    this.#endMs = Number.NEGATIVE_INFINITY
  }

  /** Starts a round of lease requests. Call this just before they are sent, because the leases count from this time. */
  startRound(nowMs: number): void {
    this.#seq++
    this.#grants = 0
    this.#sentMs[this.#seq % KEPT] = nowMs
  }

  ask(voter: number, leaselessMs: number): AskMessage {
    return { kind: 'ask', view: this.#membership, seq: this.#seq, gotSeq: this.#gotSeqs[voter] ?? -1, leaselessMs }
  }

  get seq(): number {
    return this.#seq
  }

  /** Whether all voters have granted the newest request. */
  get isGrantedByAll(): boolean {
    return this.#grants === this.#voters.length
  }

  /** The voters whose newest grant has ended, or who have granted none. */
  silent(nowMs: number): ShardId[] {
    return this.#voters.filter((_, index) => !(nowMs < (this.#ends[index] ?? Number.NEGATIVE_INFINITY)))
  }

  answered(from: ShardId, membership: MembershipId, seq: number, granted: boolean, nowMs: number): void {
    const voter = this.#voters.indexOf(from)
    if (voter === -1 || seq > this.#seq || seq <= this.#seq - KEPT) return
    if (seq > (this.#gotSeqs[voter] ?? -1)) this.#gotSeqs[voter] = seq
    if (!granted || this.#released || !this.#rules.grantCounts(this.#membership, membership)) return
    const endMs = this.#rules.grantEndMs(this.#sentMs[seq % KEPT] ?? 0, nowMs, this.#times)
    if (endMs <= (this.#ends[voter] ?? 0)) return
    this.#ends[voter] = endMs
    if (seq === this.#seq) this.#grants++
    this.#endMs = Math.max(this.#carriedMs, this.#rules.leaseEndMs(this.#ends, this.#voters.length))
  }
}
