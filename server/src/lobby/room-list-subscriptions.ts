/** Gives each lobby client the list of rooms for its version and filter, and keeps all lists up to date. */
import type { LobbyFilter } from '@tickmesh/shared'
import { dropOldest } from '../core/bounded-map.ts'
import type { GameVersionCache } from './game-version-cache.ts'
import type { LobbyClient } from './lobby-client.ts'
import type { LobbyBackend } from './lobby-service.ts'
import { RoomList, type RoomSource } from './room-list.ts'
import { DEFAULT_LIMIT } from './sorted-room-page.ts'
import type { LobbyApi } from './state/lobby-api.ts'

type Backend = Pick<LobbyBackend, 'lobby' | 'versions'>

/**
 * How many different filters there can be at a time. Above that, a client with a new filter gets the unfiltered list.
 */
const MAX_LISTS = 500
/** So many more lists may be unfiltered ones. Above that, a client of yet another version sees the rooms of all. */
const MAX_VERSIONS = 16
/** This many lists are kept without viewers, so that clients who stay for a moment do not each cause a read of all rooms. */
const MAX_IDLE = 16
/** How many rooms the lists that must start over may read in one update. One list always may. */
const MAX_READ = 20_000
const NO_FILTER: LobbyFilter = {}

export class RoomListSubscriptions {
  private readonly lists = new Map<string, RoomList>()
  /** The longest idle first. */
  private readonly idle = new Map<string, RoomList>()
  private readonly keys = new Map<LobbyClient, string>()
  private readonly counts = new RoomList(undefined, undefined)

  /**
   * Sends a client the rooms that match its filter. This replaces its previous list. A client that wants no rooms gets an
   * empty list, because it waits for the first one.
   */
  show(viewer: LobbyClient, filter: LobbyFilter, { lobby, versions }: Backend): void {
    this.drop(viewer)
    const { lists, version } = viewer.about
    const source = lobby && sourceOf(lobby, versions)
    if (lists.includes('rooms')) {
      const [key, list] = this.listOf(version, filter)
      this.keys.set(viewer, key)
      list.show(viewer, source)
    } else {
      this.counts.show(viewer, source)
      if (!lists.includes('counts')) this.drop(viewer)
    }
  }

  drop(viewer: LobbyClient): void {
    this.counts.viewers.delete(viewer)
    const key = this.keys.get(viewer) ?? ''
    const list = this.lists.get(key)
    this.keys.delete(viewer)
    if (list === undefined || !list.viewers.delete(viewer) || list.viewers.size > 0) return
    this.lists.delete(key)
    this.idle.set(key, list)
    dropOldest(this.idle, MAX_IDLE)
  }

  /** Sends all clients what has changed since the last update. */
  update({ lobby, versions }: Backend, nowMs: number): void {
    if (lobby === undefined) return
    const source = sourceOf(lobby, versions)
    this.counts.update(source, nowMs)
    for (const [key, list] of [...this.lists]) {
      const before = source.roomsRead
      list.update(source, nowMs)
      // A list that has read all rooms goes to the end of the line, so that it cannot keep later lists waiting for ever.
      if (source.roomsRead > before && this.lists.delete(key)) this.lists.set(key, list)
    }
  }

  private listOf(version: string | undefined, filter: LobbyFilter): readonly [key: string, list: RoomList] {
    const key = `${version} ${keyOf(filter)}`
    const known = this.lists.get(key)
    if (known !== undefined) return [key, known]
    if (this.lists.size >= MAX_LISTS && filter !== NO_FILTER) return this.listOf(version, NO_FILTER)
    if (this.lists.size >= MAX_LISTS + MAX_VERSIONS && version !== undefined) return this.listOf(undefined, NO_FILTER)
    const list = this.idle.get(key) ?? new RoomList(version, filter)
    this.idle.delete(key)
    this.lists.set(key, list)
    return [key, list]
  }
}

function sourceOf(lobby: LobbyApi, versions: GameVersionCache): RoomSource & { readonly roomsRead: number } {
  const changes = new Map<number, ReturnType<RoomSource['changedSince']>>()
  let read = 0
  return {
    lobby,
    versions,
    get roomsRead() {
      return read
    },
    changedSince(version) {
      if (!changes.has(version))
        changes.set(
          version,
          lobby.changedSince(version)?.map((id) => [id, lobby.room(id)]),
        )
      return changes.get(version)
    },
    mayReadAll() {
      if (read >= MAX_READ) return false
      read += lobby.countOf().rooms
      return true
    },
  }
}

/** Returns the same key for equal filters, even if their fields are in a different order. */
function keyOf({
  attributes = {},
  prefixes = {},
  freeSeats,
  states,
  sort = 'most-players',
  openFirst = false,
  limit = DEFAULT_LIMIT,
}: LobbyFilter): string {
  return JSON.stringify([sorted(attributes), sorted(prefixes), freeSeats, states?.toSorted(), sort, openFirst, limit])
}

function sorted(properties: Readonly<Record<string, unknown>>): unknown {
  return Object.entries(properties).sort(([a], [b]) => (a < b ? -1 : 1))
}
