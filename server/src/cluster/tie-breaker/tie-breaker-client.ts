/**
 * All that one shard does with its authority. As a voter, it writes its membership to the authority once a second, and
 * asks for the authority's vote. Until it is a member, it finds the cluster in the authority, or starts a cluster.
 *
 * Why this is safe:
 *
 * - A decision with the store's vote has half of the voters. A lease needs more than half, so it needs one of these voters.
 *   With an odd number of voters that would not hold, so the store does not vote.
 * - Only a write that succeeded counts. So an old read or a lost answer is like a lost message.
 * - A shard uses the vote only if it has seen all voters write. Otherwise two shards with two different stores could
 *   each win a tie.
 * - Each write raises a count in the record, so a shard notices a store that has lost data. It then uses no vote until
 *   a new lease shows that it was not removed.
 * - A new cluster needs a majority of the last voters to have restarted. Waiting shards write down the memberships that
 *   they remember, in case the store has lost one.
 */
import type { NoteEvent } from '../../core/cluster-events.ts'
import { compareMemberships, idOf, MAX_VOTERS, type Membership, memberOf } from '../../core/membership.ts'
import type { ClusterAddress, ShardId } from '../../core/shard-id.ts'
import type { MembershipConfig, SavedMembership } from '../membership/api.ts'
import { firstMembership } from '../membership/bootstrap.ts'
import type { BallotMessage } from '../membership/messages.ts'
import type { NewMember } from '../membership/next-membership.ts'
import type { TieBreaker } from '../membership/paxos-ballot.ts'
import type { AuthorityLink, AuthorityStatus } from '../membership/tie-breaker-api.ts'
import { type AuthorityRecord, withMembership, withSavedMembership } from './authority-record.ts'
import { BootstrapGate, SILENT_MS } from './bootstrap-gate.ts'
import { CompareAndSetUpdater, type Update } from './compare-and-set-updater.ts'
import { type VoteRequest, voteOf } from './paxos-acceptor.ts'

export interface AgentHost {
  membership(): Membership | undefined
  leaseEndMs(): number
  self(): NewMember
  /** The authority has answered in a ballot. */
  voted(answer: BallotMessage, nowMs: number): void
  /** The authority names these shards as voters of the cluster. */
  found(addresses: readonly ClusterAddress[], nowMs: number): void
  bootstrapped(membership: Membership, nowMs: number): void
  /** The authority has a newer membership without this shard. `isReplaced`: the others resume its rooms. */
  removed(reason: string, isReplaced: boolean, nowMs: number): void
  /** Call `tick` now. */
  wake(nowMs: number): void
  readonly note: NoteEvent
}

type Options = Pick<
  MembershipConfig,
  'cluster' | 'region' | 'shardId' | 'self' | 'memory' | 'times' | 'random' | 'wallMs'
>

const EVERY_MS = 1_000
/** After an outage, the others get this long to write what the authority may have missed or lost. */
const AFTER_OUTAGE_MS = 5_000
/** How long a shard does not start a cluster after it has heard of a running cluster. */
const PUT_OFF_MS = 5_000
/**
 * If other shards wait, a new cluster begins only when it has stood in the authority for this long. They have read it by
 * then, and start no second cluster if the store loses the first.
 */
const ANNOUNCE_MS = 1_200

export class TieBreakerClient implements TieBreaker {
  /** What this shard waits for while it is in no cluster. */
  #waitsFor = ''
  readonly #options: Options
  readonly #host: AgentHost
  readonly #keeper: CompareAndSetUpdater
  readonly #bootstrapGate: BootstrapGate
  readonly #isLossless: boolean
  /** The shards that this shard has seen writing. They have the same authority. */
  #writers = new Set<ShardId>()
  /** The vote that waits until the keeper is free. */
  #vote: Update | undefined
  #asked = { key: '', atMs: 0 }
  /** After a long pause of this process: whether the first look at the authority is still due, or under way. */
  #recheck: 'due' | 'running' | undefined
  /** The membership with which this shard has tried to start a cluster. */
  #first: Membership | undefined
  /** When that cluster may begin. Undefined until it is written. */
  #beginMs: number | undefined
  /** The newest membership that this shard has saved, or has read while it waited. */
  #newest: SavedMembership | undefined
  #addresses = ''
  #nextPollMs = Number.NEGATIVE_INFINITY
  #notBeforeMs = Number.NEGATIVE_INFINITY
  #isStopped = false

  constructor(options: Options, link: AuthorityLink, host: AgentHost) {
    const { cluster, region, shardId, self, memory, times } = options
    this.#options = options
    this.#host = host
    this.#isLossless = link.isLossless === true
    this.#newest = memory
    const knows = idOf(memory ?? { generation: 0, number: 0 })
    this.#keeper = new CompareAndSetUpdater({ cluster, region, shardId, name: self.name, knows }, link, host.note)
    this.#bootstrapGate = new BootstrapGate({ name: self.name, memory, waitMs: times.leaseMs * times.clockBound })
  }

  get nextMs(): number {
    if (this.#keeper.isBusy) return this.#keeper.deadlineMs
    const dueMs = this.#vote === undefined && this.#recheck === undefined ? this.#nextPollMs : Number.NEGATIVE_INFINITY
    return Math.max(dueMs, this.#keeper.allowedMs)
  }

  tick(nowMs: number): void {
    const keeper = this.#keeper
    keeper.tick(nowMs)
    // A lease that was requested after the doubt arose shows that the authority has not helped to remove this shard.
    if (keeper.doubt !== undefined && this.#host.leaseEndMs() > keeper.doubt.sinceMs + this.#options.times.leaseMs)
      keeper.doubt = undefined
    if (keeper.isBusy || this.#isStopped || nowMs < keeper.allowedMs) return
    const vote = this.#vote
    this.#vote = undefined
    this.#recheck = this.#recheck === 'due' ? 'running' : undefined
    if (this.#recheck !== undefined) this.#nextPollMs = nowMs
    if (vote === undefined && nowMs < this.#nextPollMs) return
    // A random share keeps two shards from writing at the same moment again and again.
    if (vote === undefined) this.#nextPollMs = nowMs + EVERY_MS - ((this.#options.random() >>> 0) % (EVERY_MS / 10))
    keeper.update(vote ?? this.#poll(), nowMs, (atMs) => this.#host.wake(atMs))
  }

  /** Call this with each new membership, so that the authority learns of it soon. */
  installed(nowMs: number): void {
    this.#vote = undefined
    this.#nextPollMs = Math.min(this.#nextPollMs, nowMs)
  }

  /** Call this when the process has stood still. A single shard may have been replaced meanwhile. */
  stoodStill(forMs: number): void {
    if (forMs > SILENT_MS && this.#host.membership()?.voters.length === 1) this.#recheck = 'due'
  }

  /** While this is true, a single shard must grant itself no lease. It ends with the authority's answer, or its failure. */
  get isRechecking(): boolean {
    return this.#recheck !== undefined
  }

  /** Call this when it is clear that a cluster runs. */
  postpone(nowMs: number): void {
    this.#notBeforeMs = nowMs + PUT_OFF_MS
  }

  /** Answers that arrive after this have no effect. */
  stop(): void {
    this.#isStopped = true
  }

  /** Whether this shard can tell that it is not cut off itself, although it may have no lease. */
  isWitness(nowMs: number): boolean {
    return this.#hasTies() && this.#keeper.answers(nowMs)
  }

  mayVote(nowMs: number): boolean {
    return this.#hasTies() && this.#whyNoVote(nowMs) === undefined
  }

  ask(request: VoteRequest, backs: readonly ShardId[], nowMs: number): void {
    const key = `${request.kind} ${request.view.number} ${request.ballot.round}`
    if (this.#asked.key === key && (this.#keeper.isBusy || nowMs - this.#asked.atMs < EVERY_MS / 2)) return
    this.#asked = { key, atMs: nowMs }
    let answer: BallotMessage | undefined
    const tell = (atMs: number): void => {
      if (answer !== undefined && !this.#isStopped && this.mayVote(atMs)) this.#host.voted(answer, atMs)
    }
    const change: Update['change'] = (before, atMs) => {
      const current = this.#asMember(before, atMs)
      const vote = current === undefined ? {} : voteOf(current, request, backs)
      answer = vote.answer
      if (vote.next === undefined) tell(atMs)
      return vote.next && { next: vote.next, waits: false }
    }
    this.#vote = { change, written: (_record, atMs) => tell(atMs) }
    this.#host.wake(nowMs)
  }

  status(nowMs: number): AuthorityStatus {
    return { ...this.#keeper.status(nowMs), problem: this.#whyNoVote(nowMs) }
  }

  /** What this shard waits for while it is in no cluster, in words. */
  waitsFor(nowMs: number): string {
    const { name, problem } = this.#keeper.status(nowMs)
    return problem === undefined ? this.#waitsFor : `its authority ${name} cannot be used: ${problem}`
  }

  /** With an odd number of voters, one more vote would let two majorities exist that share no voter. */
  #hasTies(): boolean {
    const voters = this.#host.membership()?.voters ?? []
    return voters.length % 2 === 0 && voters.includes(this.#options.shardId)
  }

  #whyNoVote(nowMs: number): string | undefined {
    const { doubt } = this.#keeper
    const view = this.#host.membership()
    const { problem } = this.#keeper.status(nowMs)
    if (problem !== undefined || view === undefined) return problem
    if (doubt?.kind === 'restored') return 'it has lost data, and this shard has had no lease since'
    if (doubt !== undefined && nowMs - doubt.sinceMs < AFTER_OUTAGE_MS) return 'it has only just begun to answer'
    const others = view.voters.filter((shardId) => shardId !== this.#options.shardId && !this.#writers.has(shardId))
    const names = others.map((shardId) => memberOf(view, shardId)?.name).join(', ')
    return others.length === 0 ? undefined : `it has no word from ${names}. Give all shards the same authority`
  }

  #poll(): Update {
    return {
      change: (before, nowMs) => {
        if (this.#isStopped) return undefined
        if (this.#host.membership() === undefined) return this.#asNewcomer(before, nowMs)
        const next = this.#asMember(before, nowMs)
        return next && { next, waits: false }
      },
      written: ({ view, voters, writers }, nowMs) => {
        const first = this.#first
        if (first === undefined || this.#isStopped || this.#host.membership() !== undefined) return
        if (!this.#isFirstShard(view, voters)) return
        this.#beginMs ??= !this.#isLossless && writers.some(({ waits }) => waits) ? nowMs + ANNOUNCE_MS : nowMs
        if (nowMs < this.#beginMs) this.#nextPollMs = this.#beginMs
        // The write that has counted may be an earlier one, with another generation.
        else this.#host.bootstrapped({ ...first, generation: view.generation }, nowMs)
      },
    }
  }

  /** Returns the record with this shard's membership. Undefined if this shard is no voter, or was removed. */
  #asMember(before: AuthorityRecord, nowMs: number): AuthorityRecord | undefined {
    const view = this.#host.membership()
    if (view === undefined || this.#isStopped) return undefined
    const { shardId } = this.#options
    const known = view.voters.filter((voter) => this.#writers.has(voter))
    this.#writers = new Set([...known, ...before.writers.map((writer) => writer.life)])
    // In a cluster with fewer than seven voters, all members are voters.
    const isLeftOut = before.voters.length < MAX_VOTERS && before.voters.every((voter) => voter.life !== shardId)
    if (before.view.generation > view.generation) {
      const reason = `the authority says that the cluster was started anew as generation ${before.view.generation}`
      this.#host.removed(`${reason}. This shard joins it with a new id`, false, nowMs)
    } else if (compareMemberships(before.view, view) > 0 && isLeftOut) {
      const reason = `the authority says that this shard is not in membership ${before.view.number}`
      this.#host.removed(`${reason}. It joins again with a new id`, true, nowMs)
    } else if (view.voters.includes(shardId)) return withMembership(before, view)
    return undefined
  }

  #isFirstShard(view: AuthorityRecord['view'], [voter]: AuthorityRecord['voters']): boolean {
    return this.#first !== undefined && view.number === 1 && voter?.life === this.#options.shardId
  }

  #asNewcomer(before: AuthorityRecord, nowMs: number): ReturnType<Update['change']> {
    const { cluster, shardId, wallMs, self } = this.#options
    this.#writers = new Set(before.writers.map((writer) => writer.life))
    // This shard has written its new cluster already. It begins after the next write that succeeds.
    if (this.#isFirstShard(before.view, before.voters)) return { next: before, waits: false }
    const addresses = before.voters.map(({ address }) => address).filter((address) => address !== self.address)
    if (addresses.join() !== this.#addresses) this.#host.found(addresses, nowMs)
    this.#addresses = addresses.join()
    const isRunning = this.#bootstrapGate.see(before, nowMs)
    const contactMs = this.#keeper.answers(nowMs) ? this.#keeper.contactMs : nowMs
    if (compareMemberships(before.view, this.#newest ?? { generation: 0, number: 0 }) > 0)
      this.#newest = { ...before.view, voterNames: before.voters.map(({ name }) => name) }
    const next = withSavedMembership(before, this.#newest)
    const isUnused = this.#isLossless && before.voters.length === 0 && next.remembered === undefined
    const whyNot = isUnused ? undefined : this.#bootstrapGate.whyNot(next, contactMs, nowMs)
    this.#waitsFor = whyNot ?? 'it has heard of a running cluster, and tries to join that'
    if (whyNot !== undefined || nowMs < this.#notBeforeMs)
      return isRunning && this.#writers.has(shardId) ? undefined : { next, waits: true }
    const below = Math.max(before.view.generation, next.remembered?.generation ?? 0, this.#first?.generation ?? 0)
    this.#beginMs = undefined
    this.#first = firstMembership(cluster, [this.#host.self()], below, wallMs())
    return { next: withMembership(before, this.#first), waits: false }
  }
}
