/**
 * The membership protocol of one shard: which shards are members, whether this shard has a lease, and from when on it
 * may take over rooms of removed members. Decision 017 in docs/decisions explains why this is safe.
 */

import {
  compareMemberships,
  describeMembership,
  idOf,
  type Member,
  type Membership,
  memberOf,
  survivableLosses,
} from '../../core/membership.ts'
import type { MembershipId } from '../../core/membership-id.ts'
import type { Protocol, ProtocolHost } from '../../core/protocol-interface.ts'
import type { ShardId } from '../../core/shard-id.ts'
import type {
  KnownShard,
  MembershipConfig,
  MembershipEvents,
  MembershipOptions,
  MembershipStatus,
  SelfDescription,
} from '../membership/api.ts'
import { LeaseWaitLogger, whyNoLease } from '../membership/lease-wait-logger.ts'
import type {
  BallotMessage,
  BootstrapMessage,
  ChangeMessage,
  HistoryMessage,
  LeaseRequest,
  MembershipMessage,
} from '../membership/messages.ts'
import type { MemberChange, MembershipChange, NewMember } from '../membership/next-membership.ts'
import { AUTHORITY } from '../membership/paxos-ballot.ts'
import { toSavedMembership } from '../membership/saved-membership.ts'
import { SlowShardTracker } from '../membership/slow-shard-tracker.ts'
import type { AuthorityLink } from '../membership/tie-breaker-api.ts'
import { describeZones, ZoneRedundancyMonitor, zonesOf } from '../membership/zone-redundancy.ts'
import { TieBreakerClient } from '../tie-breaker/tie-breaker-client.ts'
import { JoinProtocol } from './join-protocol.ts'
import { LeaseHolder } from './lease-holder.ts'
import { LeaseRenewalSchedule } from './lease-renewal-schedule.ts'
import { MembershipHistory } from './membership-history.ts'
import { BUSY_EVERY_MS, Voter, type VoterHost } from './voter.ts'

/** After this long without a lease, this shard asks not only voters for a newer membership, but random shards. */
const SEARCH_AFTER_MS = 1_000
const PROPOSE_AGAIN_MS = 400

export class MembershipProtocol implements Protocol<MembershipMessage> {
  readonly #options: MembershipConfig
  readonly #host: ProtocolHost<MembershipMessage>
  readonly #events: MembershipEvents
  readonly #history: MembershipHistory
  readonly #lease: LeaseHolder
  readonly #renewal: LeaseRenewalSchedule
  readonly #slowShards: SlowShardTracker
  readonly #voter: Voter
  readonly #joinProtocol: JoinProtocol
  readonly #leaseWaitLogger: LeaseWaitLogger
  readonly #zoneRedundancyMonitor: ZoneRedundancyMonitor
  readonly #authority: TieBreakerClient | undefined
  #self: SelfDescription
  #members = new Set<ShardId>()
  #removed = false
  #leaving = false
  #takeoverFromMs = Number.NEGATIVE_INFINITY
  #started = false
  #lastTickMs = 0
  #awakeMs = 0
  #leaselessMs = 0
  #nextProposalMs = Number.NEGATIVE_INFINITY
  #nextFetchMs = Number.NEGATIVE_INFINITY
  /** When something other than a round of lease requests is due. */
  #nextMs = Number.NEGATIVE_INFINITY

  constructor(given: MembershipOptions, host: ProtocolHost<MembershipMessage>, events: MembershipEvents) {
    const options = { ...given, shardId: given.life, bootstrap: given.founding }
    this.#options = options
    this.#host = host
    this.#events = events
    this.#self = options.self
    this.#lease = new LeaseHolder(options.rules, options.times)
    this.#renewal = new LeaseRenewalSchedule(options.askEveryMs)
    this.#authority = options.authority && this.#agentFor(options.authority)
    this.#slowShards = new SlowShardTracker(options.shardId)
    const voterHost: VoterHost = {
      tieBreaker: this.#authority,
      voteWaits: (nowMs) => this.#renewal.restart(nowMs),
      send: (to, message) => host.send(to, message, 'datagram'),
      voting: (membership, change) => events.remember(toSavedMembership(membership, change)),
      decided: (change, takeoverWaitMs, nowMs) => this.#onDecided(change, takeoverWaitMs, nowMs),
    }
    this.#voter = new Voter(options, voterHost, this.#slowShards)
    const bootstrapped = (membership: Membership, nowMs: number) => {
      for (const member of membership.members)
        if (member.life !== options.shardId)
          this.#host.send(member.life, { kind: 'whole', view: membership, removed: [] }, 'stream')
      if (memberOf(membership, options.shardId) !== undefined) this.#installFull(membership, [], nowMs)
    }
    const send = (to: ShardId, message: MembershipMessage) => this.#host.send(to, message, 'stream')
    this.#history = new MembershipHistory(send)
    this.#leaseWaitLogger = new LeaseWaitLogger(
      (event, message) => events.note(event, message),
      this.#authority !== undefined,
    )
    this.#zoneRedundancyMonitor = new ZoneRedundancyMonitor((event, message) => events.note(event, message))
    const postponed = (nowMs: number) => this.#authority?.postpone(nowMs)
    this.#joinProtocol = new JoinProtocol(
      options,
      { send, self: () => this.#newMember(), bootstrapped, postponed },
      events,
    )
  }

  #agentFor(link: AuthorityLink): TieBreakerClient {
    return new TieBreakerClient(this.#options, link, {
      membership: () => this.view,
      leaseEndMs: () => this.leaseEndMs,
      self: () => this.#newMember(),
      voted: (answer, nowMs) => {
        if (this.view !== undefined && compareMemberships(answer.view, this.view) === 0)
          this.#voter.receive(AUTHORITY, answer, nowMs)
      },
      found: (addresses, nowMs) => this.#events.found?.(addresses, nowMs),
      bootstrapped: (membership, nowMs) => this.#installFull(membership, [], nowMs),
      removed: (reason, isReplaced, nowMs) => this.#markRemoved(reason, nowMs, isReplaced),
      wake: (nowMs) => {
        if (!this.#removed) this.#nextMs = Math.min(this.#nextMs, nowMs)
      },
      note: (event, message) => this.#events.note(event, message),
    })
  }

  get view(): Membership | undefined {
    return this.#history.membership
  }

  /**
   * When this shard's lease ends, on the local clock; -Infinity if it has none. The shard may run its rooms only before
   * this time. Check it in each tick, before sending output, and after every pause of the process.
   */
  get leaseEndMs(): number {
    return this.#removed ? Number.NEGATIVE_INFINITY : this.#lease.endMs
  }

  /** Until this time, removed members may still have a lease, so this shard must not take over their rooms. */
  get takeoverFromMs(): number {
    return this.#takeoverFromMs
  }

  get nextMs(): number {
    return this.#removed || this.view === undefined ? this.#nextMs : Math.min(this.#nextMs, this.#renewal.nextMs)
  }

  /** True if all voters have granted each request for a lease at once, for some seconds. */
  get isCalm(): boolean {
    return this.#renewal.wasCalm
  }

  /** How much longer than usual to wait for a member, because it or this shard is slow. Only voters know about others. */
  slackMs(shardId: ShardId): number {
    return this.#slowShards.slackMs(shardId)
  }

  /** Tells this shard which others gossip has found. Until it is a member, it asks them to let it join. */
  knowShards(shards: readonly KnownShard[], nowMs: number): void {
    this.#joinProtocol.setKnownShards(shards)
    if (this.view === undefined && !this.#removed) this.#nextMs = Math.min(this.#nextMs, nowMs)
  }

  /** Reports that a connection from this shard to the member was refused or reset. */
  connectionRefused(shardId: ShardId, nowMs: number): void {
    this.#voter.failureDetector.addEvidence(shardId, 'refused')
    this.#renewal.hurry(nowMs)
    this.#nextMs = Math.min(this.#nextMs, nowMs)
  }

  /** Reports that a supervisor on the member's host saw its process end. */
  endProven(shardId: ShardId, nowMs: number): void {
    if (shardId === this.#options.shardId) return
    this.#voter.failureDetector.addEvidence(shardId, 'proof')
    this.#sendToVoters({ kind: 'ended', life: shardId })
    this.#nextMs = Math.min(this.#nextMs, nowMs)
  }

  /**
   * Opens a connection to a member that gossip suspects to be dead. If the member's process has ended, the connection
   * is refused. That counts as evidence; the suspicion alone does not.
   */
  look(shardId: ShardId): void {
    if (this.#members.has(shardId) && shardId !== this.#options.shardId)
      this.#host.send(shardId, { kind: 'look' }, 'stream')
  }

  /** Asks the voters to change this shard's weight, zone or draining state in the membership. */
  describe(change: Partial<Pick<Member, 'weight' | 'draining' | 'zone'>>, nowMs: number): void {
    this.#self = { ...this.#self, ...change }
    this.#nextProposalMs = nowMs
    this.#renewal.hurry(nowMs)
  }

  /**
   * Gives up the lease permanently, and asks the voters to remove this shard. The `removed` event follows once they
   * have done so. It may never come if no majority of the voters can be reached.
   */
  leave(nowMs: number): void {
    if (this.#removed || this.#leaving) return
    this.#leaving = true
    this.#lease.release()
    if (this.view === undefined) return this.#markRemoved('the shard left before it had joined a cluster', nowMs)
    this.#nextProposalMs = nowMs
    this.#renewal.hurry(nowMs)
  }

  /**
   * Handles a message that was addressed to this shard's old id, from before a restart. If the sender has a lease, its
   * cluster runs, and this shard must not start a new one.
   */
  missent(message: MembershipMessage, nowMs: number): void {
    if (message.kind === 'ask' && message.leaselessMs === 0) this.otherClusterRuns(nowMs)
  }

  /** Keeps a shard that is in no cluster from starting one, for a few seconds. */
  otherClusterRuns(nowMs: number): void {
    if (this.view === undefined) this.#joinProtocol.postponeBootstrap(nowMs)
  }

  status(nowMs: number): MembershipStatus {
    const { membership } = this.#history
    const members = (membership?.members ?? []).map((member) =>
      this.#voter.active ? this.#voter.failureDetector.report(member, nowMs) : { member },
    )
    const phase = this.#removed ? 'removed' : membership !== undefined ? 'member' : this.#joinProtocol.phase
    const authority = this.#authority?.status(nowMs)
    const hasVote = authority !== undefined && authority.problem === undefined
    const survives = membership ? survivableLosses(membership.voters.length, hasVote) : 0
    const waitsFor = this.#hasLease(nowMs) || this.#removed || this.#leaving ? undefined : this.#waitsFor(nowMs)
    return {
      phase,
      view: membership,
      leaseLeftMs: this.leaseEndMs - nowMs,
      members,
      survives,
      zones: membership ? zonesOf(membership, hasVote) : [],
      waitsFor,
      ...(authority && { authority }),
    }
  }

  #hasLease(nowMs: number): boolean {
    return this.#options.rules.mayAct(nowMs, this.leaseEndMs)
  }

  #waitsFor(nowMs: number): string {
    const { membership } = this.#history
    if (membership === undefined) return this.#authority?.waitsFor(nowMs) ?? this.#joinProtocol.waitsFor
    return whyNoLease(membership, this.#lease.silentVoters(nowMs))
  }

  tick(nowMs: number): void {
    if (!this.#removed) this.#tick(nowMs)
    if (this.#removed || this.#authority === undefined) return
    this.#authority.tick(nowMs)
    this.#nextMs = Math.min(this.#nextMs, this.#authority.nextMs)
  }

  #tick(nowMs: number): void {
    if (!this.#started) {
      this.#started = true
      this.#lastTickMs = nowMs
      this.#joinProtocol.start(nowMs)
    }
    // If this process was paused, it could not hear the other members. So a long pause must not count as their silence.
    this.#awakeMs += Math.max(0, Math.min(nowMs - this.#lastTickMs, this.#renewal.longestGapMs))
    this.#authority?.stoodStill(nowMs - this.#lastTickMs)
    this.#lastTickMs = nowMs
    this.#leaseWaitLogger.tick(!this.#hasLease(nowMs) && !this.#leaving, () => this.#waitsFor(nowMs), nowMs)
    if (this.view === undefined) {
      const nextMs = this.#joinProtocol.tick(nowMs)
      this.#nextMs = this.view === undefined ? nextMs : nowMs
      return
    }
    this.#zoneRedundancyMonitor.tick(nowMs)
    if (nowMs >= this.#renewal.nextMs) this.#runLeaseRound(this.view, nowMs)
    if (!this.#removed) this.#voter.tick(nowMs)
    this.#nextMs = this.#removed ? Number.POSITIVE_INFINITY : this.#voter.nextMs(nowMs)
  }

  receive(from: ShardId, message: MembershipMessage, nowMs: number): void {
    if (this.#removed || from === this.#options.shardId) return
    switch (message.kind) {
      case 'ask':
        return this.#onLeaseRequest(from, message, nowMs)
      case 'answer':
        this.#lease.onResponse(from, message, nowMs)
        // The lease of a very slow shard ends before each of its rounds, but its rooms do run in between.
        if (this.#hasLease(nowMs)) this.#leaselessMs = 0
        if (this.#lease.isGrantedByAll) this.#renewal.granted()
        return this.#sendCatchUp(from, message.view, nowMs)
      case 'prepare':
      case 'promise':
      case 'overtaken':
      case 'accept':
      case 'accepted':
        return this.#onBallotMessage(from, message, nowMs)
      case 'chain':
      case 'whole':
      case 'fetch':
        return this.#onHistoryMessage(from, message, nowMs)
      case 'found-prepare':
      case 'found-promise':
      case 'found-overtaken':
      case 'found-accept':
      case 'found-accepted':
        return this.#receiveBootstrap(from, message, nowMs)
      default:
        this.#renewal.hurry(nowMs)
        return this.#onChangeMessage(from, message, nowMs)
    }
  }

  /** Asks for leases, checks for silent members, and repeats this shard's own requests. */
  #runLeaseRound(membership: Membership, nowMs: number): void {
    const hasLease = this.#hasLease(nowMs)
    this.#slowShards.roundBegan(this.#renewal.nextMs, nowMs)
    this.#leaselessMs = hasLease ? 0 : this.#leaselessMs + this.#awakeMs
    const { active, failureDetector } = this.#voter
    if (active) failureDetector.advance(this.#awakeMs, hasLease, this.#authority?.isWitness(nowMs))
    const silent = active ? failureDetector.dueForProbe(nowMs) : []
    for (const shardId of silent) this.#host.send(shardId, { kind: 'look' }, 'stream')
    this.#renewal.started(nowMs, !hasLease || silent.length > 0 || this.slackMs(this.#options.shardId) > 0)
    this.#awakeMs = 0
    this.#joinProtocol.probeForFormerCluster(membership, nowMs)
    this.#lease.startRound(nowMs, !this.#voter.isVoteDue(nowMs))
    for (const [index, shardId] of membership.voters.entries()) {
      const ask = this.#lease.requestFor(index, this.#leaselessMs, this.#slowShards.ownMs)
      if (shardId !== this.#options.shardId) {
        if (this.#lease.shouldAsk(index, nowMs)) this.#host.send(shardId, ask, 'datagram')
      } else if (this.#authority?.isRechecking !== true)
        this.#lease.onResponse(shardId, this.#voter.answer(shardId, ask, nowMs), nowMs)
    }
    if (this.#lease.isGrantedByAll) this.#renewal.granted()
    if (nowMs >= this.#nextProposalMs) {
      this.#nextProposalMs = nowMs + PROPOSE_AGAIN_MS
      this.#proposeChange(membership, nowMs)
    }
    if (this.#leaselessMs >= SEARCH_AFTER_MS && nowMs >= this.#nextFetchMs) {
      this.#nextFetchMs = nowMs + SEARCH_AFTER_MS / 2
      if (!this.#joinProtocol.searchNewer(membership))
        this.#markRemoved(
          'too many voters of its membership have restarted, so they can never be a majority again. The shard joins again with a new id',
          nowMs,
        )
    }
  }

  #proposeChange(membership: Membership, nowMs: number): void {
    const { shardId } = this.#options
    if (this.#leaving) {
      this.#voter.failureDetector.addEvidence(shardId, 'leaving')
      return this.#sendToVoters({ kind: 'leave' })
    }
    const { weight, draining, zone } = this.#self
    const member = memberOf(membership, shardId)
    if (member?.weight === weight && member.draining === draining && member.zone === zone) return
    const change: MemberChange = { life: shardId, weight, draining, zone }
    this.#voter.pendingChanges.change(change, nowMs)
    this.#sendToVoters({ kind: 'change', change })
  }

  #onLeaseRequest(from: ShardId, ask: LeaseRequest, nowMs: number): void {
    const { membership } = this.#history
    if (membership === undefined) return
    const member = this.#members.has(from)
    const order = compareMemberships(ask.view, membership)
    if (this.#voter.active && member) {
      this.#slowShards.reported(from, ask.lateMs)
      this.#voter.failureDetector.onLeaseRequest(from, ask, nowMs, this.#renewal.calmForMs(nowMs))
      if (membership.voters.includes(from)) this.#renewal.voterAsked(nowMs)
      this.#host.send(from, this.#voter.answer(from, ask, nowMs), 'datagram')
    }
    if (order > 0) this.#history.fetch(from, nowMs)
    else if (order < 0) this.#sendCatchUp(from, ask.view, nowMs)
    else if (!member) this.#sendCatchUp(from, undefined, nowMs)
  }

  #onBallotMessage(from: ShardId, message: BallotMessage, nowMs: number): void {
    const { membership } = this.#history
    if (membership === undefined) return
    const order = compareMemberships(message.view, membership)
    if (order > 0) return this.#history.fetch(from, nowMs)
    if (order < 0) return this.#sendCatchUp(from, message.view, nowMs)
    this.#voter.receive(from, message, nowMs)
    if (!this.#removed) this.#nextMs = Math.min(this.#nextMs, nowMs + BUSY_EVERY_MS)
  }

  #onChangeMessage(from: ShardId, message: ChangeMessage, nowMs: number): void {
    const { membership } = this.#history
    switch (message.kind) {
      case 'join':
        return this.#onJoinRequest(from, message.member, message.forwarded, nowMs)
      case 'voters':
        if (membership === undefined) return this.#joinProtocol.votersLearned(message.voters, message.live, nowMs)
        return this.#joinProtocol.yieldsTo(membership, message)
          ? this.#markRemoved(
              'the shard was alone in its cluster, and found another one with several voters. It joins that one',
              nowMs,
            )
          : undefined
      case 'refusal':
        return membership === undefined ? this.#markRemoved(message.reason, nowMs) : undefined
      case 'change':
        if (message.change.life === from && this.#members.has(from))
          this.#voter.pendingChanges.change(message.change, nowMs)
        return
      case 'leave':
        return this.#voter.failureDetector.addEvidence(from, 'leaving')
      case 'ended':
        if (!this.#members.has(from)) return
        this.#voter.failureDetector.addEvidence(message.life, 'proof')
        this.#nextMs = Math.min(this.#nextMs, nowMs)
    }
  }

  #onJoinRequest(from: ShardId, member: NewMember, forwarded: boolean, nowMs: number): void {
    const { membership } = this.#history
    if (membership === undefined || (from !== member.life && !this.#members.has(from))) return
    if (this.#members.has(member.life)) return this.#sendCatchUp(member.life, undefined, nowMs)
    if (this.#history.wasRemoved(member.life)) {
      const reason =
        'the cluster has removed this shard id, and a removed id cannot join again. The shard joins with a new one'
      return this.#host.send(member.life, { kind: 'refusal', reason }, 'stream')
    }
    if (this.#voter.active && this.#voter.pendingChanges.join(member, nowMs)) {
      const namesake = membership.members.find(({ name }) => name === member.name)
      if (namesake !== undefined) this.#voter.failureDetector.addEvidence(namesake.life, 'replaced')
      this.#nextMs = Math.min(this.#nextMs, nowMs + BUSY_EVERY_MS)
    }
    if (forwarded) return
    this.#sendToVoters({ kind: 'join', member, forwarded: true })
    this.#sendVoters(member.life, membership, nowMs)
  }

  #receiveBootstrap(from: ShardId, message: BootstrapMessage, nowMs: number): void {
    const { membership } = this.#history
    if (membership === undefined) return this.#joinProtocol.receive(from, message, nowMs)
    if (message.kind !== 'found-prepare') return
    if (this.#members.has(from)) return this.#sendCatchUp(from, undefined, nowMs)
    this.#sendVoters(from, membership, nowMs)
  }

  #sendVoters(to: ShardId, membership: Membership, nowMs: number): void {
    const live = this.#hasLease(nowMs)
    this.#host.send(to, { kind: 'voters', view: idOf(membership), voters: membership.voters, live }, 'stream')
  }

  #onHistoryMessage(from: ShardId, message: HistoryMessage, nowMs: number): void {
    const { membership } = this.#history
    if (message.kind === 'fetch') return this.#sendCatchUp(from, message.view, nowMs)
    if (message.kind === 'whole') return this.#onFullMembership(message.view, message.removed, nowMs)
    if (membership === undefined) return
    const { base, changes } = message
    // Do not trust a greater value from the sender: no lease lasts longer than this.
    const takeoverWaitMs = Math.min(message.restMs, this.#longestWaitMs)
    if (base.generation > membership.generation)
      return this.#markRemoved(
        `the cluster was started anew as generation ${base.generation}. This shard joins it with a new id`,
        nowMs,
      )
    const known = membership.number - base.number
    if (base.generation < membership.generation || known >= changes.length) return
    if (known < 0) return this.#history.fetch(from, nowMs)
    for (const change of changes.slice(known)) {
      if (!this.#removed) this.#applyChange(change, takeoverWaitMs, nowMs)
    }
  }

  #onFullMembership(newMembership: Membership, removed: readonly ShardId[], nowMs: number): void {
    const { shardId, cluster } = this.#options
    if (newMembership.cluster !== cluster) return
    const { membership } = this.#history
    const isMember = memberOf(newMembership, shardId) !== undefined
    if (membership === undefined) {
      if (isMember) this.#installFull(newMembership, removed, nowMs)
      else if (removed.includes(shardId))
        this.#markRemoved('the cluster has removed this shard id. This shard joins again with a new one', nowMs, true)
      else this.#joinProtocol.votersLearned(newMembership.voters, false, nowMs)
      return
    }
    if (newMembership.generation > membership.generation)
      return this.#markRemoved(
        `the cluster was started anew as generation ${newMembership.generation}. This shard joins it with a new id`,
        nowMs,
      )
    const order = compareMemberships(newMembership, membership)
    if (order > 0 && isMember) this.#installFull(newMembership, removed, nowMs)
    else if (order >= 0 && !isMember)
      this.#markRemoved(
        `this shard is not in membership ${newMembership.number} any more. It joins again with a new id`,
        nowMs,
        true,
      )
  }

  /**
   * Installs a complete membership: the first of the cluster, or a membership that arrived without the changes that led
   * to it. This shard does not know when the removed members last got a lease. So before it takes over their rooms, it
   * waits for the longest time that a lease can last.
   */
  #installFull(membership: Membership, removed: readonly ShardId[], nowMs: number): void {
    const before = this.view
    this.#history.start(membership, removed)
    this.#install(membership, before, this.#longestWaitMs, nowMs)
  }

  get #longestWaitMs(): number {
    return this.#options.times.leaseMs * this.#options.times.clockBound
  }

  #applyChange(change: MembershipChange, takeoverWaitMs: number, nowMs: number): void {
    const before = this.view
    const membership = this.#history.extend(change)
    if (memberOf(membership, this.#options.shardId) === undefined)
      return this.#markRemoved(
        `removed by membership ${membership.number}. This shard joins again with a new id`,
        nowMs,
        true,
      )
    this.#install(membership, before, takeoverWaitMs, nowMs)
  }

  #install(membership: Membership, before: Membership | undefined, takeoverWaitMs: number, nowMs: number): void {
    this.#members = new Set(membership.members.map((member) => member.life))
    // Members report their lateness only to voters.
    this.#slowShards.keepOnly(membership.voters.includes(this.#options.shardId) ? this.#members : new Set())
    if (takeoverWaitMs > 0) this.#takeoverFromMs = Math.max(this.#takeoverFromMs, nowMs + takeoverWaitMs)
    this.#events.remember(toSavedMembership(membership, undefined))
    this.#lease.onMembershipChange(membership)
    this.#voter.install(membership, nowMs)
    // The time before this shard joined counts neither as another's silence, nor as its own time without a lease.
    if (before === undefined) this.#awakeMs = 0
    this.#authority?.installed(nowMs)
    this.#renewal.restart(nowMs)
    const hasAuthority = this.#authority !== undefined
    const zones = zonesOf(membership, hasAuthority)
    this.#zoneRedundancyMonitor.installed(zones, nowMs)
    const aboutZones = membership.members.length > 1 ? describeZones(zones) : undefined
    this.#events.note('view', describeMembership(membership, hasAuthority) + (aboutZones ? `; ${aboutZones}` : ''))
    this.#events.viewInstalled(membership, before, nowMs)
  }

  #onDecided(change: MembershipChange, takeoverWaitMs: number, nowMs: number): void {
    const before = this.view
    if (before === undefined) return
    const message: MembershipMessage = { kind: 'chain', base: idOf(before), changes: [change], restMs: takeoverWaitMs }
    // If this shard has decided its own removal, it ends with the next step, and can send nothing after that.
    for (const member of before.members)
      if (member.life !== this.#options.shardId) this.#host.send(member.life, message, 'stream')
    this.#applyChange(change, takeoverWaitMs, nowMs)
    for (const member of change.joins) this.#sendCatchUp(member.life, undefined, nowMs)
  }

  #sendCatchUp(to: ShardId, from: MembershipId | undefined, nowMs: number): void {
    if (to !== this.#options.shardId) this.#history.sendCatchUp(to, from, this.#takeoverFromMs - nowMs, nowMs)
  }

  #markRemoved(reason: string, nowMs: number, isReplaced = false): void {
    this.#removed = true
    this.#authority?.stop()
    this.#nextMs = Number.POSITIVE_INFINITY
    this.#events.removed(reason, nowMs, isReplaced)
  }

  #newMember(): NewMember {
    const { name, address, url, zone, weight, draining } = this.#self
    return { life: this.#options.shardId, name, address, url, zone, weight, draining }
  }

  #sendToVoters(message: MembershipMessage): void {
    for (const shardId of this.view?.voters ?? [])
      if (shardId !== this.#options.shardId) this.#host.send(shardId, message, 'stream')
  }
}
