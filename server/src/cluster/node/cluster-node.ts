/**
 * The cluster node of a shard, as pure code. It connects gossip, membership, leases, rooms, standbys, migrations, the lobby,
 * cluster time and jobs.
 *
 * Before it handles anything, it checks the lease: if the process was paused, the lease may have ended without notice.
 * Once the shard has left the cluster, the node does nothing more.
 */

import type { Membership } from '../../core/membership.ts'
import { type Protocol, type ProtocolHost, SLACK_MS } from '../../core/protocol-interface.ts'
import type { ShardId } from '../../core/shard-id.ts'
import { MatchmakingService } from '../../lobby/matchmaking/matchmaking-service.ts'
import { LOBBY_LIMITS, LOBBY_RULES } from '../../lobby/state/convergence-rules.ts'
import { Lobby } from '../../lobby/state/lobby.ts'
import { ClusterClock } from '../clock-sync/cluster-clock.ts'
import { PeerLatencyMonitor } from '../clock-sync/peer-latency-monitor.ts'
import { MembershipProtocol } from '../consensus/protocol.ts'
import type { Swim } from '../gossip/swim.ts'
import type { GossipMember } from '../gossip/swim-api.ts'
import { ASK_EVERY_MS, EVIDENCE_MS } from '../membership/default-timeouts.ts'
import type { Migrations } from '../migration/migrations.ts'
import { Ownership } from '../ownership/ownership.ts'
import { SingletonJobs } from '../ownership/singleton-jobs.ts'
import { Standby } from '../standby/standby.ts'
import {
  type ClusterNodeHost,
  type ClusterNodeOptions,
  type ClusterStatus,
  LEFT,
  type PeerEnvelope,
} from './cluster-node-api.ts'
import { statusOf } from './cluster-status.ts'
import { Mover } from './mover.ts'
import { NodeNetwork, type Protocols } from './network.ts'
import { OtherProtocolShards } from './other-protocol-shards.ts'
import { listingCallbacks, makeSwim, tagsOf } from './protocol-wiring.ts'
import { RecoveringRoomListings } from './recovering-room-listings.ts'
import { ShardAddresses } from './shard-addresses.ts'
import { ShardVersions } from './shard-versions.ts'
import { NODE_RULES } from './split-brain-rules.ts'

/** The longest time that a leaving shard waits until the others have removed it from the membership. */
const LEAVE_TIMEOUT_MS = 2_500
/** How long a leaving shard tells the others by gossip that it leaves. */
const FAREWELL_MS = 1_000
const LOAD_EVERY_MS = 500
/** After gossip has brought news, it keeps its usual pace for this long, so that all shards learn it. */
const GOSSIP_SETTLE_MS = 15_000
/** If the clocks differ by more than this, an operator should look at them. */
const CLOCKS_DIFFER_MS = 5_000

/**
 * What the shard does at present. A shard that leaves the cluster waits until it is removed from the membership
 * (`leaving`). Then it tells the others by gossip that it leaves (`farewell`).
 */
type Phase = 'running' | 'leaving' | 'farewell' | 'over'

/**
 * The protocols are properties of the node. Use them within `call`. Afterwards, `nextMs` may be earlier than before: it
 * is the time at which `tick` must be called.
 */
export class ClusterNode {
  readonly life: ShardId
  /** Finds and creates rooms, and knows which ones this shard owns. */
  readonly rooms: Ownership
  readonly lobby: Lobby
  readonly jobs: SingletonJobs
  /** Requests between shards, and matchmaking. */
  readonly services: MatchmakingService
  /** Live copies of rooms on other shards. */
  readonly standby: Standby
  /** Planned migrations of rooms to other shards. */
  readonly moves: Migrations
  /** Which version of the game each shard runs. */
  readonly versions: ShardVersions
  /** Call this for everything that arrives from other shards. */
  readonly network: NodeNetwork
  readonly #options: ClusterNodeOptions
  readonly #host: ClusterNodeHost
  readonly #membership: MembershipProtocol
  readonly #mover: Mover
  readonly #recoveringRoomListings: RecoveringRoomListings
  readonly #clock: ClusterClock
  readonly #peerLatency = new PeerLatencyMonitor((event, message) => this.#host.note(event, message))
  readonly #swim: Swim
  readonly #addresses: ShardAddresses
  readonly #otherProtocolShards: OtherProtocolShards
  readonly #protocols: Protocols
  /** All protocols but gossip and membership, in the order in which `tick` calls them. */
  readonly #ticked: readonly Pick<Protocol<never>, 'tick' | 'nextMs'>[]
  #phase: Phase = 'running'
  #isDraining = false
  #phaseEndMs = Number.POSITIVE_INFINITY
  /** Whether this shard had a lease when `leaseChanged` was last called. */
  #hasLease = false
  #nowMs: number
  #loadMs: number
  #hasGossipChanged = false
  #gossipChangedMs = Number.NEGATIVE_INFINITY
  #isCalm = false

  constructor(options: ClusterNodeOptions, host: ClusterNodeHost, nowMs: number) {
    const { life: shardId, hash, random, jobRules: rules, maxPlayers = Number.POSITIVE_INFINITY } = options
    const common = { life: shardId, hash, random, ...lobbySettingsOf(options) }
    this.life = shardId
    this.#options = options
    this.#host = host
    this.#nowMs = nowMs
    this.#loadMs = nowMs
    const addresses = new ShardAddresses(options.cluster)
    this.#addresses = addresses
    this.#otherProtocolShards = new OtherProtocolShards(options, host)
    const membership = new MembershipProtocol(
      { ...options, askEveryMs: ASK_EVERY_MS, evidenceMs: EVIDENCE_MS },
      this.#protocolHost('view'),
      {
        viewInstalled: (installed, before, atMs) => this.#membershipInstalled(installed, before, atMs),
        removed: (reason, _, isReplaced) => this.#removed(reason, isReplaced),
        remember: (memory) => host.remember(memory),
        found: (found, atMs) => this.network.found(found, atMs),
        note: (event, message) => this.#otherProtocolShards.noteOfMembership(event, message),
      },
    )
    this.#membership = membership
    const clock = new ClusterClock({ shardId, wallMs: options.wallMs(), nowMs }, this.#protocolHost('clock'))
    this.#clock = clock
    const lobby = new Lobby(
      {
        ...common,
        clusterNowMs: () => clock.now(this.#nowMs),
        limits: LOBBY_LIMITS,
        rules: options.lobbyRules ?? LOBBY_RULES,
        recovers: ({ state }) => state !== 'lost',
      },
      this.#protocolHost('lobby'),
    )
    this.lobby = lobby
    this.#recoveringRoomListings = new RecoveringRoomListings(lobby, shardId)
    const mayAct = (atMs: number): boolean => this.mayAct(atMs)
    const versions = new ShardVersions(options)
    this.versions = versions
    const rooms = new Ownership(
      {
        ...common,
        ...{ mayAct, versionOf: versions.of, returnMs: options.returnMs },
        ...(options.roomRules && { rules: options.roomRules }),
        onOver: (id, epoch) => this.standby.over(id, epoch),
      },
      listingCallbacks(host, lobby, shardId, this.#recoveringRoomListings, () => this.#nowMs),
      this.#protocolHost('rooms'),
    )
    this.rooms = rooms
    const standby = new Standby(
      {
        life: shardId,
        holders: options.holders ?? 1,
        candidates: (room) => rooms.eachCandidate(room),
        slackMs: (other) => membership.slackMs(other),
      },
      host,
      this.#protocolHost('standby'),
      options.standbyRules,
    )
    this.standby = standby
    this.#mover = new Mover(options, this, host, this.#protocolHost('moves'))
    this.moves = this.#mover.migrations
    const jobs = new SingletonJobs({ shardId, mayAct, leaseEndMs: () => this.leaseEndMs, ...(rules && { rules }) })
    this.jobs = jobs
    this.services = new MatchmakingService(
      {
        ...{ shardId, random, maxPlayers, lobby, versionOf: versions.of },
        isSingleton: (atMs) => jobs.mayRun(atMs),
        create: (request, atMs, done) => rooms.create(request, atMs, done),
      },
      this.#protocolHost('calls'),
    )
    this.#swim = makeSwim(options, host, {
      memberChanged: (member, before) => this.#memberChanged(member, before),
      errorFor: (tags) => this.#otherProtocolShards.errorFor(tags),
    })
    this.#protocols = {
      ...{ view: membership, rooms, lobby, clock, standby },
      ...{ calls: this.services, moves: this.#mover },
    }
    this.#ticked = [rooms, standby, this.#mover, lobby, clock, jobs, this.services]
    this.network = new NodeNetwork(
      options,
      {
        gossip: this.#swim,
        protocols: this.#protocols,
        addresses,
        note: (event, message) => host.note(event, message),
        call: (atMs, task) => this.call(atMs, task),
        isPresent: () => this.#isPresent(),
      },
      nowMs,
    )
  }

  get view(): Membership | undefined {
    return this.#membership.view
  }

  get leaseEndMs(): number {
    return this.#phase === 'running' || this.#phase === 'leaving'
      ? this.#membership.leaseEndMs
      : Number.NEGATIVE_INFINITY
  }

  get nextMs(): number {
    if (this.#phase === 'over') return Number.POSITIVE_INFINITY
    if (this.#phase === 'farewell') return Math.min(this.#phaseEndMs, this.#swim.nextMs)
    const leaseEndMs = this.#hasLease ? this.leaseEndMs : Number.POSITIVE_INFINITY
    const loadMs = this.#loadMs + (this.#isDraining ? 0 : SLACK_MS)
    let nextMs = Math.min(this.#phaseEndMs, loadMs, leaseEndMs, this.#swim.nextMs, this.#membership.nextMs)
    for (const protocol of this.#ticked) nextMs = Math.min(nextMs, protocol.nextMs)
    return nextMs
  }

  /** Whether rooms may run at this moment. They may while this shard has a valid lease. */
  mayAct(nowMs: number): boolean {
    const { mayAct } = this.#options.nodeRules ?? NODE_RULES
    return mayAct(this.#hasLease, this.#options.rules.mayAct(nowMs, this.leaseEndMs))
  }

  /** The time that all shards of the cluster share, in ms since 1970. It can differ from this machine's clock. */
  clusterMs(nowMs: number): number {
    return this.#clock.now(nowMs)
  }

  /**
   * Runs a task that uses the protocols. Checks the lease before and after it: if the process was paused, the lease may
   * have ended without notice. If this shard has left the cluster, returns undefined and does not run the task.
   */
  call<Result>(nowMs: number, task: () => Result): Result | undefined {
    this.#nowMs = nowMs
    if (this.#phase === 'over') return undefined
    this.#checkLease(nowMs)
    const result = task()
    if (!this.#isPresent()) return result
    if (this.#hasGossipChanged) {
      this.#hasGossipChanged = false
      this.#gossipChangedMs = nowMs
      const members = this.#otherProtocolShards.gossipChanged(this.#swim.members.values())
      this.versions.gossipChanged(members)
      this.#membership.knowShards(this.#addresses.gossipChanged(members), nowMs)
    }
    this.#checkLease(nowMs)
    if (this.#otherProtocolShards.obstacle !== undefined) this.#membership.otherClusterRuns(nowMs)
    this.#checkCalm(nowMs)
    return result
  }

  /** In a calm cluster, the rounds of leases show that all members are well. So gossip and clocks may ask less often. */
  #checkCalm(nowMs: number): void {
    const isCalm = this.#membership.isCalm && nowMs - this.#gossipChangedMs >= GOSSIP_SETTLE_MS
    if (isCalm === this.#isCalm) return
    this.#isCalm = isCalm
    this.#swim.setCalm(isCalm, nowMs)
    this.#clock.setCalm(isCalm, nowMs)
  }

  tick(nowMs: number): void {
    this.call(nowMs, () => this.#tick(nowMs))
  }

  #tick(nowMs: number): void {
    if (nowMs >= this.#phaseEndMs) this.#endPhase(nowMs)
    if (!this.#isPresent()) {
      if (this.#phase === 'farewell') this.#swim.tick(nowMs)
      return
    }
    if (nowMs >= this.#loadMs) {
      this.#loadMs = nowMs + LOAD_EVERY_MS
      this.lobby.setLoad(this.#host.load())
      this.#recoveringRoomListings.tick(nowMs)
      this.#compareClocks(nowMs)
      this.#peerLatency.tick(this.#clock, this.view, nowMs)
      if (this.#isDraining && this.#mover.isEmpty && this.#host.isWatched?.() !== true) this.leave(nowMs)
    }
    this.#swim.tick(nowMs)
    this.#membership.tick(nowMs)
    this.#checkLease(nowMs)
    for (const protocol of this.#ticked) protocol.tick(nowMs)
  }

  /** Call this when a room that this shard runs has ended. */
  roomEnded(id: string, nowMs: number): void {
    this.call(nowMs, () => {
      this.lobby.remove(id)
      this.rooms.ended(id, nowMs)
    })
  }

  /** Takes no new rooms from now on, moves all rooms to other shards, and then leaves the cluster. Upgrades use a part of `withinMs`. */
  drain(nowMs: number, withinMs?: number): void {
    this.call(nowMs, () => {
      if (this.#phase !== 'running' || this.#isDraining) return
      this.#isDraining = true
      this.#mover.drain(nowMs, withinMs)
      this.#membership.describe({ draining: true }, nowMs)
      this.#swim.setTags(tagsOf(this.#options, 'draining'), nowMs)
    })
  }

  /** Starts to leave the cluster. The node calls `lifeEnded` when it has left, after a few seconds at most. */
  leave(nowMs: number): void {
    this.call(nowMs, () => {
      if (this.#phase !== 'running') return
      this.#phase = 'leaving'
      this.#phaseEndMs = nowMs + LEAVE_TIMEOUT_MS
      this.#swim.setTags(tagsOf(this.#options, 'leaving'), nowMs)
      this.#membership.leave(nowMs)
      // No other shard can remove the only member of a cluster, so there is nothing to wait for.
      if (this.#phase === 'leaving' && this.view?.members.length === 1) this.#endPhase(nowMs)
    })
  }

  status(nowMs: number): ClusterStatus {
    const { dropped } = this.network
    const obstacle = this.#otherProtocolShards.obstacle ?? this.#host.otherKey?.()
    const others = { swim: this.#swim, jobs: this.jobs, dropped, obstacle }
    const versions = this.versions.status(this.lobby)
    return { ...statusOf(this.#options, this.#protocols, others, nowMs), versions }
  }

  #compareClocks(nowMs: number): void {
    const offsetMs = this.#clock.offsetMs(nowMs)
    if (Math.abs(offsetMs) < CLOCKS_DIFFER_MS) return
    const seconds = Math.round(Math.abs(offsetMs) / 1_000)
    this.#host.note(
      'clock-differs',
      `the clock of this machine is ${seconds} s ${offsetMs > 0 ? 'behind' : 'ahead of'} the time of the cluster. Run NTP or chrony on all machines`,
    )
  }

  #isPresent(): boolean {
    return this.#phase === 'running' || this.#phase === 'leaving'
  }

  #checkLease(nowMs: number): void {
    const hasLease = this.#options.rules.mayAct(nowMs, this.leaseEndMs)
    if (hasLease === this.#hasLease) return
    this.#hasLease = hasLease
    this.#host.leaseChanged(hasLease)
    this.jobs.tick(nowMs)
    // Rooms may have waited for an owner, because this shard could not assign an owner without a lease.
    if (hasLease) this.rooms.tick(nowMs)
  }

  #membershipInstalled(membership: Membership, before: Membership | undefined, nowMs: number): void {
    const { takeoverFromMs } = this.#membership
    this.#addresses.viewInstalled(membership)
    this.versions.viewInstalled(membership)
    const gone = this.#recoveringRoomListings.ownersGone(membership, before)
    this.lobby.viewInstalled(membership, before, nowMs)
    this.#recoveringRoomListings.viewInstalled(membership, gone, takeoverFromMs, nowMs)
    this.rooms.viewInstalled(membership, before, takeoverFromMs, nowMs, gone)
    this.standby.viewInstalled(membership, nowMs)
    this.#mover.viewInstalled(membership, nowMs)
    this.#clock.viewInstalled(membership, nowMs)
    this.jobs.viewInstalled(membership, takeoverFromMs, nowMs)
    this.services.viewInstalled(membership, before)
    if (before === undefined) this.#swim.setTags(tagsOf(this.#options, this.#isDraining ? 'draining' : 'ready'), nowMs)
    this.#host.viewInstalled(membership, before)
  }

  #removed(reason: string, isReplaced: boolean): void {
    if (this.#phase === 'leaving') this.#endPhase(this.#nowMs)
    else if (this.#phase === 'running') this.#finish(reason, isReplaced)
  }

  #endPhase(nowMs: number): void {
    if (this.#phase === 'farewell') return this.#finish(LEFT)
    this.#stopRooms(nowMs)
    this.#phase = 'farewell'
    this.#phaseEndMs = nowMs + FAREWELL_MS
    this.#checkLease(nowMs)
    this.#swim.leave(nowMs)
  }

  #finish(reason: string, isReplaced = false): void {
    this.#stopRooms(this.#nowMs)
    this.#phase = 'over'
    this.#checkLease(this.#nowMs)
    this.#host.lifeEnded(reason, isReplaced)
  }

  #stopRooms(nowMs: number): void {
    this.#checkLease(nowMs)
    this.rooms.stop()
    this.standby.stop()
    this.#mover.stop()
    this.jobs.stop(nowMs)
  }

  #memberChanged(member: GossipMember, before: GossipMember | undefined): void {
    this.#hasGossipChanged = true
    const { life: shardId } = member.tags
    if (shardId === undefined || shardId === this.life || member.state === before?.state) return
    if (member.state !== 'alive') this.#membership.look(shardId)
  }

  #protocolHost<Message>(part: PeerEnvelope['part']): ProtocolHost<Message> {
    const { cluster } = this.#options
    return {
      send: (to, body, lane) => {
        const address = this.#addresses.addressOf(to)
        if (address === undefined || this.#phase === 'over') return
        this.#host.sendPeer(address, { cluster, from: this.life, to, part, body }, lane)
      },
    }
  }
}

function lobbySettingsOf({ durableBans, samplePresence }: ClusterNodeOptions) {
  return { durableBans, samplePresence }
}
