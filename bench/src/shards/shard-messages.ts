/** Messages between a shard process and its parent, over IPC. */
import type { ServeClusterOptions, ServeOptions } from '@tickmesh/server'
import type { AuthorityStatus, ListedRoom, RoomEpoch } from '@tickmesh/server/cluster'

/** Options of `serve` that can be written as JSON. They override those of the shard's program. */
export interface ShardOptions extends Omit<ServeOptions, 'cluster'> {
  readonly cluster?: Partial<ServeClusterOptions>
  /** The shard's program reads this with `variantOfGame`. */
  readonly variant?: object
  /** Stands before the command that starts Node, for example to enter a network namespace. */
  readonly command?: readonly string[]
}

export interface Question {
  readonly question: string
  readonly args: readonly string[]
}

/** A line of the shard's log, or something that its program has passed to `tell`. */
export interface ShardEvent {
  readonly report: 'event'
  readonly event: string
  readonly level: string
  readonly message: string
  readonly room: string
  readonly player: string
  /** A number of the program's choice, such as a tick. */
  readonly value: number
  /** On the clock of `machineMs`. */
  readonly atMs: number
}

export interface RunningRoom {
  readonly id: string
  readonly tick: number
  readonly epoch: RoomEpoch
  /** The ids of the shards that have a complete copy of the room. */
  readonly standbys: readonly string[]
}

export interface ShardStatus {
  readonly report: 'status'
  readonly url: string
  readonly address: string
  readonly shardId: string
  readonly hasLease: boolean
  /** The number of the membership. */
  readonly view: number
  /** The names of the members that do not drain, such as `a,b,c`. */
  readonly members: string
  readonly authority?: AuthorityStatus | undefined
  /** The rooms that run on this shard. */
  readonly rooms: readonly RunningRoom[]
  /** The rooms of all shards, as this shard's lobby lists them. */
  readonly listed: readonly Pick<ListedRoom, 'id' | 'owner' | 'epoch' | 'state'>[]
  /** The number of rooms that are moving to another shard, or will soon. */
  readonly moving: number
  readonly replayMs: number
}

/** The status of a shard that is in no cluster. */
export const NO_STATUS: ShardStatus = {
  report: 'status',
  url: '',
  address: '',
  shardId: '',
  hasLease: false,
  view: 0,
  members: '',
  rooms: [],
  listed: [],
  moving: 0,
  replayMs: 0,
}

export type ShardReport = ShardEvent | ShardStatus
