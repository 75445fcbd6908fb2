/**
 * What a shard does until it is a member: it keeps asking to join a cluster, and starts a new one if its options and
 * its saved membership allow that.
 */

import { blockingOf, idOf, type Membership } from '../../core/membership.ts'
import type { ShardId } from '../../core/shard-id.ts'
import type { KnownShard, MembershipConfig, MembershipEvents } from '../membership/api.ts'
import { type BootstrapHost, BootstrapProtocol, firstMembership } from '../membership/bootstrap.ts'
import { whyNoMembership } from '../membership/lease-wait-logger.ts'
import type { BootstrapMessage, MembershipMessage } from '../membership/messages.ts'
import { startedAnew } from '../membership/saved-membership.ts'

export interface JoinProtocolHost extends Pick<BootstrapHost, 'self' | 'bootstrapped'> {
  send(to: ShardId, message: MembershipMessage): void
  /** Another cluster runs, so this shard must not start a cluster now. */
  postponed(nowMs: number): void
}

const FIRST_RETRY_MS = 250
const LONGEST_RETRY_MS = 2_000
const BOOTSTRAP_EVERY_MS = 50
/**
 * How long a shard listens before it starts a cluster alone. If it was a voter of a running cluster before a restart,
 * the other members still send it lease requests, one every 100 ms. Then it should join them.
 */
const LISTEN_MS = 350
/** The last shard of a cluster starts it again alone. Others that may start it together get this much time first. */
const LAST_ONE_MS = 2_000
/** How long a shard waits before it starts a new cluster, after it noticed that another cluster runs. */
const POSTPONE_MS = 5_000
/** A shard that started a cluster alone, and is still its only member, looks for another cluster this often. */
const FORMER_CLUSTER_PROBE_MS = 1_000

export class JoinProtocol {
  readonly #options: MembershipConfig
  readonly #host: JoinProtocolHost
  readonly #events: Pick<MembershipEvents, 'note' | 'remember'>
  /** The other shards that gossip has found. */
  #known: readonly KnownShard[] = []
  /** The voters of a cluster that this shard can join. */
  #voters: readonly ShardId[] = []
  /** Counts requests to join. It starts at random, so that not all new shards ask the same one first. */
  #turn: number
  #retryMs = FIRST_RETRY_MS
  #nextJoinMs = Number.NEGATIVE_INFINITY
  #bootstrap: BootstrapProtocol | undefined
  /** The shards that may start a cluster together, by name. */
  #bootstrapNames: readonly string[] = []
  /** When this shard starts a cluster alone; Infinity if it does not. */
  #bootstrapAloneMs = Number.POSITIVE_INFINITY
  #nextProbeMs = Number.NEGATIVE_INFINITY
  #hasBootstrappedAlone = false

  constructor(options: MembershipConfig, host: JoinProtocolHost, events: Pick<MembershipEvents, 'note' | 'remember'>) {
    this.#options = options
    this.#host = host
    this.#events = events
    this.#turn = (options.random() >>> 0) % 1_024
  }

  get phase(): 'founding' | 'joining' {
    return this.#options.bootstrap.kind === 'join' ? 'joining' : 'founding'
  }

  /** What this shard waits for, in words. */
  get waitsFor(): string {
    const { memory } = this.#options
    const present = new Set([this.#host.self().name, ...this.#known.map(({ name }) => name)])
    return whyNoMembership({ list: this.#bootstrapNames, memory, present })
  }

  setKnownShards(shards: readonly KnownShard[]): void {
    if (shards.length > this.#known.length) this.#joinSoon()
    this.#known = shards.filter((shard) => shard.life !== this.#options.shardId)
  }

  /** Call this once, before anything else. */
  start(nowMs: number): void {
    // Only the authority lets a shard start a cluster.
    if (this.#options.authority !== undefined) return
    const { bootstrap, memory } = this.#options
    const { name } = this.#host.self()
    const remembered = [...(memory?.voterNames ?? []), ...(memory?.nextVoterNames ?? [])]
    let names: readonly string[] = bootstrap.kind === 'list' ? bootstrap.names : []
    // If this shard was the only member of its last cluster, no other shard can run that cluster.
    const wasLast = remembered.length > 0 && remembered.every((one) => one === name)
    if (bootstrap.kind !== 'alone') {
      if (wasLast) this.#bootstrapAloneMs = nowMs + LAST_ONE_MS
    } else if (remembered.length === 0 || wasLast) {
      this.#bootstrapAloneMs = nowMs + LISTEN_MS
      return
    } else {
      names = [...new Set(remembered)]
      this.#events.note(
        'founding',
        `this shard may start a cluster alone, but it was in membership ${memory?.number} with other voters (${names.join(', ')}), which may still run. It joins them, or starts a new cluster with a majority of them. To start alone anyway, use another cluster id, or delete the saved membership.`,
      )
    }
    this.#bootstrapNames = names
    this.#bootstrap = new BootstrapProtocol(this.#options, names, {
      send: (to, message) => this.#host.send(to, message),
      self: () => this.#host.self(),
      others: () => this.#otherNames(),
      remember: (written) => this.#events.remember(written),
      bootstrapped: (membership, at) => this.#host.bootstrapped(membership, at),
    })
  }

  /** Returns the time at which to call this again. */
  tick(nowMs: number): number {
    if (nowMs >= this.#bootstrapAloneMs && this.#bootstrap?.hasVoted !== true) {
      this.#bootstrapAlone(nowMs)
      return nowMs
    }
    this.#bootstrap?.tick(nowMs)
    if (nowMs >= this.#nextJoinMs) this.#askToJoin(nowMs)
    return Math.max(nowMs + 1, Math.min(this.#nextJoinMs, nowMs + BOOTSTRAP_EVERY_MS))
  }

  receive(from: ShardId, message: BootstrapMessage, nowMs: number): void {
    this.#bootstrap?.receive(from, message, nowMs)
  }

  /** Another shard has sent its cluster's voters. `live`: it has a lease, so this shard must start no other cluster. */
  votersLearned(voters: readonly ShardId[], live: boolean, nowMs: number): void {
    if (live) this.postponeBootstrap(nowMs)
    if (voters.join() !== this.#voters.join()) this.#joinSoon()
    this.#voters = voters
  }

  /** Call this when it is clear that another cluster runs. This shard then waits before it starts a new one. */
  postponeBootstrap(nowMs: number): void {
    this.#bootstrap?.postpone(nowMs)
    this.#host.postponed(nowMs)
    if (this.#bootstrapAloneMs !== Number.POSITIVE_INFINITY)
      this.#bootstrapAloneMs = Math.max(this.#bootstrapAloneMs, nowMs + POSTPONE_MS)
  }

  /** Asks two random shards for a newer membership. False: too many voters have restarted to give a lease again. */
  searchNewer(membership: Membership): boolean {
    const shardIds = [...membership.members, ...this.#known].map((shard) => shard.life)
    for (let i = 0; i < 2; i++) {
      const to = shardIds[(this.#options.random() >>> 0) % shardIds.length]
      if (to !== undefined) this.#host.send(to, { kind: 'fetch', view: idOf(membership) })
    }
    return (
      membership.voters.filter((voter) => startedAnew(membership, voter, this.#known)).length <
      blockingOf(membership.voters.length)
    )
  }

  /** Looks for the cluster to which this shard may have belonged before it lost its data, and started one alone. */
  probeForFormerCluster(membership: Membership, nowMs: number): void {
    if (!this.#isLone(membership) || nowMs < this.#nextProbeMs) return
    this.#nextProbeMs = nowMs + FORMER_CLUSTER_PROBE_MS
    const to = this.#known[(this.#options.random() >>> 0) % Math.max(1, this.#known.length)]
    const { shardId } = this.#options
    if (to !== undefined) this.#host.send(to.life, { kind: 'found-prepare', ballot: { round: 0, life: shardId } })
  }

  /**
   * Whether this shard, the only member of its cluster, should join a larger cluster instead. If so, it saves the names
   * of the larger cluster's voters, so that it finds them when it joins.
   */
  yieldsTo(
    membership: Membership,
    { view: other, voters, live }: Extract<MembershipMessage, { kind: 'voters' }>,
  ): boolean {
    if (!this.#isLone(membership) || !live || voters.length < 2 || other.generation === membership.generation)
      return false
    const voterNames = this.#known.filter((shard) => voters.includes(shard.life)).map(({ name }) => name)
    if (voterNames.length === 0) return false
    this.#events.remember({ generation: other.generation, number: other.number, voterNames })
    return true
  }

  #askToJoin(nowMs: number): void {
    // Every second request goes to any known shard, because the list of voters may be out of date.
    const hasVoters = this.#voters.length > 0
    const all = new Set([...this.#voters, ...this.#known.map((shard) => shard.life)])
    const asked = hasVoters && this.#turn % 2 === 0 ? this.#voters : [...all]
    const to = asked[(hasVoters ? this.#turn >> 1 : this.#turn) % Math.max(1, asked.length)]
    this.#turn++
    this.#nextJoinMs = nowMs + this.#retryMs
    this.#retryMs = Math.min(LONGEST_RETRY_MS, this.#retryMs * 1.3)
    if (to !== undefined) this.#host.send(to, { kind: 'join', member: this.#host.self(), forwarded: false })
  }

  #joinSoon(): void {
    this.#retryMs = FIRST_RETRY_MS
    this.#nextJoinMs = Number.NEGATIVE_INFINITY
  }

  #isLone(membership: Membership): boolean {
    const mayBeAlone = this.#options.bootstrap.kind === 'alone' || this.#hasBootstrappedAlone
    return mayBeAlone && this.#options.authority === undefined && membership.members.length === 1
  }

  #bootstrapAlone(nowMs: number): void {
    this.#bootstrapAloneMs = Number.POSITIVE_INFINITY
    this.#hasBootstrappedAlone = true
    const below = this.#options.memory?.generation ?? -1
    const { cluster } = this.#options
    this.#host.bootstrapped(firstMembership(cluster, [this.#host.self()], below, this.#options.wallMs()), nowMs)
  }

  /** The other shards, one for each name. If several have the same name, the last one counts. */
  #otherNames(): KnownShard[] {
    const byName = new Map<string, KnownShard>()
    const { name } = this.#host.self()
    for (const shard of this.#known) if (shard.name !== name) byName.set(shard.name, shard)
    return [...byName.values()]
  }
}
