/** How the lobby finds and creates rooms, on a single server and in a cluster. */

import type { RoomEpoch } from './membership.ts'
import type { ShardId } from './shard-id.ts'

export interface RoomPlace {
  readonly id: string
  readonly owner: ShardId
  /** The address that clients connect to. */
  readonly url: string
  readonly epoch: RoomEpoch
}

export type LocateAnswer =
  | { readonly kind: 'here'; readonly id: string; readonly epoch: RoomEpoch }
  | { readonly kind: 'there'; readonly place: RoomPlace }
  | { readonly kind: 'none' }
  /** The owner died, and no other shard could resume the room. */
  | { readonly kind: 'lost' }
  /**
   * There is no answer now, for example because the coordinator has no lease. Ask again after a moment, unless there is a
   * `code`: SCHEMA_MISMATCH means that no shard that takes new rooms runs the wanted version of the game.
   */
  | { readonly kind: 'unknown'; readonly why: string; readonly code?: 'SCHEMA_MISMATCH' }

export const NOT_IN = { kind: 'unknown', why: 'this shard is not in the cluster yet' } as const satisfies LocateAnswer

export interface CreateRequest {
  /** By default a random id is drawn, preferably one that places the room on a shard with little load. */
  readonly id?: string
  /** Plain data that becomes the room's attributes. The game can read them in `onCreate`. */
  readonly attributes?: Readonly<Record<string, unknown>>
  /** The version of the game that the players have. A new room is then created on a shard of it; by default on any. */
  readonly version?: string | undefined
  /** The schema of the game as 8 hexadecimal digits: a `version` without a build name. */
  readonly schema?: string
}
