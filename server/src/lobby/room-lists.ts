/**
 * Sends lists of rooms to lobby clients. Clients with the same version and filter share one list. A client first gets the whole
 * list, then only changes.
 */

import type { LobbyFilter, LobbyRoom } from '@tickmesh/shared'
import type { LobbyServerMessage } from '@tickmesh/shared/internal'
import { countRooms, isPrivate, listRooms, type RoomCount } from '../cluster/lobby/filters.ts'
import type { LobbyApi } from '../cluster/lobby/lobby-api.ts'
import { isRoomOf } from '../cluster/ownership/versions.ts'
import { LobbyClient } from './lobby-client.ts'
import type { LobbyBackend } from './lobby-service.ts'
import type { LobbyVersions } from './lobby-versions.ts'
import { SentItems } from './sent-items.ts'

type RoomsMessage = Extract<LobbyServerMessage, { t: 'rooms' }>

type Source = Pick<LobbyBackend, 'lobby' | 'versions'>

interface List {
  /** The version of the game that the viewers have. Undefined for a list of all rooms. */
  readonly version: string | undefined
  readonly filter: LobbyFilter
  readonly viewers: Set<LobbyClient>
  readonly sent: SentItems<LobbyRoom>
}

/**
 * How many different filters there can be at a time. Above that, a client with a new filter gets the unfiltered list.
 */
const MAX_LISTS = 500
/** So many more lists may be unfiltered ones. Above that, a client of yet another version sees the rooms of all. */
const MAX_VERSIONS = 16
const NO_FILTER: LobbyFilter = {}
const DEFAULT_LIMIT = 100
/**
 * The most rooms in one message. A room takes about 1 KB, so a message stays below half the size that clients accept.
 */
const MAX_AT_ONCE = 100
const NOBODY: RoomCount = { rooms: 0, players: 0 }

export class RoomLists {
  private readonly lists = new Map<string, List>()
  /** Changes when a room changes, or what is known of the version of its shard. */
  private state = ''
  private counts: RoomCount = NOBODY

  /** Sends a client the rooms that match its filter. This replaces its previous list. */
  show(viewer: LobbyClient, filter: LobbyFilter, { lobby, versions }: Source): void {
    this.drop(viewer)
    const list = this.listOf(viewer.about.version, filter)
    if (list.viewers.size === 0 && lobby !== undefined) list.sent.update(listed(lobby, versions, list))
    list.viewers.add(viewer)
    for (const message of this.messages(true, list.sent.items, [])) viewer.sendMessage(message)
  }

  drop(viewer: LobbyClient): void {
    for (const [key, { viewers }] of this.lists)
      if (viewers.delete(viewer) && viewers.size === 0) this.lists.delete(key)
  }

  /** Sends all clients what has changed since the last update. */
  update({ lobby, versions }: Source): void {
    const state = `${lobby?.version} ${versions.key}`
    if (lobby === undefined || state === this.state) return
    this.state = state
    const before = this.counts
    this.counts = countRooms(lobby.rooms())
    const counted = before.rooms !== this.counts.rooms || before.players !== this.counts.players
    for (const list of this.lists.values()) {
      const { put, gone } = list.sent.update(listed(lobby, versions, list))
      if (put.length === 0 && gone.length === 0 && !counted) continue
      for (const message of this.messages(false, put, gone)) LobbyClient.sendToAll(list.viewers, message)
    }
  }

  private listOf(version: string | undefined, filter: LobbyFilter): List {
    const key = `${version} ${keyOf(filter)}`
    const known = this.lists.get(key)
    if (known !== undefined) return known
    if (this.lists.size >= MAX_LISTS && filter !== NO_FILTER) return this.listOf(version, NO_FILTER)
    if (this.lists.size >= MAX_LISTS + MAX_VERSIONS && version !== undefined) return this.listOf(undefined, NO_FILTER)
    const list: List = { version, filter, viewers: new Set(), sent: new SentItems() }
    this.lists.set(key, list)
    return list
  }

  /** Splits a list into messages of bounded size. */
  private messages(all: boolean, put: readonly LobbyRoom[], gone: readonly string[]): RoomsMessage[] {
    const messages: RoomsMessage[] = [{ t: 'rooms', all, put: put.slice(0, MAX_AT_ONCE), gone, ...this.counts }]
    for (let from = MAX_AT_ONCE; from < put.length; from += MAX_AT_ONCE) {
      const more = put.slice(from, from + MAX_AT_ONCE)
      messages.push({ t: 'rooms', all: false, put: more, gone: [], ...this.counts })
    }
    return messages
  }
}

function listed(lobby: LobbyApi, versions: LobbyVersions, { version, filter }: List): LobbyRoom[] {
  const open = [...lobby.rooms()].filter(
    (room) => !isPrivate(room) && isRoomOf(room, version) && versions.runs(room.owner, version),
  )
  const found = listRooms(open, { sort: 'most-players', limit: DEFAULT_LIMIT, ...filter })
  // Clients may not see the other fields.
  return found.map(({ id, state, players, maxPlayers, attributes }) => ({ id, state, players, maxPlayers, attributes }))
}

/** Returns the same key for equal filters, even if their fields are in a different order. */
function keyOf({
  attributes = {},
  prefixes = {},
  freeSeats = 0,
  states = [],
  sort = 'most-players',
  limit = 0,
}: LobbyFilter): string {
  return JSON.stringify([sorted(attributes), sorted(prefixes), freeSeats, [...states].sort(), sort, limit])
}

function sorted(properties: Readonly<Record<string, unknown>>): unknown {
  return Object.entries(properties).sort(([a], [b]) => (a < b ? -1 : 1))
}
