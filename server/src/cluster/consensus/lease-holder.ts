/**
 * This shard's lease. The shard keeps asking all voters for it, and has the lease while a majority of them grants it. A
 * grant is valid for a fixed time, counted from just before the request was sent. Answers to very old requests, and
 * from voters with another membership, do not count. If the shard or a voter is slow, a grant may last up to twice as long.
 */

import { idOf, type Membership } from '../../core/membership.ts'
import type { MembershipId } from '../../core/membership-id.ts'
import type { ShardId } from '../../core/shard-id.ts'
import type { LeaseTimes, MembershipRules } from '../membership/lease-rules.ts'
import type { LeaseRequest, LeaseResponse } from '../membership/messages.ts'

/** Remembers when the last 64 requests were sent. These cover at least five seconds, far longer than any lease. */
const KEPT = 64

export class LeaseHolder {
  readonly #rules: MembershipRules
  readonly #times: LeaseTimes
  #membership: MembershipId = { generation: 0, number: 0 }
  #voters: readonly ShardId[] = []
  /** For each voter, in the order of the membership: the last request that it answered; -1 if there is none. */
  #answeredSeqs: number[] = []
  /** For each voter, in the order of the membership: when its newest grant ends. */
  #grantEndsMs: number[] = []
  /** For each voter, in the order of the membership: when it was last asked, and the extra time of its newest answer. */
  #asked: { atMs: number; extraMs: number }[] = []
  readonly #sentMs = new Float64Array(KEPT)
  #seq = -1
  /** The newest request that took no longer grant. Grants for it, and for all before it, have the usual length. */
  #shortSeq = -1
  /** How many voters have granted the newest request. */
  #grants = 0
  /** When the lease from the previous membership ends. */
  #previousLeaseEndMs = Number.NEGATIVE_INFINITY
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
  onMembershipChange(membership: Membership): void {
    const before = new Map(this.#voters.map((shardId, index) => [shardId, this.#answeredSeqs[index] ?? -1]))
    this.#membership = idOf(membership)
    this.#voters = membership.voters
    this.#answeredSeqs = membership.voters.map((shardId) => before.get(shardId) ?? -1)
    this.#grantEndsMs = membership.voters.map(() => Number.NEGATIVE_INFINITY)
    this.#asked = membership.voters.map(() => ({ atMs: Number.NEGATIVE_INFINITY, extraMs: 0 }))
    this.#previousLeaseEndMs = this.#endMs
  }

  /** Gives up the lease permanently. Grants that arrive later do not count. */
  release(): void {
    this.#released = true
    this.#endMs = Number.NEGATIVE_INFINITY
  }

  /**
   * Starts a round of lease requests. Call this just before they are sent, because the leases count from this time.
   * Without `takesLonger`, the round gives back what grants have beyond their usual length, so that voters may vote.
   */
  startRound(nowMs: number, takesLonger: boolean): void {
    this.#seq++
    this.#grants = 0
    this.#sentMs[this.#seq % KEPT] = nowMs
    if (takesLonger) return
    this.#shortSeq = this.#seq
    const latestMs = nowMs + this.#times.leaseMs
    this.#grantEndsMs = this.#grantEndsMs.map((endMs) => Math.min(endMs, latestMs))
    this.#previousLeaseEndMs = Math.min(this.#previousLeaseEndMs, latestMs)
    this.#endMs = Math.min(this.#endMs, latestMs)
  }

  /**
   * Whether the present round asks this voter. A voter that gives longer grants is asked less often: a slow process
   * reads only 32 datagrams in a turn, and its own grants would wait behind the requests of many shards.
   */
  shouldAsk(voter: number, nowMs: number): boolean {
    const asked = this.#asked[voter]
    if (asked === undefined || (this.#seq > this.#shortSeq && nowMs < asked.atMs + asked.extraMs / 3)) return false
    asked.atMs = nowMs
    return true
  }

  requestFor(voter: number, leaselessMs: number, lateMs: number): LeaseRequest {
    const seq = this.#seq
    const gotSeq = this.#answeredSeqs[voter] ?? -1
    return { kind: 'ask', view: this.#membership, seq, gotSeq, leaselessMs, lateMs, takesLonger: seq > this.#shortSeq }
  }

  /** Whether all voters have granted the newest request. */
  get isGrantedByAll(): boolean {
    return this.#grants === this.#voters.length
  }

  /** The voters whose newest grant has ended, or who have granted none. */
  silentVoters(nowMs: number): ShardId[] {
    return this.#voters.filter((_, index) => !(nowMs < (this.#grantEndsMs[index] ?? Number.NEGATIVE_INFINITY)))
  }

  onResponse(from: ShardId, { view: membership, seq, granted, extraMs = 0 }: LeaseResponse, nowMs: number): void {
    const voter = this.#voters.indexOf(from)
    if (voter === -1 || seq > this.#seq || seq <= this.#seq - KEPT) return
    if (seq > (this.#answeredSeqs[voter] ?? -1)) this.#answeredSeqs[voter] = seq
    if (!granted || this.#released || !this.#rules.grantCounts(this.#membership, membership)) return
    const longerMs = seq > this.#shortSeq ? Math.min(extraMs, this.#times.leaseMs) : 0
    const asked = this.#asked[voter]
    if (asked !== undefined) asked.extraMs = longerMs
    const endMs = this.#rules.grantEndMs(this.#sentMs[seq % KEPT] ?? 0, nowMs, this.#times) + longerMs
    if (endMs <= (this.#grantEndsMs[voter] ?? 0)) return
    this.#grantEndsMs[voter] = endMs
    if (seq === this.#seq) this.#grants++
    this.#endMs = Math.max(this.#previousLeaseEndMs, this.#rules.leaseEndMs(this.#grantEndsMs, this.#voters.length))
  }
}
