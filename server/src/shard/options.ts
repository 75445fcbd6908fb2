/** The cluster options of a server, `serve({ cluster })`, and what operators can do with `server.cluster`. */

import type { HostingCounts } from '../cluster/hosting/api.ts'
import type { AuthorityStatus } from '../cluster/membership/tie-breaker-api.ts'
import type { MoveOutcome } from '../cluster/migration/migration-api.ts'
import type { ClusterOptions } from '../cluster/net/cluster-options.ts'
import type { Keyring } from '../cluster/net/keyring.ts'
import type { ClusterStatus, VersionStatus } from '../cluster/node/cluster-node-api.ts'
import type { RingSample } from '../cluster/ownership/hash-ring-sample.ts'
import type { CreateRequest, LocateAnswer } from '../core/room-location.ts'
import type { ClusterAddress, ShardId } from '../core/shard-id.ts'
import type { LobbyApi } from '../lobby/state/lobby-api.ts'

/**
 * Whether the dashboard is on. `true`: it answers only requests from this machine. With a token of at least 16
 * characters: it answers all requests that have the token.
 */
export type DashboardOptions = boolean | { readonly token?: string }

/** Makes a server a shard of a cluster. */
export interface ServeClusterOptions extends ClusterOptions {
  /**
   * The URL at which clients connect to this shard, such as `wss://eu-3.example.com`. Without a path, it gets that of the
   * server. By default, it has the IP address that other shards use for this shard, and the server's port.
   */
  readonly url?: string
  /**
   * What happens to a client whose room runs on another shard. `redirect`, the default: this shard sends the client the
   * other shard's address, and the client connects there. `proxy`: this shard forwards the client's messages over the
   * cluster port. Choose it if clients can reach only one address, such as that of a load balancer. It adds some delay,
   * and traffic on this shard.
   */
  readonly ingress?: 'redirect' | 'proxy'
  /**
   * The cluster's tables at `/dashboard`. `true`, the default: only for requests from this machine. With a token: for
   * everyone who has it. The rest of the console needs the option `console`.
   */
  readonly dashboard?: DashboardOptions
  /** How rooms are replicated to standby shards, which resume them if this shard dies. */
  readonly standby?: StandbyOptions
  /** Whether this shard occasionally migrates running rooms to less busy shards. True by default. */
  readonly rebalance?: boolean
  /**
   * Above 17 shards, replicates only party members and a sample of the lobby's other clients, which saves most of the
   * traffic between shards. `server.lobby.present()` is then incomplete. Off by default.
   */
  readonly samplePresence?: boolean
  /**
   * Called when a room was lost, because its shard has died and no other shard could resume it. This is called on one
   * shard of the cluster. In rare cases, a second shard reports the same room again.
   */
  readonly onRoomLost?: (room: string) => unknown
}

/** How rooms are copied to other shards. */
export interface StandbyOptions {
  /**
   * How many other shards keep a live replica of each room, in other zones if possible: 0 to 2, 1 by default.
   * The shards of one machine use their disk instead.
   */
  readonly holders?: 0 | 1 | 2
  /** The same as `keepMatches` with this `matchesDir`. Each shard needs a folder of its own. */
  readonly journalDir?: string
}

/** The cluster that a server belongs to, for operators. */
export interface ServerCluster {
  /** The name of this shard: the option `name`, or else its address. */
  readonly name: string
  readonly address: ClusterAddress
  /**
   * The state of the cluster, as this shard sees it. Undefined while this shard neither belongs to a cluster nor tries
   * to join one.
   */
  status(): ClusterStatus | undefined
  readonly lobby: LobbyApi | undefined
  /** Creates a room on a shard that is not full, or finds the room that has this id. */
  create(request?: CreateRequest): Promise<LocateAnswer>
  /** Finds the shard that runs a room. */
  locate(id: string): Promise<LocateAnswer>
  /**
   * For supervisors: tells the cluster that the process with this shard id has ended. The other shards then continue
   * its rooms without waiting for its lease to end. Call it only if you saw the process end yourself, as `waitpid`
   * does. If the process still runs, two shards may run the same room.
   */
  endProven(shardId: ShardId): void
  /** @internal Data for the dashboard's picture of the hash ring, which distributes the rooms over the shards. */
  sampleRing(): RingSample
  /** Migrates a running room from this shard to another (live migration). */
  move(room: string, to: ShardId): Promise<MoveOutcome>
  /** @internal Counts of what happened to rooms on this shard, such as takeovers. */
  readonly hosting: HostingCounts
  /** Changes the keys of the cluster while it runs. */
  readonly keyring: Pick<Keyring, 'add' | 'use' | 'remove'>
}

/** Figures for metrics and the readiness check. */
export interface ClusterFigures {
  /** The number of the present membership. 0 if this shard is not in the cluster. */
  readonly view: number
  readonly members: number
  /** Number of known zones among the members. */
  readonly zones?: number
  /** Number of zones whose loss would stop the cluster. */
  readonly criticalZones?: number
  /** How long this shard's lease still lasts, in ms. */
  readonly leaseLeftMs: number
  /** Number of rooms that are paused, because this shard has no lease. */
  readonly frozenRooms: number
  /** How often the rooms were paused, because the lease was lost. */
  readonly pauses: number
  /** Number of this shard's rooms that would be lost if it died now, because no other shard has a complete copy. */
  readonly unsafeRooms: number
  /** Number of rooms of other shards of which this shard has a live copy. */
  readonly heldRooms: number
  /** How far the copies of this shard's rooms are behind, in ms. The slowest copy counts. */
  readonly standbyLagMs: number
  /** Number of rooms that this shard resumed after their owners had died. */
  readonly takenOver: number
  /** Number of rooms that this shard has moved to others as planned. */
  readonly moved: number
  /** For how long the newest membership could not be saved to the data folder, in ms; 0 if it is saved. */
  readonly unsavedMs: number
  /** Number of this shard's rooms whose journals cannot be written to the disk. */
  readonly unsavedRooms: number
  /** Messages and connection attempts that no key of this shard decrypts. */
  readonly undecryptable?: number
  /** The versions of the game in the whole cluster. */
  readonly versions?: readonly VersionStatus[]
  /** The name of this shard's version, once it is a member. */
  readonly version?: string | undefined
  /** Whether another shard of the cluster has time for new players. */
  readonly hasCalmOthers?: boolean
  /** @internal Whether such a shard runs another release of the game. */
  readonly hasCalmOtherRelease?: boolean
  /** Why this shard has no membership or no lease yet, in words. Undefined if it has a lease. */
  readonly waitsFor?: string | undefined
  /** Undefined if this shard has no authority, or does not try to join a cluster at the moment. */
  readonly authority?: AuthorityStatus | undefined
}
