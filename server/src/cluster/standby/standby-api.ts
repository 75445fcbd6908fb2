/**
 * Live copies of rooms on other shards, called standbys. The owner of a room sends them each tick. If the owner dies,
 * one of them resumes the room. A tick is committed when all standbys have it.
 *
 * A standby accepts ticks only from the owner of its copy, and in order. As soon as it knows of a newer owner, it
 * refuses everything from earlier owners.
 */

import type { RoomEpoch } from '../../core/membership.ts'
import type { ShardId } from '../../core/shard-id.ts'
import type { Keyframe, StandbyReplica } from '../../room/match/standby-stream.ts'
import type { StandbyState } from './standby-rules.ts'

/** Where the owner gets keyframes, which are full snapshots of a room. */
export interface JournalSource {
  /** Returns a keyframe of the room's present state. Call this only between two ticks. */
  keyframe(): Keyframe
}

/** What the standby protocol calls on its shard. These functions must not call the protocol back. */
export interface StandbyCallbacks {
  /** Called on the owner when all standbys have the ticks up to `tick`. Infinity: the room needs no standby. */
  heldTo(room: string, tick: number): void
  /** Called on the owner when the list of standbys with complete copies has changed. */
  holdersChanged(room: string, standbys: readonly ShardId[]): void
  /**
   * Called on the owner when the room has to stay awake from now on, or may go idle again. It has to stay awake for a
   * planned migration. This function may call `append`.
   */
  mayRestChanged?(room: string, mayRest: boolean): void
  /**
   * Called on a standby: creates a copy of the room from this keyframe. Returns undefined if this shard cannot read it,
   * for example because it runs another game or schema.
   */
  openReplica(room: string, epoch: RoomEpoch, keyframe: Keyframe): StandbyReplica | undefined
  /** @internal Whether this shard has memory for one more copy. */
  mayCopy?(): boolean
  /** @internal Whether the room waits for memory to resume here, so that its copy must stay. */
  awaitsMemory?(room: string): boolean
  /**
   * Called on a standby that has left the cluster, with each complete copy. If this returns true, the caller keeps the
   * copy. Otherwise it is closed.
   */
  orphaned?(copy: CopiedRoom, replica: StandbyReplica): boolean
}

export interface StandbyOptions {
  readonly life: ShardId
  /** How many standbys each room has: 0, 1 or 2. There are fewer if the cluster has not enough other shards. */
  readonly holders: number
  /**
   * Returns the shards that could be standbys of a room, best first. Shards in other zones come first, because they do not
   * fail together with this shard. Draining shards are included only if there are no others. This shard is not included.
   * Callers stop reading as soon as they can, because the list is as long as the cluster.
   */
  readonly candidates: (room: string) => Iterable<ShardId>
  /** How much longer than usual to wait for a shard, because that shard or this shard is slow. Without this, none is slow. */
  readonly slackMs?: (shardId: ShardId) => number
}

/** A room of which this shard has a copy. */
export interface CopiedRoom {
  readonly id: string
  readonly owner: ShardId
  readonly epoch: RoomEpoch
  readonly tick: number
  /** Whether the owner has said that this copy is complete. Only then can the room be resumed from it. */
  readonly isHolder: boolean
}

export interface StandbyShardStatus {
  readonly life: ShardId
  readonly state: StandbyState['state']
  readonly tick: number
  /** Age of the oldest tick that the standby has not acknowledged, in ms. */
  readonly lagMs: number
}

export interface ProtectedStatus {
  readonly id: string
  readonly epoch: RoomEpoch
  readonly tick: number
  readonly heldTick: number
  readonly holders: readonly StandbyShardStatus[]
}

export interface StandbyStatus {
  readonly rooms: readonly ProtectedStatus[]
  readonly held: readonly CopiedRoom[]
  /** Bytes that this shard sent to the standbys of its rooms. */
  readonly bytesSent: number
  /** Bytes that this shard received as a standby of other shards' rooms. */
  readonly bytesReceived: number
  /** How often a standby was replaced because it was slow. */
  readonly replaced: number
}
