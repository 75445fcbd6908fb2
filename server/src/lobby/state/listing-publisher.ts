/** Lists the rooms of a shard in the lobby, and sends only what has changed. */
import { describeThrown, versionText } from '@tickmesh/shared/internal'
import type { NoteEvent } from '../../core/cluster-events.ts'
import { isSameEpoch, type RoomEpoch } from '../../core/membership.ts'
import type { ShardId } from '../../core/shard-id.ts'
import type { RoomListing } from '../../room/api/room-listing.ts'
import type { LobbyApi, OwnRoom } from './lobby-api.ts'

export interface ListableRoom {
  readonly match: {
    readonly listing: RoomListing | undefined
    readonly seats: number
    readonly game?: { readonly schemaHash: number }
  }
  /** Has the listing as of the newest final tick. */
  readonly parts?: { readonly output?: { readonly listing: RoomListing | undefined } }
  readonly lifecycle?: { readonly isHeld: boolean }
  readonly closePolicy?: { readonly isOnlyForTimers: boolean }
  readonly saves?: { readonly isWaking: boolean } | undefined
  readonly seats: { readonly free: { readonly takenByPeople: number } }
}

/** Facts that the lobby shows about a room, but that the room itself does not know. */
export interface ListingContext {
  readonly draining: boolean
  /** True on a server with several games. */
  readonly namesGame?: boolean | undefined
  readonly standbys: readonly ShardId[]
}

const NO_ATTRIBUTES = {}
const HIDDEN: RoomListing = { state: 'closed', attributes: { private: true } }

export class ListingPublisher {
  readonly #lobby: () => LobbyApi | undefined
  readonly #note: NoteEvent
  /** What the lobby was last told about each room. A room is sent again only if that has changed. */
  readonly #listed = new Map<string, OwnRoom>()

  constructor(lobby: () => LobbyApi | undefined, note: NoteEvent) {
    this.#lobby = lobby
    this.#note = note
  }

  list(id: string, epoch: RoomEpoch, room: ListableRoom | undefined, about: ListingContext): void {
    const lobby = this.#lobby()
    if (lobby === undefined || room === undefined) return
    const entry = entryOf(id, epoch, room, about)
    const before = this.#listed.get(id)
    if (before !== undefined && isSameEntry(before, entry)) return
    this.#listed.set(id, entry)
    try {
      lobby.put(entry)
    } catch (error) {
      this.#note(
        'room-not-listed',
        `cannot update the room "${id}" in the lobby, which shows its previous entry or none. The cause: ${describeThrown(error)}`,
      )
    }
  }

  /** No list shows the room any more, but the cluster still misses it if this shard dies. */
  hide(id: string, epoch: RoomEpoch): void {
    const match = { listing: HIDDEN, seats: this.#listed.get(id)?.maxPlayers ?? 1 }
    this.list(id, epoch, { match, seats: { free: { takenByPeople: 0 } } }, { draining: false, standbys: [] })
  }

  unlist(id: string): void {
    if (this.#listed.delete(id)) this.#lobby()?.remove(id)
  }

  /** Call this when the lobby is new and empty. All rooms are then listed again. */
  clear(): void {
    this.#listed.clear()
  }
}

function entryOf(
  id: string,
  epoch: RoomEpoch,
  { match, seats, saves, lifecycle, closePolicy, parts }: ListableRoom,
  about: ListingContext,
): OwnRoom {
  const { draining, standbys } = about
  const { listing } = parts?.output ?? match
  const maxPlayers = match.seats
  // Seats that are kept for disconnected players are included, because no other player gets them.
  const players = seats.free.takenByPeople
  const isFull = players >= maxPlayers
  // The saved listing may say that the room is private.
  const isUnknown = saves?.isWaking === true && listing === undefined
  const isClosed = draining || isUnknown || lifecycle?.isHeld === true || listing?.state === 'closed'
  const state = isClosed ? 'closed' : isFull ? 'full' : 'open'
  const game = about.namesGame && match.game && { schema: versionText(match.game.schemaHash) }
  const attributes = listing?.attributes ?? NO_ATTRIBUTES
  return {
    id,
    epoch,
    state,
    players,
    maxPlayers,
    // No list shows a private room, but its players can still join it by its id.
    attributes: closePolicy?.isOnlyForTimers === true ? { ...attributes, private: true } : attributes,
    holders: standbys,
    ...game,
  }
}

/** Runs for every room, several times a second. */
function isSameEntry(a: OwnRoom, b: OwnRoom): boolean {
  if (a.state !== b.state || a.players !== b.players || a.maxPlayers !== b.maxPlayers) return false
  return isSameEpoch(a.epoch, b.epoch) && isSameValue(a.attributes, b.attributes) && isSameValue(a.holders, b.holders)
}

/** Listings and lists of standbys are replaced, never changed. So an unchanged value is usually the same object. */
function isSameValue(a: unknown, b: unknown): boolean {
  return a === b || JSON.stringify(a) === JSON.stringify(b)
}
