/**
 * What one voter observes of each member, and which members it wants to remove for that reason.
 *
 * The time without news from a member counts only while this voter itself runs and has a lease. So a voter that was
 * paused, or that lost its own connection, blames no other member. If the voter or the member is slow, the voter waits longer.
 */

import type { Member, Membership } from '../../core/membership.ts'
import type { ShardId } from '../../core/shard-id.ts'
import type { Evidence, MemberStatus } from './api.ts'
import type { LeaseRequest } from './messages.ts'
import type { SlowShardTracker } from './slow-shard-tracker.ts'

/**
 * A silent member counts as healthy again only when this share of the lease requests completes a round trip. Otherwise,
 * a member with a bad connection would seem silent to some voters and healthy to others, and they would not agree to
 * remove it. A connection that loses 30 % of its packets is good enough.
 */
const RECOVERED_QUALITY = 1 / 3
/** Time constant of the moving average `quality`, as a multiple of `evidenceMs`. */
const QUALITY_TIME_CONSTANT = 2.5
/** After this long without a round trip, the voter opens a connection, which is refused if the process has ended. */
const PROBE_AFTER_MS = 400
const PROBE_EVERY_MS = 1_000
/** The strongest evidence first. */
const EVIDENCE: readonly Evidence[] = ['proof', 'leaving', 'replaced', 'refused', 'silent', 'leaseless']

interface Observation {
  readonly evidence: Set<Evidence>
  /** When the last round trip with the member was completed, as a value of `#clockMs`. */
  heardMs: number
  /** The same on the local clock. Before the first round trip, this is when the voter began to observe the member. */
  roundTripMs: number
  /** The share of lease requests that completed a round trip, as a moving average. */
  quality: number
  /** When `quality` was last updated, as a value of `#clockMs`. */
  measuredMs: number
  /** The member's newest lease request for which it has received this voter's answer; -1 if there is none. */
  gotSeq: number
  /** The member's newest lease request that this voter has answered; -1 if there is none. */
  answeredSeq: number
  /** `answeredSeq` when a connection to the member was refused. It is alive if it gets a newer answer. */
  refusedSeq: number
  leaselessMs: number
  probedMs: number
}

export class FailureDetector {
  readonly #self: ShardId
  readonly #times: { readonly evidenceMs: number; readonly askEveryMs: number }
  readonly #slowShards: SlowShardTracker
  readonly #observations = new Map<ShardId, Observation>()
  /** Measures how long members are silent. It stands still while this process is paused or this voter has no lease. */
  #clockMs = 0
  /** How long this voter has had a lease without interruption. */
  #leaseHeldMs = 0
  #version = 0

  constructor(
    self: ShardId,
    times: { readonly evidenceMs: number; readonly askEveryMs: number },
    slowShards: SlowShardTracker,
  ) {
    this.#self = self
    this.#times = times
    this.#slowShards = slowShards
  }

  /** Increases when there is new evidence against a member. */
  get version(): number {
    return this.#version
  }

  /** Switches to a new membership, and keeps the observations of members that stay. */
  setMembership(membership: Membership, nowMs: number): void {
    const members = new Set(membership.members.map((member) => member.life))
    for (const shardId of this.#observations.keys()) if (!members.has(shardId)) this.#observations.delete(shardId)
    for (const shardId of members) this.#observations.getOrInsertComputed(shardId, () => this.#newObservation(nowMs))
  }

  /** Call this when this shard is no voter. Members stop asking it, so its observations would be out of date. */
  clear(): void {
    this.#observations.clear()
  }

  /** Call this when this voter answers a member's request for a lease. `uncountedMs`: the time since the last call of `advance`. */
  onLeaseRequest(shardId: ShardId, { seq, gotSeq, leaselessMs }: LeaseRequest, nowMs: number, uncountedMs = 0): void {
    const observed = this.#observations.get(shardId)
    if (observed === undefined) return
    observed.leaselessMs = leaselessMs
    // `gotSeq` proves a new round trip only if it has increased, and if this voter has really sent that answer.
    const isRoundTrip = gotSeq > observed.gotSeq && gotSeq <= observed.answeredSeq
    observed.answeredSeq = Math.max(observed.answeredSeq, seq)
    if (!isRoundTrip) return
    observed.gotSeq = gotSeq
    observed.heardMs = this.#clockMs + uncountedMs
    observed.roundTripMs = nowMs
    const measuredMs = QUALITY_TIME_CONSTANT * this.#times.evidenceMs
    const kept = Math.exp((observed.measuredMs - this.#clockMs) / measuredMs)
    // A slow member asks seldom, so each of its round trips counts for more.
    const everyMs = this.#times.askEveryMs + this.#slowShards.slackMs(shardId) / 2
    observed.quality = Math.min(1, observed.quality * kept + everyMs / measuredMs)
    observed.measuredMs = this.#clockMs
    if (observed.quality >= RECOVERED_QUALITY) observed.evidence.delete('silent')
    if (gotSeq > observed.refusedSeq) observed.evidence.delete('refused')
    observed.evidence.delete('replaced')
  }

  /**
   * Call this regularly. Finds members that have been silent or without a lease for too long.
   * - `awakeMs`: how long this process has run since the last call, without long pauses
   * - `hasLease`: whether this voter has a lease
   * - `hasWitness`: whether an authority answers this voter. Then its own connection works, also without a lease
   */
  advance(awakeMs: number, hasLease: boolean, hasWitness = false): void {
    this.#leaseHeldMs = hasLease ? this.#leaseHeldMs + awakeMs : 0
    if (hasLease || hasWitness) this.#clockMs += awakeMs
    for (const [shardId, observed] of this.#observations) {
      if (shardId === this.#self) continue
      const evidenceMs = this.#times.evidenceMs + this.#slowShards.slackMs(shardId)
      if (observed.leaselessMs < evidenceMs || this.#leaseHeldMs < evidenceMs) observed.evidence.delete('leaseless')
      else this.#add(observed, 'leaseless')
      if (observed.evidence.has('silent') || this.#clockMs - observed.heardMs < evidenceMs) continue
      this.#add(observed, 'silent')
      observed.quality = 0
      observed.measuredMs = this.#clockMs
    }
  }

  /** Notes evidence that another part of this shard, or another shard, has found. */
  addEvidence(shardId: ShardId, evidence: Exclude<Evidence, 'silent' | 'leaseless'>): void {
    const observed = this.#observations.get(shardId)
    if (observed === undefined || (shardId === this.#self && evidence !== 'leaving')) return
    // A member that has just sent something has not been replaced, even if another shard with its name says so.
    if (evidence === 'replaced' && this.#clockMs - observed.heardMs < 4 * this.#times.askEveryMs) return
    if (evidence === 'refused') observed.refusedSeq = observed.answeredSeq
    this.#add(observed, evidence)
  }

  /** Returns only the strongest kind. */
  evidenceAgainst(shardId: ShardId): Evidence | undefined {
    const evidence = this.#observations.get(shardId)?.evidence
    return evidence && EVIDENCE.find((kind) => evidence.has(kind))
  }

  /** The members that this voter wants to remove. */
  suspects(): ShardId[] {
    const suspects: ShardId[] = []
    for (const [shardId, { evidence }] of this.#observations) if (evidence.size > 0) suspects.push(shardId)
    return suspects
  }

  /** Whether more members may soon be suspected, so that it is better to wait, and to remove them all together. */
  hasPendingSuspects(): boolean {
    const half = this.#times.evidenceMs / 2
    for (const [shardId, { evidence, heardMs }] of this.#observations)
      if (shardId !== this.#self && this.#clockMs - heardMs >= half && evidence.size === 0) return true
    return false
  }

  report(member: Member, nowMs: number): MemberStatus {
    const observed = this.#observations.get(member.life)
    const evidence = this.evidenceAgainst(member.life)
    return {
      member,
      evidence,
      roundTripAgeMs: observed && member.life !== this.#self ? nowMs - observed.roundTripMs : undefined,
    }
  }

  /** Members that have been silent for a while, to which this voter should now open a connection. */
  dueForProbe(nowMs: number): ShardId[] {
    const shardIds: ShardId[] = []
    for (const [shardId, observed] of this.#observations) {
      if (shardId === this.#self || this.#clockMs - observed.heardMs < PROBE_AFTER_MS) continue
      if (nowMs - observed.probedMs < PROBE_EVERY_MS) continue
      observed.probedMs = nowMs
      shardIds.push(shardId)
    }
    return shardIds
  }

  #add({ evidence }: Observation, kind: Evidence): void {
    if (!evidence.has(kind)) this.#version++
    evidence.add(kind)
  }

  #newObservation(nowMs: number): Observation {
    return {
      evidence: new Set(),
      heardMs: this.#clockMs,
      roundTripMs: nowMs,
      quality: 1,
      measuredMs: this.#clockMs,
      gotSeq: -1,
      answeredSeq: -1,
      refusedSeq: -1,
      leaselessMs: 0,
      probedMs: Number.NEGATIVE_INFINITY,
    }
  }
}
