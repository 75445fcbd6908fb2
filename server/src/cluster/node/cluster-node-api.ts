/**
 * The interface of a shard's cluster node, which contains all protocols of the cluster. The node has no clock and no
 * sockets. A server calls it when messages arrive or a timer fires, and the simulation calls it with virtual time.
 */

import type { ClusterEvent } from '../../core/cluster-events.ts'
import type { Membership } from '../../core/membership.ts'
import type { PeerLane } from '../../core/protocol-interface.ts'
import type { ClusterAddress, ShardId } from '../../core/shard-id.ts'
import type { LobbyRules } from '../../lobby/state/convergence-rules.ts'
import type { LobbyOptions } from '../../lobby/state/lobby.ts'
import type { GossipMember } from '../gossip/swim-api.ts'
import type { Bootstrap, MembershipStatus, SavedMembership, SelfDescription } from '../membership/api.ts'
import type { LeaseTimes, MembershipRules } from '../membership/lease-rules.ts'
import type { AuthorityLink } from '../membership/tie-breaker-api.ts'
import type { MigrationCallbacks, MovesStatus } from '../migration/migration-api.ts'
import type { MoveRules } from '../migration/migration-rules.ts'
import type { OwnershipCallbacks } from '../ownership/api.ts'
import type { RoomRules } from '../ownership/ownership-rules.ts'
import type { JobRules } from '../ownership/singleton-jobs.ts'
import type { StandbyCallbacks, StandbyStatus } from '../standby/standby-api.ts'
import type { StandbyRules } from '../standby/standby-rules.ts'
import type { NodeRules } from './split-brain-rules.ts'

/**
 * One message between two shards. `to` is the id of one run of a shard. After a restart, a shard has a new id, and
 * drops messages for the old one.
 */
export interface PeerEnvelope {
  readonly cluster: string
  readonly from: ShardId
  readonly to: ShardId
  readonly part: 'view' | 'rooms' | 'lobby' | 'clock' | 'calls' | 'standby' | 'moves'
  readonly body: unknown
}

/** The reason that `lifeEnded` gets if the shard has left because it was asked to. */
export const LEFT = 'left'

export interface ClusterNodeOptions {
  /** @internal How long a room without a copy waits for its removed shard to rejoin, before it is lost. */
  readonly returnMs?: number | undefined
  readonly cluster: string
  /** The shard's region. A shard does not use a tie-breaker (`authority`) record that belongs to another region. */
  readonly region?: string | undefined
  readonly life: ShardId
  readonly self: SelfDescription
  readonly founding: Bootstrap
  /** A store outside of the cluster. It breaks ties, and decides which shard starts a cluster, instead of `founding`. */
  readonly authority?: AuthorityLink | undefined
  /** Addresses of other shards, through which this one joins the cluster. */
  readonly seeds: readonly ClusterAddress[]
  /** The protocol version that this shard announces. Only tests set it. */
  readonly protocol?: number
  readonly schema: string
  /** Schema and build name, as `versionText` writes them; by default `schema`. Rooms stay on shards of their version. */
  readonly version?: string
  /** The game's build name, for operators. */
  readonly buildName?: string
  /** @internal A short hash of a built game's code. Unlike the version, it changes with every release. */
  readonly code?: string | undefined
  /** Whether the rules can resume matches of other versions. The last shard of such a version then moves its rooms here. */
  readonly upgrades?: boolean
  /** Seats of each room. Matchmaking needs this number. */
  readonly maxPlayers?: number
  readonly memory: SavedMembership | undefined
  readonly rules: MembershipRules
  readonly times: LeaseTimes
  readonly random: () => number
  readonly wallMs: () => number
  /** How many players this shard can take; by default its weight. Only tools show it, and it limits nothing. */
  readonly capacity?: number
  /** Computes XXH32, a fast hash, of a string. */
  readonly hash: (text: string) => number
  /** How many other shards have a live copy of each room; 1 by default. */
  readonly holders?: number
  /** The decisions that keep the protocols safe. Only tests set them: the simulation must find wrong ones. */
  readonly roomRules?: RoomRules
  readonly jobRules?: JobRules
  readonly lobbyRules?: LobbyRules
  readonly samplePresence?: LobbyOptions['samplePresence']
  readonly durableBans?: LobbyOptions['durableBans']
  readonly nodeRules?: NodeRules
  readonly standbyRules?: StandbyRules
  readonly moveRules?: MoveRules
  /** Whether to move rooms to less busy shards now and then; true by default. */
  readonly rebalance?: boolean
}

/**
 * What the node calls on its server. These functions may use the node's `lobby` and `standby`, but must not call the
 * methods of the node itself.
 */
export interface ClusterNodeHost extends OwnershipCallbacks, StandbyCallbacks, MigrationCallbacks {
  /** Sends a gossip packet by UDP, after encrypting it. */
  sendGossip(to: ClusterAddress, packet: Uint8Array): void
  /** Sends a gossip request over a new TCP connection. The answer must go to `network.answer`. */
  exchangeGossip(to: ClusterAddress, request: Uint8Array, id: number): void
  sendPeer(address: ClusterAddress, envelope: PeerEnvelope, lane: PeerLane): void
  remember(memory: SavedMembership): void
  /** Called when this shard gets its lease (`hasLease` is true) or loses it. Without a lease, all rooms must pause. */
  leaseChanged(hasLease: boolean): void
  viewInstalled(membership: Membership, before: Membership | undefined): void
  /**
   * Called when this shard has left the cluster. To join again, the server creates a new node with a new shard id.
   * `isReplaced`: the other shards have removed this shard, so they resume its rooms.
   */
  lifeEnded(reason: string, isReplaced: boolean): void
  note(event: ClusterEvent, message: string): void
  /** Why the other shards cannot read what this one sends, if that is so: it has another key than they. */
  otherKey?(): string | undefined
}

/** A version of the game that shards of the cluster run. */
export interface VersionStatus {
  /** The build name, or the schema if there is none. */
  readonly name: string
  readonly schema: string
  /** The names of the shards that run it. */
  readonly shards: readonly string[]
  readonly rooms: number
  readonly players: number
  /** True if only shards of other versions take new rooms. */
  readonly isOutdated: boolean
}

/** Everything that operators can see of a shard, as plain data for JSON. */
export interface ClusterStatus {
  readonly cluster: string
  readonly life: ShardId
  readonly name: string
  readonly views: MembershipStatus
  readonly gossip: {
    readonly members: readonly GossipMember[]
    readonly awareness: number
    readonly packetsSent: number
    readonly packetsReceived: number
    readonly bytesSent: number
    readonly bytesReceived: number
    /** How many packets were rejected, by reason. */
    readonly refused: Readonly<Record<string, number>>
  }
  /** How many rooms this shard runs and coordinates, and how many requests about rooms are not answered yet. */
  readonly rooms: { readonly owned: number; readonly homed: number; readonly waiting: number }
  readonly versions?: readonly VersionStatus[]
  readonly standby: StandbyStatus
  readonly moves: MovesStatus
  readonly clock: {
    readonly stratum: number
    readonly offsetMs: number
    readonly errorMs: number
    readonly steps: number
    /** How far the clock of each other shard differs from this shard's clock. */
    readonly peers: readonly { readonly life: ShardId; readonly offsetMs: number; readonly errorMs: number }[]
  }
  readonly lobby: {
    readonly lives: number
    readonly entries: number
    readonly tombstones: number
    readonly root: string
    readonly alarms: number
  }
  /** The shard that runs the cluster-wide jobs, such as matchmaking. */
  readonly singleton: ShardId | undefined
}
