/**
 * Decides the first membership of a new cluster, by single-decree Paxos among a configured list of shard names.
 *
 * A restarted shard has forgotten its promises. So it waits until all leases that it granted before have ended, and
 * then accepts only ballots that it has promised since its start. A longer grant to a slow shard may last twice that time,
 * but a new cluster waits as long again before it runs a room.
 *
 * An earlier cluster may still run. So the new cluster starts only if it has so many of the earlier cluster's voters that
 * the others are no majority.
 */

import { blockingOf, compareShardIds, type Membership, majorityOf, memberOf } from '../../core/membership.ts'
import type { ShardId } from '../../core/shard-id.ts'
import type { KnownShard, MembershipConfig, SavedMembership } from './api.ts'
import { chooseVoters } from './choose-voters.ts'
import type { Ballot, BootstrapMessage } from './messages.ts'
import type { NewMember } from './next-membership.ts'
import { compareBallots, MAX_ROUNDS_AHEAD, sameBallot } from './paxos-ballot.ts'
import { rememberedQuorums, voterNames } from './saved-membership.ts'

type Promised = Extract<BootstrapMessage, { kind: 'found-promise' }>

export interface BootstrapHost {
  send(to: ShardId, message: BootstrapMessage): void
  self(): NewMember
  /** The other shards that gossip has found. Each name occurs once. */
  others(): readonly KnownShard[]
  remember(memory: SavedMembership): void
  /** This shard has decided the first membership of a new cluster. If it is not in it, it must join. */
  bootstrapped(membership: Membership, nowMs: number): void
}

interface Attempt {
  readonly ballot: Ballot
  readonly startedMs: number
  readonly promises: Map<ShardId, Promised>
  readonly votes: Set<string>
  quorums: readonly (readonly string[])[]
  view: Membership | undefined
  resendMs: number
}

const RESEND_MS = 100
const RANK_DELAY_MS = 60
const RETRY_MS = 400
/** After finding a cluster that already runs, the shard waits this long before it tries again to start a cluster. */
const POSTPONE_MS = 2_000

export class BootstrapProtocol {
  readonly #options: MembershipConfig
  readonly #names: readonly string[]
  /** After its start, the shard waits until its leases from before a restart have ended. */
  readonly #waitMs: number
  readonly #host: BootstrapHost
  #startMs = Number.POSITIVE_INFINITY
  #notBeforeMs = Number.NEGATIVE_INFINITY
  #promised: Ballot | undefined
  #accepted: { readonly ballot: Ballot; readonly view: Membership } | undefined
  #attempt: Attempt | undefined
  #highestRound = 0
  #done = false

  /** `names`: the shards that may start the cluster. Others only answer, as they may remember an earlier cluster. */
  constructor(options: MembershipConfig, names: readonly string[], host: BootstrapHost) {
    this.#options = options
    this.#names = names
    this.#waitMs = options.times.leaseMs * options.times.clockBound
    this.#host = host
  }

  /** Whether this shard has voted for the first membership of a new cluster. */
  get hasVoted(): boolean {
    return this.#accepted !== undefined
  }

  /**
   * Delays the next ballot, because a cluster already runs or is just starting. This shard should join that cluster.
   */
  postpone(nowMs: number): void {
    this.#notBeforeMs = nowMs + POSTPONE_MS
    this.#attempt = undefined
  }

  tick(nowMs: number): void {
    if (this.#done) return
    if (this.#startMs === Number.POSITIVE_INFINITY) {
      const rank = Math.max(0, this.#names.indexOf(this.#host.self().name))
      this.#startMs = nowMs + this.#waitMs
      this.#notBeforeMs = this.#startMs + rank * RANK_DELAY_MS
    }
    const attempt = this.#attempt
    if (attempt !== undefined) return this.#continue(attempt, nowMs)
    if (nowMs < this.#notBeforeMs || !this.#mayPropose()) return
    this.#highestRound++
    const ballot = { round: this.#highestRound, life: this.#options.shardId }
    this.#attempt = {
      ballot,
      startedMs: nowMs,
      promises: new Map(),
      votes: new Set(),
      quorums: [],
      view: undefined,
      resendMs: nowMs,
    }
    this.#ask(this.#attempt, nowMs)
  }

  receive(from: ShardId, message: BootstrapMessage, nowMs: number): void {
    if (this.#done) return
    const round = message.kind === 'found-overtaken' ? message.by.round : message.ballot.round
    if (round > this.#highestRound + MAX_ROUNDS_AHEAD) return
    this.#highestRound = Math.max(this.#highestRound, message.ballot.round)
    switch (message.kind) {
      case 'found-prepare':
        return this.#prepare(from, message.ballot, nowMs)
      case 'found-accept':
        return this.#accept(from, message.ballot, message.view, nowMs)
      case 'found-promise':
        return this.#promise(from, message, nowMs)
      case 'found-accepted':
        return this.#vote(from, message.ballot, nowMs)
      case 'found-overtaken':
        this.#highestRound = Math.max(this.#highestRound, message.by.round)
        if (this.#attempt !== undefined && sameBallot(this.#attempt.ballot, message.ballot)) this.#fail(nowMs)
    }
  }

  #mayPropose(): boolean {
    const isNamed = ({ name }: { readonly name: string }) => this.#names.includes(name)
    const others = this.#host.others().filter(isNamed).length
    if (isNamed(this.#host.self())) return others + 1 >= majorityOf(this.#names.length)
    // The names are the last voters. The only shard that may start a cluster need not have been one of them.
    return this.#options.bootstrap.kind === 'alone' && others >= majorityOf(this.#names.length)
  }

  #prepare(from: ShardId, ballot: Ballot, nowMs: number): void {
    if (nowMs < this.#startMs) return
    if (this.#promised !== undefined && compareBallots(ballot, this.#promised) < 0) {
      return this.#send(from, { kind: 'found-overtaken', ballot, by: this.#promised }, nowMs)
    }
    this.#promised = ballot
    this.#heedOther(ballot, nowMs)
    const { memory } = this.#options
    const accepted = this.#accepted
    this.#send(from, { kind: 'found-promise', ballot, accepted, member: this.#host.self(), memory }, nowMs)
  }

  #accept(from: ShardId, ballot: Ballot, membership: Membership, nowMs: number): void {
    if (this.#promised === undefined || membership.cluster !== this.#options.cluster) return
    if (!sameBallot(this.#promised, ballot)) {
      if (compareBallots(ballot, this.#promised) > 0) return
      return this.#send(from, { kind: 'found-overtaken', ballot, by: this.#promised }, nowMs)
    }
    this.#heedOther(ballot, nowMs)
    this.#accepted = { ballot, view: membership }
    const nextVoterNames = voterNames(membership)
    this.#host.remember({ generation: membership.generation, number: 0, voterNames: [], nextVoterNames })
    this.#send(from, { kind: 'found-accepted', ballot }, nowMs)
  }

  #heedOther(ballot: Ballot, nowMs: number): void {
    if (ballot.life === this.#options.shardId) return
    this.#notBeforeMs = Math.max(this.#notBeforeMs, nowMs + RETRY_MS)
    if (this.#attempt !== undefined && compareBallots(this.#attempt.ballot, ballot) < 0) this.#fail(nowMs)
  }

  #continue(attempt: Attempt, nowMs: number): void {
    if (nowMs - attempt.startedMs >= this.#waitMs / 2) return this.#fail(nowMs)
    if (nowMs >= attempt.resendMs) this.#ask(attempt, nowMs)
  }

  /** Sends the message of the ballot's present phase to all known shards. */
  #ask(attempt: Attempt, nowMs: number): void {
    attempt.resendMs = nowMs + RESEND_MS
    const { ballot, view: membership } = attempt
    const message: BootstrapMessage =
      membership === undefined ? { kind: 'found-prepare', ballot } : { kind: 'found-accept', ballot, view: membership }
    for (const shard of this.#host.others()) this.#send(shard.life, message, nowMs)
    this.#send(this.#options.shardId, message, nowMs)
  }

  #promise(from: ShardId, message: Promised, nowMs: number): void {
    const attempt = this.#attempt
    if (attempt === undefined || !sameBallot(attempt.ballot, message.ballot) || message.member.life !== from) return
    if (attempt.promises.has(from) || attempt.view !== undefined) return
    attempt.promises.set(from, message)
    const memories: SavedMembership[] = []
    for (const { memory } of attempt.promises.values()) if (memory !== undefined) memories.push(memory)
    attempt.quorums = rememberedQuorums(memories)
    const names = new Set([...attempt.promises.values()].map(({ member }) => member.name))
    if (!this.#suffices(names, attempt.quorums)) return
    attempt.view = this.#choose(attempt, memories)
    this.#ask(attempt, nowMs)
  }

  #choose(attempt: Attempt, memories: readonly SavedMembership[]): Membership {
    let newest: Promised['accepted']
    for (const { accepted } of attempt.promises.values()) {
      if (accepted && (newest === undefined || compareBallots(newest.ballot, accepted.ballot) < 0)) newest = accepted
    }
    const byName = new Map<string, NewMember>()
    for (const { member } of attempt.promises.values()) byName.set(member.name, member)
    if (newest !== undefined && !isDead(newest.view, byName)) return newest.view
    const below = Math.max(newest?.view.generation ?? -1, ...memories.map(({ generation }) => generation))
    return firstMembership(this.#options.cluster, [...byName.values()], below, this.#options.wallMs())
  }

  #vote(from: ShardId, ballot: Ballot, nowMs: number): void {
    const attempt = this.#attempt
    if (attempt?.view === undefined || !sameBallot(attempt.ballot, ballot)) return
    const promise = attempt.promises.get(from)
    if (promise === undefined) return
    attempt.votes.add(promise.member.name)
    if (!this.#suffices(attempt.votes, attempt.quorums)) return
    const { view: membership } = attempt
    this.postpone(nowMs)
    this.#done = memberOf(membership, this.#options.shardId) !== undefined
    this.#host.bootstrapped(membership, nowMs)
  }

  /**
   * Whether these shards may start a cluster. They must be a majority of the configured list. And no earlier cluster
   * may still be running: these shards must include so many of its voters that it cannot run without them.
   */
  #suffices(names: ReadonlySet<string>, remembered: readonly (readonly string[])[]): boolean {
    const among = (quorum: readonly string[]) => quorum.filter((name) => names.has(name)).length
    if (among(this.#names) < majorityOf(this.#names.length)) return false
    return remembered.every((quorum) => quorum.length === 0 || among(quorum) >= blockingOf(quorum.length))
  }

  #fail(nowMs: number): void {
    this.#attempt = undefined
    this.#notBeforeMs = Math.max(this.#notBeforeMs, nowMs + RETRY_MS * (0.5 + (this.#options.random() >>> 0) / 2 ** 32))
  }

  #send(to: ShardId, message: BootstrapMessage, nowMs: number): void {
    if (to === this.#options.shardId) this.receive(to, message, nowMs)
    else this.#host.send(to, message)
  }
}

/** Builds the first membership of a new cluster. Its generation is greater than `below`. */
export function firstMembership(
  cluster: string,
  bootstrapMembers: readonly NewMember[],
  below: number,
  wallMs: number,
): Membership {
  const generation = Math.max(below + 1, Math.floor(wallMs / 1000))
  const members = bootstrapMembers.map((host) => ({ ...host, since: 1 }))
  members.sort((a, b) => compareShardIds(a.life, b.life))
  return { cluster, generation, number: 1, members, voters: chooseVoters(members, []) }
}

/**
 * Whether so many voters of this membership have restarted that the others are no majority. Then no shard can have a
 * lease, and it is safe to choose another membership.
 */
function isDead(membership: Membership, present: ReadonlyMap<string, NewMember>): boolean {
  let anew = 0
  for (const voter of membership.voters) {
    const now = present.get(memberOf(membership, voter)?.name ?? '')
    if (now !== undefined && now.life !== voter) anew++
  }
  return anew >= blockingOf(membership.voters.length)
}
