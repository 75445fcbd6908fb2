/**
 * Combines the entries of all shards into one list of rooms and present players. If several shards list the same room,
 * the entry with the newest epoch counts. The list also remembers which rooms changed recently. Player counts are for
 * display only: a room's owner decides whether a seat is free.
 */
import { is, isRecord, listOf, oneOf, optional, readerOf, record, setOwn, shape } from '@tickmesh/shared/internal'
import { compareEpochs, type Member } from '../../core/membership.ts'
import { COUNT, SHARD_ID, text } from '../../core/message-field-validators.ts'
import type { ShardId } from '../../core/shard-id.ts'
import type { ReplicatedShardEntries } from './crdt/replicated-shard-entries.ts'
import type { ListedRoom, OwnRoom, Presence, RoomCount } from './lobby-api.ts'
import { PresenceTable } from './presence-table.ts'
import type { Plain } from './validate-plain-data.ts'

export const ROOM_KEY = 'r/'
export const PRESENCE_KEY = 'p/'
export const LOAD_KEY = 'load'
const NO_ROOMS: RoomCount = { rooms: 0, players: 0 }

export interface RoomListingOptions {
  readonly maxChanges: number
  /** Returns undefined for a shard that is no member of the cluster. */
  readonly memberOf: (shardId: ShardId) => Member | undefined
  /** See `LobbyOptions`. */
  readonly recovers: ((room: ListedRoom) => boolean) | undefined
}

export class RoomListing {
  readonly rooms = new Map<string, ListedRoom>()
  readonly people = new PresenceTable()
  readonly #entries: Pick<ReplicatedShardEntries, 'of'>
  readonly #options: RoomListingOptions
  /** Maps a room's id to its entries if several shards list the room, as during a migration. */
  readonly #contested = new Map<string, readonly ListedRoom[]>()
  readonly #counts = new Map<ShardId, RoomCount>()
  #total = NO_ROOMS
  /**
   * Ids of the rooms that changed last, the newest at the end. Each change adds one id, and increases `version` by one.
   */
  #changes: string[] = []
  version = 0

  constructor(entries: Pick<ReplicatedShardEntries, 'of'>, options: RoomListingOptions) {
    this.#entries = entries
    this.#options = options
  }

  countOf(owner?: ShardId): RoomCount {
    return owner === undefined ? this.#total : (this.#counts.get(owner) ?? NO_ROOMS)
  }

  changedSince(version: number): readonly string[] | undefined {
    const from = this.#changes.length - (this.version - version)
    if (from < 0 || version > this.version) return undefined
    return [...new Set(this.#changes.slice(from))]
  }

  /** Call this when an entry of a shard has changed, appeared or disappeared. */
  changed(shardId: ShardId, key: string): void {
    if (key.startsWith(ROOM_KEY)) this.#roomChanged(shardId, key)
    else if (key.startsWith(PRESENCE_KEY)) {
      const presence = readPresence(this.#entries.of(shardId)?.get(key))
      const id = key.slice(PRESENCE_KEY.length)
      this.people.set(shardId, id, presence && { id, ...presence })
    }
  }

  /** Removes a room that is shown as recovering, because no shard has resumed it. */
  lost(id: string): void {
    if (this.rooms.get(id)?.state === 'recovering') this.#show(id, undefined)
  }

  #roomChanged(owner: ShardId, key: string): void {
    const { memberOf, recovers } = this.#options
    const id = key.slice(ROOM_KEY.length)
    const before = this.rooms.get(id)
    const known = this.#contested.get(id) ?? (before === undefined ? [] : [before])
    // A room that is shown as recovering may be the entry of a removed shard, which counts no more.
    const listed = known.filter((room) => room.owner !== owner && this.#entries.of(room.owner) !== undefined)
    const published = publishedRoom(this.#entries.of(owner)?.get(key) ?? null)
    if (published !== undefined) listed.push({ id, owner, url: memberOf(owner)?.url ?? '', ...published })
    if (listed.length > 1) this.#contested.set(id, listed)
    else this.#contested.delete(id)
    const [best] = listed.sort((a, b) => compareEpochs(b.epoch, a.epoch) || (b.owner > a.owner ? 1 : -1))
    if (best !== undefined || before === undefined) return this.#show(id, best)
    const isRecovering = memberOf(before.owner) === undefined && recovers?.(before) === true
    this.#show(id, isRecovering ? { ...before, state: 'recovering' } : undefined)
  }

  #count({ owner, players }: ListedRoom, sign: number): void {
    const after = (count: RoomCount) => ({ rooms: count.rooms + sign, players: count.players + sign * players })
    const count = after(this.countOf(owner))
    if (count.rooms === 0) this.#counts.delete(owner)
    else this.#counts.set(owner, count)
    this.#total = after(this.#total)
  }

  #show(id: string, room: ListedRoom | undefined): void {
    const before = this.rooms.get(id)
    if (before === undefined && room === undefined) return
    if (before !== undefined) this.#count(before, -1)
    if (room === undefined) this.rooms.delete(id)
    else {
      this.rooms.set(id, room)
      this.#count(room, 1)
    }
    this.version++
    this.#changes.push(id)
    if (this.#changes.length > this.#options.maxChanges * 2)
      this.#changes = this.#changes.slice(-this.#options.maxChanges)
  }
}

/** What a shard publishes in the lobby about one of its rooms. */
export function roomValue({
  epoch,
  state,
  players,
  maxPlayers,
  schema,
  attributes,
  holders: standbys = [],
}: OwnRoom): Plain {
  const { generation, view, k } = epoch
  const entry = {
    epoch: [generation, view, k],
    state,
    players,
    maxPlayers,
    attributes: { ...attributes },
    ...(schema && { schema }),
  }
  return standbys.length === 0 ? entry : { ...entry, holders: [...standbys] }
}

type PublishedRoom = Omit<OwnRoom, 'id'>

/** The most standbys that an entry may name. A room whose entry names more is not listed. */
const MAX_STANDBYS = 4
const readRoom = readerOf(
  shape({
    epoch: listOf(COUNT, 3),
    state: oneOf('open', 'full', 'closed', 'recovering', 'lost'),
    players: COUNT,
    maxPlayers: COUNT,
    attributes: is(isRecord),
    schema: optional(text(16)),
    holders: optional(listOf(SHARD_ID, MAX_STANDBYS)),
  }),
)
const readPresence = readerOf(
  record<Omit<Presence, 'id'>>({ name: text(256), where: text(256), version: optional(text(256)) }),
)

function publishedRoom(value: Plain): PublishedRoom | undefined {
  const room = readRoom(value)
  if (room === undefined) return undefined
  const { holders, ...rest } = room
  const [generation = 0, view = 0, k = 0] = room.epoch
  const attributes: Record<string, string | number | boolean> = {}
  for (const [name, item] of Object.entries(room.attributes))
    if (typeof item === 'string' || typeof item === 'number' || typeof item === 'boolean')
      setOwn(attributes, name, item)
  return { ...rest, epoch: { generation, view, k }, attributes, ...(holders && { holders }) }
}
