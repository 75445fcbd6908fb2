/** What the parts of the ownership protocol share. */

import type { VersionOf } from '../../core/game-versions.ts'
import type { Membership, RoomEpoch } from '../../core/membership.ts'
import type { ShardId } from '../../core/shard-id.ts'
import type { OwnershipCallbacks } from './api.ts'
import type { EndedRooms } from './ended-rooms.ts'
import type { Ring, TextHash } from './hash-ring.ts'
import type { RoomMessageBody } from './messages.ts'
import type { RoomRules } from './ownership-rules.ts'

export interface ClusterRoomsOptions {
  /** @internal How long a room without a copy waits for its removed shard to rejoin, before it is lost. */
  readonly returnMs?: number | undefined
  /** This shard's id. */
  readonly life: ShardId
  /** The hash function XXH32. With another one, shards would disagree about which of them coordinates a room. */
  readonly hash: TextHash
  /** Returns 32 random bits. */
  readonly random: () => number
  /** Whether this shard has a lease. */
  readonly mayAct: (nowMs: number) => boolean
  /** By default, all shards are assumed to run the same version of the game. */
  readonly versionOf?: VersionOf
  /** Only tests set this: they put in a wrong rule, and check that the simulation finds the mistake. */
  readonly rules?: RoomRules
  /**
   * Called when a coordinator reports that a room has ended. Its copies can be deleted, unless they come from an owner
   * with a greater epoch than `epoch`.
   */
  readonly onOver?: (id: string, epoch: RoomEpoch) => void
}

export interface InstalledMembership {
  readonly membership: Membership
  readonly ring: Ring
  readonly shardIds: ReadonlySet<ShardId>
  /** Until this time, on the local clock, removed shards may still have a lease, and run their rooms. */
  readonly takeoverFromMs: number
  /** Until this time, a removed shard may rejoin with the journals of its rooms. */
  readonly lostFromMs: number
  /** The same for each such shard, by its name. */
  readonly awaited: ReadonlyMap<string, number>
}

export interface OwnershipContext extends Required<Omit<ClusterRoomsOptions, 'life' | 'mayAct' | 'onOver'>> {
  readonly shardId: ShardId
  readonly hasLease: (nowMs: number) => boolean
  readonly onRoomEnded: (id: string, epoch: RoomEpoch) => void
  readonly callbacks: OwnershipCallbacks
  /** Rooms that have ended, as far as this shard knows. */
  readonly ended: EndedRooms
  /** Undefined until this shard has joined a cluster. */
  readonly installed: InstalledMembership | undefined
  /** Sends a message. A message to this shard itself is processed immediately. */
  send(to: ShardId, body: RoomMessageBody, nowMs: number): void
  /** Sends a message to the coordinator of this room. */
  sendToCoordinator(id: string, body: RoomMessageBody, nowMs: number): void
}

/** Delay before an unanswered message is repeated. For most messages it doubles each time, up to `MAX_RETRY_MS`. */
export const RETRY_MS = 150
export const MAX_RETRY_MS = 1_200
/** How often a coordinator without a lease checks whether it has a lease again. */
export const LEASE_CHECK_MS = 20
