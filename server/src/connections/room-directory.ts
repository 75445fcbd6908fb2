/** Finds out which shard of a cluster runs a room. A server without a cluster has no directory. */
import type { CloseReason } from '@tickmesh/shared'
import type { EpochTriple, HelloMessage, Link } from '@tickmesh/shared/internal'

/** A room that another shard runs. */
export interface RemoteRoom {
  readonly room: string
  /** The WebSocket URL of the shard, for clients. */
  readonly url: string
  /** The id of the shard in its cluster. Several shards may have the same URL. */
  readonly shard: string
  readonly epoch: EpochTriple
}

export type RoomLookupResult =
  | { readonly kind: 'here'; readonly epoch: EpochTriple }
  | { readonly kind: 'there'; readonly place: RemoteRoom }
  | { readonly kind: 'none' }
  /** The shard that ran the room died, and the match could not be recovered. The room may be created again. */
  | { readonly kind: 'lost' }

/** Receives a client's messages after its session has handed the connection over, to another shard or to the lobby. */
export interface ProxyConnection {
  /** True if the client's room runs on another shard, and so continues when this one stops. */
  readonly outlivesUs?: boolean
  /** True until the other shard has answered a new player, who then has no seat yet. */
  readonly isEntering?: boolean
  /** Only in the lobby: whether the client has entered or asked for something since `ClientParking` last looked. */
  readonly activity?: { hasActed: boolean }
  /** Receives a message of the client. The bytes are only valid during the call. */
  send(bytes: Uint8Array): void
  /** Call this when the client's connection has ended. `isByUs` is true if it ends because this shard stops. */
  close(reason: CloseReason, isByUs?: boolean): void
}

/** Says whether a request was cancelled, for example because the client has disconnected. An `AbortSignal` fits this type. */
export interface Cancellation {
  readonly aborted: boolean
}

/** Another shard that takes new players. */
export interface OtherShard {
  /** Undefined if players reach all shards at one address. */
  readonly url: string | undefined
}

export interface RoomDirectory {
  /**
   * Finds a room. Answers at once if this shard runs the room, otherwise within some seconds. Rejects with NOT_READY if
   * the cluster does not know yet where the room runs.
   *
   * `left` is set for a returning player: it is the epoch that the room had when the player lost its connection. If
   * this shard is a standby of the room, the player waits here for the new owner, and is not sent back to the old one.
   */
  find(room: string, signal: () => Cancellation, left?: EpochTriple): RoomLookupResult | Promise<RoomLookupResult>
  /**
   * Creates a room on one of the shards that run the client's version of the game, or finds the room if it exists. `schema`
   * and `build` are those of the client's hello, and `attributes` are for `room.options` of a new room. Rejects with
   * SCHEMA_MISMATCH if no shard of that version takes new rooms.
   */
  create(
    room: string,
    signal: () => Cancellation,
    attributes?: Readonly<Record<string, unknown>>,
    schema?: number,
    build?: string,
  ): RoomLookupResult | Promise<RoomLookupResult>
  /** Whether another shard runs the version of the game with this schema and build name, or may do so. */
  hasBuild?(schema: number, build?: string): boolean
  /** Whether a shard that takes new rooms runs that version. A page of it would then get the same version by a reload. */
  isCurrent?(schema: number, build?: string): boolean
  /** Whether this shard is handing its matches to shards of another version at the moment. */
  isUpgrading?(): boolean
  /** Where new players may go while this shard stops. Undefined if no other shard takes them. */
  otherShard?(): OtherShard | undefined
  /** How many shards the cluster has. */
  shardCount?(): number
  /** Whether another shard has time for a new room. */
  hasCalmOthers?(): boolean
  /**
   * Proxies a client to the shard that runs its room. Returns undefined if the client should connect to that shard
   * itself.
   */
  carry(hello: HelloMessage, link: Link, place: RemoteRoom, from: ProxiedFrom): ProxyConnection | undefined
}

export interface ProxiedFrom {
  readonly address: string
  /** True if another shard already proxies the client. It is never proxied again, so routing cannot loop. */
  readonly carried: boolean
}
