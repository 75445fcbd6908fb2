/**
 * The interface of the lobby: a list of rooms, chat, parties, settings and bans. Each change reaches all shards within
 * a moment.
 */

import type { Membership, RoomEpoch } from '../../core/membership.ts'
import type { ShardId } from '../../core/shard-id.ts'

/** A room in the list. The player count is for display only: the room's owner decides whether a seat is free. */
export interface ListedRoom {
  readonly id: string
  readonly owner: ShardId
  readonly url: string
  readonly epoch: RoomEpoch
  /**
   * `recovering`: the owner failed, and another shard may soon resume the room. `lost`: the owner and all shards with
   * a copy of the room have failed. The room is shown for another minute.
   */
  readonly state: 'open' | 'full' | 'closed' | 'recovering' | 'lost'
  /** Taken and reserved seats. */
  readonly players: number
  readonly maxPlayers: number
  /**
   * Strings, numbers and booleans to filter by, such as `mode`, `map`, `skill` or `code`. At most 1 kB when encoded.
   */
  readonly attributes: Readonly<Record<string, string | number | boolean>>
  /** The shards with a live copy of the room, which could resume it. For display only. Left out if there are none. */
  readonly holders?: readonly ShardId[]
  /** On a server with several games: the `schemaHash` of the room's game, as 8 hexadecimal digits. */
  readonly schema?: string | undefined
}

export interface RoomCount {
  readonly rooms: number
  readonly players: number
}

/** What an owner publishes about one of its rooms. */
export type OwnRoom = Omit<ListedRoom, 'owner' | 'url'>

export interface ChatLine {
  /** Unique in the cluster: the author's shard id and a counter. */
  readonly id: string
  /** @internal The sender's name for the line. Two shards may both have published a line that was sent again. */
  readonly key?: string | undefined
  readonly channel: string
  readonly from: string
  readonly text: string
  /** When the line was written, in ms of the time that all shards share. */
  readonly atMs: number
}

/** Someone who is connected to the lobby. */
export interface Presence {
  readonly id: string
  readonly name: string
  /** `lobby`, or empty for a party member who has lost the connection, and may come back. */
  readonly where: string
  /** The game version of this player's client. */
  readonly version?: string
}

/** Players who stay together. */
export interface Party {
  readonly id: string
  readonly leader: string
  /** Player ids in the order in which they joined, including the leader. */
  readonly members: readonly string[]
}

/**
 * The parties of the whole cluster. Each change reaches all shards within a moment. A player is in one party at most. A
 * player who joins another party leaves the previous one.
 */
export interface PartyApi {
  create(leader: string): Party
  /** Returns false if the party is full, or if this shard knows no party with this id. */
  join(id: string, player: string): boolean
  leave(id: string, player: string): void
  disband(id: string): void
  party(id: string): Party | undefined
  of(player: string): Party | undefined
}

export interface LobbyApi {
  /** @internal */
  viewInstalled(membership: Membership, before: Membership | undefined, nowMs: number): void
  rooms(): IterableIterator<ListedRoom>
  room(id: string): ListedRoom | undefined
  /** @internal How many rooms and players are listed for one shard, or for all. It does not read the rooms. */
  countOf(owner?: ShardId): RoomCount
  /** @internal Adds a room of this shard to the list, or updates it. */
  put(room: OwnRoom): void
  /** @internal */
  remove(id: string): void
  /**
   * Increases with every change to the list of rooms. Together with `changedSince` it allows sending only differences
   * to clients.
   * @internal
   */
  readonly version: number
  /**
   * Ids of rooms that were changed or removed after `version`. Undefined if that is too long ago: then use the whole
   * list.
   * @internal
   */
  changedSince(version: number): readonly string[] | undefined
  /** @internal Sets how busy this shard is, from 0 to 1. Other shards see the value, too. */
  setLoad(load: number): void
  /** @internal */
  loadOf(shardId: ShardId): number
  /** Of lines with the same `key`, only one is shown. */
  say(channel: string, from: string, text: string, key?: string): ChatLine
  /** @internal Returns a test of whether another shard, if there is one, has all changes that this one has made so far. */
  watchSharing(): () => boolean
  /** The newest lines of a channel, oldest first, in the same order on all shards. */
  lines(channel: string): readonly ChatLine[]
  readonly parties: PartyApi
  /** @internal */
  setPresent(presence: Presence): void
  /** @internal */
  removePresent(id: string): void
  /**
   * The clients of the lobby. With `samplePresence` and more than 17 shards: those of this shard, all party members,
   * and a sample of the others.
   */
  present(): IterableIterator<Presence>
  /** @internal One of `present`. It is the same object until the person changes. */
  person(id: string): Presence | undefined
  /**
   * The shards that serve these clients. Undefined if one is unknown, or if presence is not sampled: then ask all shards.
   * @internal
   */
  shardsServing(ids: readonly string[]): ReadonlySet<ShardId> | undefined
  /** Changes a setting of the operators. If two shards write the same setting, the later write wins. */
  set(key: string, value: unknown): void
  get(key: string): unknown
  /**
   * Bans an IP address or a player on all shards. For a player, `subject` is the player's identity if that is a string
   * or a number, or else the `id` in it. Banned clients are removed. The ban is permanent, and is stored like one of
   * `server.ban`, but this call does not wait for the database.
   */
  ban(subject: string): void
  unban(subject: string): void
  /** Includes the database's bans, as this server has last read them. */
  banned(): ReadonlySet<string>
  /** @internal The bans that only the lobby may have. Each change gives a new set. */
  unstoredBans(): ReadonlySet<string>
  /** @internal A hash of all shared data. Two shards with the same data have the same hash. */
  readonly root: string
}
