/**
 * Decides which change leads to the next membership: single-decree Paxos with a majority of the current voters. Each
 * voter is an acceptor, and also a proposer when it sees a reason for a change.
 *
 * As Paxos requires, an acceptor accepts every change whose ballot is not lower than the one that it promised, even if
 * it would not propose that change itself. A proposer that is free to choose removes only members that a majority of
 * the voters wants to remove.
 *
 * If the number of voters is even, an authority can be one more acceptor. A majority then needs as many votes as before.
 */

import { compareShardIds, idOf, type Membership, majorityOf } from '../../core/membership.ts'
import type { MembershipId } from '../../core/membership-id.ts'
import type { ShardId } from '../../core/shard-id.ts'
import type { FailureDetector } from './failure-detector.ts'
import type { Ballot, BallotMessage } from './messages.ts'
import { chooseChange, type MemberChange, type MembershipChange, type NewMember } from './next-membership.ts'
import type { PendingChanges } from './pending-changes.ts'

type Promised = Extract<BallotMessage, { kind: 'promise' }>
type Accepted = Extract<BallotMessage, { kind: 'accepted' }>

export interface BallotVoter {
  readonly failureDetector: FailureDetector
  readonly pendingChanges: PendingChanges
  /** How much longer than usual an answer of the slowest voter may take, in ms. */
  readonly slackMs: number
  /** Returns false if this voter must not vote yet. The proposer asks again, as if its message was lost. */
  askedToVote(nowMs: number): boolean
  /** Saves this voter's vote. After that, the voter must grant no more leases under the current membership. */
  voting(change: MembershipChange): void
  /** Returns what this voter knows about the leases of the members to remove. It is sent along with the vote. */
  leaseEvidence(removals: readonly ShardId[], nowMs: number): Pick<Accepted, 'ages' | 'proofs' | 'refused'>
  /** Called when a majority of the voters has accepted the change. */
  decided(change: MembershipChange, votes: readonly Accepted[], nowMs: number): void
}

/** The authority as an acceptor. Its answers go to `receive`, from the sender `AUTHORITY`. */
export interface TieBreaker {
  mayVote(nowMs: number): boolean
  /** `backs`: the members that this voter wants to remove. */
  ask(request: Extract<BallotMessage, { kind: 'prepare' | 'accept' }>, backs: readonly ShardId[], nowMs: number): void
}

/** This is no valid shard id, so no message from the network can have it as its sender. */
export const AUTHORITY: ShardId = 'the authority'

export interface BallotHost {
  readonly tieBreaker?: TieBreaker | undefined
  /** The message may be lost, repeated or out of order. */
  send(to: ShardId, message: BallotMessage): void
}

/**
 * Why a voter would start a ballot.
 * - `proof`: the process of a member has provably ended
 * - `evidence`: there is other evidence against a member, such as silence
 * - `wishes`: shards want to join, members want another weight, zone or draining state, or the voters are unevenly spread
 */
export type BallotReason = 'none' | 'proof' | 'evidence' | 'wishes'

interface Proposal {
  readonly ballot: Ballot
  readonly startedMs: number
  readonly promises: Map<ShardId, Promised>
  readonly votes: Map<ShardId, Accepted>
  /** The proposed change. Set when the second phase of Paxos begins. */
  change: MembershipChange | undefined
  resendMs: number
  /** Whether the authority was asked. */
  isTie: boolean
}

const RESEND_MS = 100
/** A ballot has failed if its two phases together take longer than this. */
const GIVE_UP_MS = 1_000
/** The same if the authority was asked, which takes four requests. */
const GIVE_UP_TIE_MS = 3_000
/** How long the proposer waits for more opinions, if some voters want to remove a member, but no majority yet. */
const GATHER_MS = 150
/** After a message from another voter's ballot, a voter waits this long before it starts its own ballot. */
const YIELD_MS = 300
/**
 * How long a voter waits before it starts a ballot. During this time more changes can arrive, and the other voters
 * notice the same failure. If a process has provably ended, all voters know it at once, so the wait is short.
 */
const DELAY_MS: Readonly<Record<Exclude<BallotReason, 'none'>, number>> = { proof: 5, evidence: 200, wishes: 50 }
const RANK_DELAY_MS = 50
const LONGEST_BATCH_MS = 600
const UNFINISHED_MS = 400
const LONGEST_RETRY_MS = 4_000
/** Messages with a round further ahead than this are ignored. Otherwise one faulty message could use up all numbers. */
export const MAX_ROUNDS_AHEAD = 1_000_000

export class PaxosBallot {
  readonly #membership: Membership
  readonly #id: MembershipId
  readonly #self: ShardId
  readonly #random: () => number
  readonly #voter: BallotVoter
  readonly #host: BallotHost
  readonly #quorum: number
  #promised: Ballot | undefined
  #accepted: { readonly ballot: Ballot; readonly change: MembershipChange } | undefined
  #proposal: Proposal | undefined
  #highestRound = 0
  #failures = 0
  #evidenceVersion = 0
  #reasonSinceMs = Number.POSITIVE_INFINITY
  #notBeforeMs = Number.NEGATIVE_INFINITY
  #unfinishedMs = Number.POSITIVE_INFINITY
  #startMs = Number.POSITIVE_INFINITY
  #done = false

  constructor(
    membership: Membership,
    { shardId: self, random }: { readonly shardId: ShardId; readonly random: () => number },
    voter: BallotVoter,
    host: BallotHost,
  ) {
    this.#membership = membership
    this.#id = idOf(membership)
    this.#self = self
    this.#random = random
    this.#voter = voter
    this.#host = host
    this.#quorum = majorityOf(membership.voters.length)
  }

  /** When this voter starts its next ballot. Infinity if none is planned, or if a ballot is under way. */
  get startMs(): number {
    return this.#startMs
  }

  get hasVoted(): boolean {
    return this.#accepted !== undefined
  }

  /**
   * Advances the current ballot, or starts a ballot when it is time.
   * - `version`: changes when there is new evidence. The delay after a failed ballot, which grows each time, then
   * starts small again
   * - `rank`: 0 for the voter that starts first. Each next voter waits a little longer
   * - `hasPendingSuspects`: more evidence may follow soon, so the ballot starts later
   */
  tick(nowMs: number, reason: BallotReason, version: number, rank: number, hasPendingSuspects: boolean): void {
    this.#startMs = Number.POSITIVE_INFINITY
    if (this.#done) return
    if (version !== this.#evidenceVersion) {
      this.#evidenceVersion = version
      this.#failures = 0
      this.#resendPromise(nowMs)
    }
    if (this.#proposal !== undefined) return this.#advanceProposal(this.#proposal, nowMs)
    if (this.#accepted !== undefined) {
      if (nowMs >= this.#unfinishedMs + rank * RANK_DELAY_MS && nowMs >= this.#notBeforeMs) this.#start(nowMs)
      return
    }
    if (reason === 'none') {
      this.#reasonSinceMs = Number.POSITIVE_INFINITY
      return
    }
    if (this.#reasonSinceMs === Number.POSITIVE_INFINITY) this.#reasonSinceMs = nowMs
    const delayMs = DELAY_MS[reason] + rank * RANK_DELAY_MS
    const waitMs = hasPendingSuspects ? Math.max(delayMs, LONGEST_BATCH_MS) : delayMs
    this.#startMs = Math.max(this.#reasonSinceMs + waitMs, this.#notBeforeMs)
    if (nowMs >= this.#startMs) this.#start(nowMs)
  }

  receive(from: ShardId, message: BallotMessage, nowMs: number): void {
    if (this.#done || (from !== AUTHORITY && !this.#membership.voters.includes(from))) return
    const round = message.kind === 'overtaken' ? message.by.round : message.ballot.round
    if (round > this.#highestRound + MAX_ROUNDS_AHEAD) return
    this.#highestRound = Math.max(this.#highestRound, message.ballot.round)
    switch (message.kind) {
      case 'prepare':
        if (this.#tryPromise(from, message.ballot, nowMs)) this.#sendPromise(from, message.ballot, nowMs)
        return
      case 'accept':
        return this.#onAccept(from, message.ballot, message.change, nowMs)
      case 'promise':
        return this.#onPromise(from, message, nowMs)
      case 'accepted':
        return this.#onAccepted(from, message, nowMs)
      case 'overtaken':
        this.#highestRound = Math.max(this.#highestRound, message.by.round)
        if (this.#proposal !== undefined && sameBallot(this.#proposal.ballot, message.ballot)) this.#fail(nowMs)
    }
  }

  /** Tells the voter that runs the ballot about new evidence, by sending it this voter's promise again. */
  #resendPromise(nowMs: number): void {
    const ballot = this.#promised
    if (ballot !== undefined && ballot.life !== this.#self && this.#accepted === undefined)
      this.#sendPromise(ballot.life, ballot, nowMs)
  }

  #sendPromise(to: ShardId, ballot: Ballot, nowMs: number): void {
    const { joins, changes } = this.#voter.pendingChanges
    const backs = this.#voter.failureDetector.suspects()
    this.#send(to, { kind: 'promise', view: this.#id, ballot, accepted: this.#accepted, backs, joins, changes }, nowMs)
  }

  #onAccept(from: ShardId, ballot: Ballot, change: MembershipChange, nowMs: number): void {
    if (!this.#tryPromise(from, ballot, nowMs) || !this.#voter.askedToVote(nowMs)) return
    if (this.#accepted === undefined || compareBallots(this.#accepted.ballot, ballot) < 0) {
      this.#accepted = { ballot, change }
      this.#voter.voting(change)
    }
    this.#unfinishedMs = nowMs + UNFINISHED_MS
    const evidence = this.#voter.leaseEvidence(change.removals, nowMs)
    this.#send(from, { kind: 'accepted', view: this.#id, ballot, ...evidence }, nowMs)
  }

  /**
   * Promises to take part in no lower ballot. Returns false if this voter has promised that for a higher ballot. If it
   * is another voter's ballot, this voter starts none for a while, and gives up its own if that is lower.
   */
  #tryPromise(from: ShardId, ballot: Ballot, nowMs: number): boolean {
    if (this.#promised !== undefined && compareBallots(ballot, this.#promised) < 0) {
      this.#send(from, { kind: 'overtaken', view: this.#id, ballot, by: this.#promised }, nowMs)
      return false
    }
    this.#promised = ballot
    if (ballot.life === this.#self) return true
    this.#notBeforeMs = Math.max(this.#notBeforeMs, nowMs + YIELD_MS + this.#voter.slackMs)
    if (this.#proposal !== undefined && compareBallots(this.#proposal.ballot, ballot) < 0) this.#fail(nowMs)
    return true
  }

  #start(nowMs: number): void {
    this.#highestRound++
    const ballot = { round: this.#highestRound, life: this.#self }
    this.#proposal = {
      ballot,
      startedMs: nowMs,
      promises: new Map(),
      votes: new Map(),
      change: undefined,
      resendMs: nowMs,
      isTie: false,
    }
    this.#sendPhase(this.#proposal, nowMs)
  }

  #advanceProposal(proposal: Proposal, nowMs: number): void {
    // Each of the two phases waits for slow voters.
    const maxMs = (proposal.isTie ? GIVE_UP_TIE_MS : GIVE_UP_MS) + 2 * this.#voter.slackMs
    if (nowMs - proposal.startedMs >= maxMs) return this.#fail(nowMs)
    if (proposal.change === undefined) this.#finishPrepare(proposal, nowMs)
    if (this.#proposal === proposal && nowMs >= proposal.resendMs) this.#sendPhase(proposal, nowMs)
  }

  /** Sends the message of the ballot's present phase to the voters that have not answered it. */
  #sendPhase(proposal: Proposal, nowMs: number): void {
    proposal.resendMs = nowMs + RESEND_MS
    const { ballot, change, promises, votes } = proposal
    const phase = change === undefined ? ({ kind: 'prepare' } as const) : ({ kind: 'accept', change } as const)
    const answers = change === undefined ? promises : votes
    const others = this.#membership.voters.filter((shardId) => shardId !== this.#self)
    for (const shardId of [...others, this.#self])
      if (!answers.has(shardId)) this.#send(shardId, { ...phase, view: this.#id, ballot }, nowMs)
    const { tieBreaker } = this.#host
    if (this.#proposal !== proposal || proposal.change !== change || answers.has(AUTHORITY)) return
    // Only a failure needs the authority: a member that seems gone, or a ballot that was left unfinished.
    const backs = this.#voter.failureDetector.suspects()
    const isNeeded = change === undefined ? backs.length > 0 || this.hasVoted : promises.has(AUTHORITY)
    if (!isNeeded || tieBreaker?.mayVote(nowMs) !== true) return
    proposal.isTie = true
    tieBreaker.ask({ ...phase, view: this.#id, ballot }, backs, nowMs)
  }

  #onPromise(from: ShardId, message: Promised, nowMs: number): void {
    const proposal = this.#proposal
    if (proposal === undefined || proposal.change !== undefined || !sameBallot(proposal.ballot, message.ballot)) return
    proposal.promises.set(from, message)
    this.#finishPrepare(proposal, nowMs)
  }

  /**
   * Ends the first phase once a majority has promised, or up to `GATHER_MS` later. If some of these voters have already
   * accepted a change, the change from the highest ballot is proposed again, as Paxos requires.
   */
  #finishPrepare(proposal: Proposal, nowMs: number): void {
    const { promises } = proposal
    if (promises.size < this.#quorum) return
    let newest: Promised['accepted']
    const backing = new Map<ShardId, number>()
    const joins: NewMember[] = []
    const changes = new Map<ShardId, MemberChange>()
    for (const promise of promises.values()) {
      const { accepted } = promise
      if (accepted && (newest === undefined || compareBallots(newest.ballot, accepted.ballot) < 0)) newest = accepted
      for (const shardId of promise.backs) backing.set(shardId, (backing.get(shardId) ?? 0) + 1)
      joins.push(...promise.joins)
      for (const one of promise.changes) changes.set(one.life, one)
    }
    let change = newest?.change
    if (change === undefined) {
      const open = [...backing.values()].some((count) => count < this.#quorum)
      if (open && promises.size < this.#membership.voters.length && nowMs - proposal.startedMs < GATHER_MS) return
      change = chooseChange(
        this.#membership,
        { backing, joins, changes: [...changes.values()] },
        this.#host.tieBreaker !== undefined,
      )
    }
    if (change === undefined) return this.#fail(nowMs)
    proposal.change = change
    this.#sendPhase(proposal, nowMs)
  }

  #onAccepted(from: ShardId, message: Accepted, nowMs: number): void {
    const proposal = this.#proposal
    if (proposal?.change === undefined || !sameBallot(proposal.ballot, message.ballot)) return
    if (message.ages.length !== proposal.change.removals.length) return
    proposal.votes.set(from, message)
    if (proposal.votes.size < this.#quorum) return
    this.#done = true
    this.#proposal = undefined
    this.#voter.decided(proposal.change, [...proposal.votes.values()], nowMs)
  }

  #fail(nowMs: number): void {
    this.#proposal = undefined
    this.#failures++
    const delayMs = Math.min(LONGEST_RETRY_MS, 100 * 1.7 ** this.#failures) * (0.5 + (this.#random() >>> 0) / 2 ** 32)
    this.#notBeforeMs = Math.max(this.#notBeforeMs, nowMs + delayMs)
    this.#reasonSinceMs = Math.min(this.#reasonSinceMs, nowMs)
  }

  #send(to: ShardId, message: BallotMessage, nowMs: number): void {
    if (to === this.#self) this.receive(to, message, nowMs)
    else this.#host.send(to, message)
  }
}

export function compareBallots(a: Ballot, b: Ballot): number {
  return a.round - b.round || compareShardIds(a.life, b.life)
}

export function sameBallot(a: Ballot, b: Ballot): boolean {
  return compareBallots(a, b) === 0
}
