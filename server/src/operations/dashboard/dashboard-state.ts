/** The JSON that the dashboard's page shows. */
import type { HostingCounts } from '../../cluster/hosting/api.ts'
import type { ClusterStatus } from '../../cluster/node/cluster-node-api.ts'
import type { ServerStats } from '../../host/server-stats.ts'

/** The figures of one moment. Rates are per second, since the previous sample. */
export interface Sample {
  /** Wall clock, in ms since 1970. */
  readonly atMs: number
  readonly players: number
  readonly rooms: number
  readonly ticks: number
  readonly tickLatenessP99Ms: number
  readonly gossipPackets: number
  readonly gossipBytes: number
  readonly leaseLeftMs: number
  readonly clockOffsetMs: number
  readonly clockErrorMs: number
}

export interface MembershipEntry {
  readonly atMs: number
  readonly generation: number
  readonly number: number
  readonly members: readonly string[]
  readonly came: readonly string[]
  readonly went: readonly string[]
}

export interface EventEntry {
  readonly atMs: number
  readonly level: string
  readonly event: string
  /** The text of the newest log line that this entry stands for. */
  readonly message: string
  /** How many consecutive lines of the same kind this entry stands for. */
  readonly times: number
}

export interface RoomEntry {
  readonly id: string
  /** The lobby does not list the room, so its id is a secret. */
  readonly isPrivate: boolean
  readonly owner: string
  readonly state: string
  readonly players: number
  readonly maxPlayers: number
  /** Shard ids of the room's standbys. */
  readonly holders: readonly string[]
}

/** A room that moved from one shard to another. */
export interface MigrationEntry {
  readonly atMs: number
  readonly room: string
  /** `move`: a planned migration. `failover`: the shard that ran the room died. `lost`: no shard could continue the room. */
  readonly kind: 'move' | 'failover' | 'lost'
  /** Name of the shard that ran the room before. */
  readonly from: string
  /** Name of the shard that runs the room now; empty if the room is lost. */
  readonly to: string
}

export interface DashboardState {
  readonly atMs: number
  readonly url: string
  readonly stats: ServerStats
  readonly cluster: ClusterStatus
  /** Points on the hash ring, from 0 to 1, with the shard that each belongs to. The page draws the ring from them. */
  readonly ring: readonly (readonly [place: number, life: string])[]
  /** The rooms with the most players, at most 200. */
  readonly rooms: readonly RoomEntry[]
  /** Number of all rooms in the cluster. */
  readonly roomCount: number
  readonly samples: readonly Sample[]
  readonly views: readonly MembershipEntry[]
  readonly journeys: readonly MigrationEntry[]
  readonly hosting: HostingCounts
  readonly events: readonly EventEntry[]
  /** True if the shard has no token. Ids of private rooms and texts of events are then left out. */
  readonly hidesSecrets?: boolean
}
