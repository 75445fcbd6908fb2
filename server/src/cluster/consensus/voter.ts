/**
 * A voter's tasks in a membership: it grants leases, monitors the members, collects requests for changes, and takes part
 * in the ballot for the next membership. Once it has voted, it grants no more leases under the current membership, not
 * even to itself.
 *
 * A slow member gets a longer grant. That is a promise to vote no earlier than the extra time has passed, unless the
 * member gives it back. So to all other shards, it looks like a usual grant that was made later.
 */

import { compareAges, idOf, type Membership, memberOf } from '../../core/membership.ts'
import type { MembershipId } from '../../core/membership-id.ts'
import type { ShardId } from '../../core/shard-id.ts'
import type { MembershipConfig } from '../membership/api.ts'
import { spreadVoters } from '../membership/choose-voters.ts'
import { FailureDetector } from '../membership/failure-detector.ts'
import type { BallotMessage, LeaseRequest, LeaseResponse } from '../membership/messages.ts'
import type { MembershipChange } from '../membership/next-membership.ts'
import { type BallotHost, type BallotReason, type BallotVoter, PaxosBallot } from '../membership/paxos-ballot.ts'
import { PendingChanges } from '../membership/pending-changes.ts'
import type { SlowShardTracker } from '../membership/slow-shard-tracker.ts'

export interface VoterHost extends BallotHost {
  /** Saves that this voter accepts a change. This must happen before its vote is sent. */
  voting(membership: Membership, change: MembershipChange): void
  /** A vote waits for longer grants. Start a round, which gives this shard's own back. */
  voteWaits(nowMs: number): void
  /** The voters have accepted this voter's change. Rooms of removed members must not be taken over for `takeoverWaitMs`. */
  decided(change: MembershipChange, takeoverWaitMs: number, nowMs: number): void
}

type Options = Pick<MembershipConfig, 'shardId' | 'rules' | 'times' | 'askEveryMs' | 'evidenceMs' | 'random'>

/** How often an active ballot is checked, in ms. */
export const BUSY_EVERY_MS = 25
/** When a voter is asked for its vote, it gives and takes no longer grants for this long, or until the next membership. */
const VOTE_DUE_MS = 3_000

interface LeaseGrant {
  /** When the member's grants count as made. For a longer grant, this is in the future. */
  atMs: number
  /** The newest request that was granted. */
  seq: number
}

export class Voter implements BallotVoter {
  readonly failureDetector: FailureDetector
  readonly pendingChanges = new PendingChanges()
  readonly #options: Options
  readonly #host: VoterHost
  readonly #slowShards: SlowShardTracker
  readonly #grants = new Map<ShardId, LeaseGrant>()
  #membership: Membership | undefined
  #id: MembershipId = { generation: 0, number: 0 }
  #installedMs = 0
  #votedFor: MembershipId | undefined
  #ballot: PaxosBallot | undefined
  #busy = false
  /** Whether the voters could be spread more evenly over the zones. */
  #isUneven = false
  #voteDueUntilMs = Number.NEGATIVE_INFINITY

  constructor(options: Options, host: VoterHost, slowShards: SlowShardTracker) {
    this.#options = options
    this.#host = host
    this.#slowShards = slowShards
    this.failureDetector = new FailureDetector(options.shardId, options, slowShards)
  }

  /** Switches to a new membership. If this shard is not a voter in it, it stops acting as a voter. */
  install(membership: Membership, nowMs: number): void {
    const { shardId } = this.#options
    this.#installedMs = nowMs
    this.#voteDueUntilMs = Number.NEGATIVE_INFINITY
    if (!membership.voters.includes(shardId)) {
      this.#membership = undefined
      this.#ballot = undefined
      this.#busy = false
      this.#grants.clear()
      this.failureDetector.clear()
      return
    }
    this.#membership = membership
    this.#id = idOf(membership)
    this.#isUneven =
      spreadVoters(membership.members, membership.voters, this.#host.tieBreaker !== undefined) !== undefined
    this.#ballot = new PaxosBallot(membership, this.#options, this, this.#host)
    this.failureDetector.setMembership(membership, nowMs)
    for (const granted of this.#grants.keys())
      if (memberOf(membership, granted) === undefined) this.#grants.delete(granted)
    this.pendingChanges.expire(membership, nowMs)
  }

  get active(): boolean {
    return this.#membership !== undefined
  }

  /** When to call `tick` next, if there is a ballot to run or to start. Infinity: there is none. */
  nextMs(nowMs: number): number {
    return this.#busy
      ? Math.min(nowMs + BUSY_EVERY_MS, this.#ballot?.startMs ?? Number.POSITIVE_INFINITY)
      : Number.POSITIVE_INFINITY
  }

  /** Grants a lease if that is safe, and remembers when. This voter must be active, and `from` must be a member. */
  answer(from: ShardId, { view, seq, takesLonger }: LeaseRequest, nowMs: number): LeaseResponse {
    const { rules, times } = this.#options
    const grant = this.#grants.get(from) ?? { atMs: Number.NEGATIVE_INFINITY, seq: -1 }
    // A request that was overtaken gives nothing back: a later one may have got a longer grant.
    if (!takesLonger && seq > grant.seq) grant.atMs = Math.min(grant.atMs, nowMs)
    const granted = rules.mayGrant(this.#id, this.#votedFor, view)
    const answer = { kind: 'answer', view: this.#id, seq, granted } as const
    if (!granted) return answer
    const extraMs = takesLonger && !this.isVoteDue(nowMs) ? Math.min(times.leaseMs, this.#slowShards.slackMs(from)) : 0
    grant.atMs = Math.max(grant.atMs, nowMs + extraMs * times.clockBound)
    grant.seq = Math.max(grant.seq, seq)
    this.#grants.set(from, grant)
    return extraMs > 0 ? { ...answer, extraMs } : answer
  }

  isVoteDue(nowMs: number): boolean {
    return nowMs < this.#voteDueUntilMs
  }

  askedToVote(nowMs: number): boolean {
    this.#voteDueUntilMs = nowMs + VOTE_DUE_MS
    const waits = [...this.#grants].some(([shardId, { atMs }]) => atMs > nowMs && !this.#hasNoLease(shardId))
    if (waits) this.#host.voteWaits(nowMs)
    return !waits
  }

  get slackMs(): number {
    return Math.max(0, ...(this.#membership?.voters ?? []).map((shardId) => this.#slowShards.slackMs(shardId)))
  }

  /** A member gives up its lease before it asks to leave. That is as good as a proof that its process has ended. */
  #hasNoLease(shardId: ShardId): boolean {
    const evidence = this.failureDetector.evidenceAgainst(shardId)
    return evidence === 'proof' || evidence === 'leaving'
  }

  receive(from: ShardId, message: BallotMessage, nowMs: number): void {
    this.#ballot?.receive(from, message, nowMs)
  }

  tick(nowMs: number): void {
    const membership = this.#membership
    const ballot = this.#ballot
    if (membership === undefined || ballot === undefined) return
    this.pendingChanges.expire(membership, nowMs)
    const suspects = this.failureDetector.suspects()
    const reason = this.#ballotReason(membership, suspects)
    this.#busy = reason !== 'none' || ballot.hasVoted
    const hasPendingSuspects = reason === 'evidence' && this.failureDetector.hasPendingSuspects()
    ballot.tick(
      nowMs,
      reason,
      this.failureDetector.version,
      rankAmong(membership, suspects, this.#options.shardId),
      hasPendingSuspects,
    )
  }

  voting(change: MembershipChange): void {
    const membership = this.#membership
    if (membership === undefined) return
    this.#votedFor = { generation: membership.generation, number: membership.number + 1 }
    this.#host.voting(membership, change)
  }

  leaseEvidence(
    removals: readonly ShardId[],
    nowMs: number,
  ): { ages: number[]; proofs: boolean[]; refused: boolean[] } {
    const { rules } = this.#options
    const evidence = removals.map((shardId) => this.failureDetector.evidenceAgainst(shardId))
    const ages = removals.map((shardId) => {
      const grantedMs = this.#grants.get(shardId)?.atMs ?? Number.NEGATIVE_INFINITY
      const newestMs = rules.newestGrantMs(grantedMs, this.#installedMs)
      return Math.min(1e12, Math.max(0, nowMs - newestMs))
    })
    const proofs = removals.map((shardId) => this.#hasNoLease(shardId))
    return { ages, proofs, refused: evidence.map((kind) => kind === 'refused') }
  }

  decided(
    change: MembershipChange,
    votes: readonly { ages: readonly number[]; proofs: readonly boolean[]; refused: readonly boolean[] }[],
    nowMs: number,
  ): void {
    let takeoverWaitMs = 0
    for (let i = 0; i < change.removals.length; i++) {
      const ages = votes.map((vote) => vote.ages[i] ?? 0)
      const proof = votes.some((vote) => vote.proofs[i] === true)
      const refused = votes.some((vote) => vote.refused[i] === true)
      takeoverWaitMs = Math.max(
        takeoverWaitMs,
        this.#options.rules.takeoverWaitMs(ages, { proof, refused }, this.#options.times),
      )
    }
    this.#host.decided(change, takeoverWaitMs, nowMs)
  }

  #ballotReason(membership: Membership, suspects: readonly ShardId[]): BallotReason {
    if (suspects.some((shardId) => this.failureDetector.evidenceAgainst(shardId) === 'proof')) return 'proof'
    if (suspects.length > 0) return 'evidence'
    const spreads = this.#isUneven && !this.failureDetector.hasPendingSuspects()
    return spreads || this.#hasApplicableChanges(membership, suspects) ? 'wishes' : 'none'
  }

  /**
   * Whether a shard can join now, or a member wants to change its weight, zone or draining state. A shard can join only
   * if its name is free, or if this voter wants to remove the member that has the name.
   */
  #hasApplicableChanges(membership: Membership, suspects: readonly ShardId[]): boolean {
    if (this.pendingChanges.empty) return false
    if (this.pendingChanges.changes.length > 0) return true
    const taken = new Set<string>()
    for (const member of membership.members) if (!suspects.includes(member.life)) taken.add(member.name)
    return this.pendingChanges.joins.some(({ name }) => !taken.has(name))
  }
}

/** This voter's turn to start a ballot: its place among the voters that it does not accuse, the oldest first. */
function rankAmong(membership: Membership, accused: readonly ShardId[], self: ShardId): number {
  const voters = membership.members.filter(
    (member) => membership.voters.includes(member.life) && !accused.includes(member.life),
  )
  voters.sort(compareAges)
  return Math.max(
    0,
    voters.findIndex((member) => member.life === self),
  )
}
