/**
 * What one voter observes of each member, and which members it wants to remove for that reason.
 *
 * The time without news from a member counts only while this voter itself runs and has a lease. So a voter that was
 * paused, or that lost its own connection, blames no other member. If the voter or the member is slow, the voter waits longer.
 */
import type { ShardId } from '../core/shard-id.ts'
import type { Evidence, MemberStatus } from './api.ts'
import type { Member, Membership } from './membership.ts'
import type { AskMessage } from './messages.ts'
import type { Slowness } from './slowness.ts'

/**
 * A silent member counts as healthy again only when this share of the lease requests completes a round trip. Otherwise,
 * a member with a bad connection would seem silent to some voters and healthy to others, and they would not agree to
 * remove it. A connection that loses 30 % of its packets is good enough.
 */
const RECOVERED = 1 / 3
/** Time constant of the moving average `quality`, as a multiple of `evidenceMs`. */
const MEASURED = 2.5
/** After this long without a round trip, the voter opens a connection, which is refused if the process has ended. */
const LOOK_AFTER_MS = 400
const LOOK_EVERY_MS = 1_000
/** The strongest evidence first. */
const EVIDENCE: readonly Evidence[] = ['proof', 'leaving', 'replaced', 'refused', 'silent', 'leaseless']

interface Seen {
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
  lookedMs: number
}

export class FailureDetector {
  readonly #self: ShardId
  readonly #times: { readonly evidenceMs: number; readonly askEveryMs: number }
  readonly #slowness: Slowness
  readonly #seen = new Map<ShardId, Seen>()
  /** Measures how long members are silent. It stands still while this process is paused or this voter has no lease. */
  #clockMs = 0
  /** How long this voter has had a lease without interruption. */
  #heldMs = 0
  #version = 0

  constructor(self: ShardId, times: { readonly evidenceMs: number; readonly askEveryMs: number }, slowness: Slowness) {
    this.#self = self
    this.#times = times
    this.#slowness = slowness
  }

  /** Increases when there is new evidence against a member. */
  get version(): number {
    return this.#version
  }

  /** Switches to a new membership, and keeps the observations of members that stay. */
  follow(membership: Membership, nowMs: number): void {
    const members = new Set(membership.members.map((member) => member.life))
    for (const shardId of this.#seen.keys()) if (!members.has(shardId)) this.#seen.delete(shardId)
    for (const shardId of members) if (!this.#seen.has(shardId)) this.#seen.set(shardId, this.#fresh(nowMs))
  }

  /** Call this when this shard is no voter. Members stop asking it, so its observations would be out of date. */
  forget(): void {
    this.#seen.clear()
  }

  /** Call this when this voter answers a member's request for a lease. `uncountedMs`: the time since the last call of `passed`. */
  asked(shardId: ShardId, { seq, gotSeq, leaselessMs }: AskMessage, nowMs: number, uncountedMs = 0): void {
    const seen = this.#seen.get(shardId)
    if (seen === undefined) return
    seen.leaselessMs = leaselessMs
    // `gotSeq` proves a new round trip only if it has increased, and if this voter has really sent that answer.
    const isRoundTrip = gotSeq > seen.gotSeq && gotSeq <= seen.answeredSeq
    seen.answeredSeq = Math.max(seen.answeredSeq, seq)
    if (!isRoundTrip) return
    seen.gotSeq = gotSeq
    seen.heardMs = this.#clockMs + uncountedMs
    seen.roundTripMs = nowMs
    const measuredMs = MEASURED * this.#times.evidenceMs
    const kept = Math.exp((seen.measuredMs - this.#clockMs) / measuredMs)
    // A slow member asks seldom, so each of its round trips counts for more.
    const everyMs = this.#times.askEveryMs + this.#slowness.slackMs(shardId) / 2
    seen.quality = Math.min(1, seen.quality * kept + everyMs / measuredMs)
    seen.measuredMs = this.#clockMs
    if (seen.quality >= RECOVERED) seen.evidence.delete('silent')
    if (gotSeq > seen.refusedSeq) seen.evidence.delete('refused')
    seen.evidence.delete('replaced')
  }

  /**
   * Call this regularly. Finds members that have been silent or without a lease for too long.
   * - `awakeMs`: how long this process has run since the last call, without long pauses
   * - `hasLease`: whether this voter has a lease
   * - `hasWitness`: whether an authority answers this voter. Then its own connection works, also without a lease
   */
  passed(awakeMs: number, hasLease: boolean, hasWitness = false): void {
    this.#heldMs = hasLease ? this.#heldMs + awakeMs : 0
    if (hasLease || hasWitness) this.#clockMs += awakeMs
    for (const [shardId, seen] of this.#seen) {
      if (shardId === this.#self) continue
      const evidenceMs = this.#times.evidenceMs + this.#slowness.slackMs(shardId)
      if (seen.leaselessMs < evidenceMs || this.#heldMs < evidenceMs) seen.evidence.delete('leaseless')
      else this.#add(seen, 'leaseless')
      if (seen.evidence.has('silent') || this.#clockMs - seen.heardMs < evidenceMs) continue
      this.#add(seen, 'silent')
      seen.quality = 0
      seen.measuredMs = this.#clockMs
    }
  }

  /** Notes evidence that another part of this shard, or another shard, has found. */
  accuse(shardId: ShardId, evidence: Exclude<Evidence, 'silent' | 'leaseless'>): void {
    const seen = this.#seen.get(shardId)
    if (seen === undefined || (shardId === this.#self && evidence !== 'leaving')) return
    // A member that has just sent something has not been replaced, even if another shard with its name says so.
    if (evidence === 'replaced' && this.#clockMs - seen.heardMs < 4 * this.#times.askEveryMs) return
    if (evidence === 'refused') seen.refusedSeq = seen.answeredSeq
    this.#add(seen, evidence)
  }

  /** The strongest evidence against the member. */
  of(shardId: ShardId): Evidence | undefined {
    const evidence = this.#seen.get(shardId)?.evidence
    return evidence && EVIDENCE.find((kind) => evidence.has(kind))
  }

  /** The members that this voter wants to remove. */
  backs(): ShardId[] {
    const backs: ShardId[] = []
    for (const [shardId, { evidence }] of this.#seen) if (evidence.size > 0) backs.push(shardId)
    return backs
  }

  /** Whether more members may soon be suspected, so that it is better to wait, and to remove them all together. */
  unclear(): boolean {
    const half = this.#times.evidenceMs / 2
    for (const [shardId, { evidence, heardMs }] of this.#seen)
      if (shardId !== this.#self && this.#clockMs - heardMs >= half && evidence.size === 0) return true
    return false
  }

  report(member: Member, nowMs: number): MemberStatus {
    const seen = this.#seen.get(member.life)
    const evidence = this.of(member.life)
    return {
      member,
      evidence,
      roundTripAgeMs: seen && member.life !== this.#self ? nowMs - seen.roundTripMs : undefined,
    }
  }

  /** Members that have been silent for a while, to which this voter should now open a connection. */
  toLookAt(nowMs: number): ShardId[] {
    const shardIds: ShardId[] = []
    for (const [shardId, seen] of this.#seen) {
      if (shardId === this.#self || this.#clockMs - seen.heardMs < LOOK_AFTER_MS) continue
      if (nowMs - seen.lookedMs < LOOK_EVERY_MS) continue
      seen.lookedMs = nowMs
      shardIds.push(shardId)
    }
    return shardIds
  }

  #add({ evidence }: Seen, kind: Evidence): void {
    if (!evidence.has(kind)) this.#version++
    evidence.add(kind)
  }

  #fresh(nowMs: number): Seen {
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
      lookedMs: Number.NEGATIVE_INFINITY,
    }
  }
}
