/** The list of rooms that all lobby clients with the same version and filter share. They get it whole, then only changes. */
import type { LobbyFilter, LobbyRoom } from '@tickmesh/shared'
import { isRoomOf } from '../core/game-versions.ts'
import { DeltaList, type ItemChanges, isEmpty } from './delta-list.ts'
import type { GameVersionCache } from './game-version-cache.ts'
import { pauseAfter } from './list-update-throttle.ts'
import { LobbyClient } from './lobby-client.ts'
import { type IsVisible, SortedRoomPage } from './sorted-room-page.ts'
import type { ListedRoom, LobbyApi, RoomCount } from './state/lobby-api.ts'
import { isPrivate } from './state/room-filters.ts'

/**
 * The most rooms in one message. A room takes about 1 KB, so a message stays below half the size that clients accept.
 */
const MAX_AT_ONCE = 100
const NO_ROOMS: RoomCount = { rooms: 0, players: 0 }

/** The data that all room lists share during one update. */
export interface RoomSource {
  readonly lobby: LobbyApi
  readonly versions: GameVersionCache
  /** Like that of the lobby, with the rooms as they are now. */
  changedSince(version: number): readonly (readonly [id: string, room: ListedRoom | undefined])[] | undefined
  /** Asks to read all rooms. If it returns false, the list waits for the next update. */
  mayReadAll(): boolean
}

export class RoomList {
  readonly viewers = new Set<LobbyClient>()
  /** The version of the game that the viewers have. Undefined for a list of all rooms. */
  private readonly version: string | undefined
  /** Undefined if the viewers get only the counts. */
  private readonly best: SortedRoomPage | undefined
  private readonly sent = new DeltaList<ListedRoom>(looksSame)
  /** What `best` was last computed from. A shard that joins the cluster again gets a new lobby. */
  private seen: { readonly lobby: LobbyApi; readonly version: number; readonly otherShards: string } | undefined
  /** The counts that all viewers have. Undefined if they have different ones. */
  private counts: RoomCount | undefined
  private nextMs = 0

  constructor(version: string | undefined, filter: LobbyFilter | undefined) {
    this.version = version
    this.best = filter && new SortedRoomPage(filter)
  }

  show(viewer: LobbyClient, source: RoomSource | undefined): void {
    if (source !== undefined) this.follow(source)
    const counts = source?.lobby.countOf() ?? this.counts ?? NO_ROOMS
    if (this.viewers.size === 0) this.sent.takeChanges()
    this.counts = this.viewers.size === 0 || this.knows(counts) ? counts : undefined
    this.viewers.add(viewer)
    send([viewer], this.sent.whole, counts)
  }

  update(source: RoomSource, nowMs: number): void {
    if (this.viewers.size === 0 || nowMs < this.nextMs) return
    this.follow(source)
    const changes = this.sent.takeChanges()
    const counts = source.lobby.countOf()
    if (isEmpty(changes) && this.knows(counts)) return
    this.counts = counts
    this.nextMs = nowMs + pauseAfter('rooms', send(this.viewers, changes, counts), source.lobby)
  }

  private knows({ rooms, players }: RoomCount): boolean {
    return this.counts?.rooms === rooms && this.counts.players === players
  }

  private follow(source: RoomSource): void {
    const { best, seen, version } = this
    if (best === undefined) return
    const { lobby, versions } = source
    const isVisible: IsVisible = (room) =>
      !isPrivate(room) && isRoomOf(room, version) && versions.runs(room.owner, version)
    const otherShards = versions.shardsWithout(version)
    const canFollow = seen?.lobby === lobby && seen.otherShards === otherShards
    const changes = canFollow ? source.changedSince(seen.version) : undefined
    let hasChanged = false
    for (const [id, room] of changes ?? []) if (best.change(id, room, isVisible)) hasChanged = true
    if (changes === undefined || best.isShort) {
      this.seen = undefined
      if (!source.mayReadAll()) return
      best.readAll(lobby.rooms(), isVisible)
      hasChanged = true
    }
    this.seen = { lobby, version: lobby.version, otherShards }
    if (hasChanged) this.sent.set(best.shown)
  }
}

/** Splits the changes into messages of bounded size. Returns how many bytes each viewer gets. */
function send(viewers: Iterable<LobbyClient>, changes: ItemChanges<ListedRoom>, counts: RoomCount): number {
  let bytes = 0
  for (let from = 0; from === 0 || from < changes.put.length; from += MAX_AT_ONCE) {
    const put = changes.put.slice(from, from + MAX_AT_ONCE).map(shown)
    const gone = from === 0 ? changes.gone : []
    bytes += LobbyClient.sendToAll(viewers, { t: 'rooms', all: changes.all && from === 0, put, gone, ...counts })
  }
  return bytes
}

/** Clients may not see the other fields. */
function shown({ id, state, players, maxPlayers, attributes }: ListedRoom): LobbyRoom {
  return { id, state, players, maxPlayers, attributes }
}

function looksSame(a: ListedRoom, b: ListedRoom): boolean {
  return JSON.stringify(shown(a)) === JSON.stringify(shown(b))
}
