/** What a game tells the cluster's lobby about a room, so that players can find and filter it. */
import { NetError } from '@tickmesh/shared'
import { type CompiledGame, encodeControl } from '@tickmesh/shared/internal'

type ListedValue = string | number | boolean

export interface RoomListing {
  /**
   * `closed` locks the room, for example because the match has begun: newcomers get ROOM_FULL, and `overflow` and quick
   * match take them elsewhere. Players who have a seat or a reservation, bots and spectators still get in. `open`
   * unlocks it. An account that has left within 15 s may come back to a free seat, unless it was kicked. The lock
   * survives migrations, restarts and sleep.
   */
  readonly state?: 'open' | 'closed'
  /** Values that players can filter by, such as `mode`, `map`, `skill` or `code`. They cannot be nested. */
  readonly attributes?: Readonly<Record<string, ListedValue>>
}

/** The listing as a room and its copies keep it. */
export interface KeptListing extends RoomListing {
  /** Set by `room.setSeats`. */
  readonly seats?: number
  /** The state of a ranked match. */
  readonly ranked?: 'waiting' | 'playing' | 'over'
  /** The team of each player of its roster, if the rules have dealt out other teams than the queue. */
  readonly dealt?: readonly number[]
}

const MAX_ATTRIBUTES = 32
const MAX_NAME_LENGTH = 40
const MAX_TEXT_LENGTH = 120
/** How many bytes the attributes of one room may take in the lobby, after packing. */
const MAX_BYTES = 900

/** Merges `change` into the room's listing. Throws BAD_ARGUMENT for values that the lobby does not accept. */
export function checkedListing(before: KeptListing | undefined, change: RoomListing): KeptListing {
  const attributes = { ...before?.attributes, ...change.attributes }
  const entries = Object.entries(attributes)
  const bad = entries.find(([name, value]) => !isListed(name, value))
  if (bad !== undefined) {
    throw new NetError(
      'BAD_ARGUMENT',
      `the listing attribute "${bad[0]}" is not allowed.`,
      `Use a name of 1 to ${MAX_NAME_LENGTH} characters, and as value a boolean, a finite number, or a string of up to ${MAX_TEXT_LENGTH} characters.`,
    )
  }
  const bytes = encodeControl(attributes).length
  if (entries.length > MAX_ATTRIBUTES || bytes > MAX_BYTES) {
    const problem = `the room's listing has ${entries.length} attributes and takes ${bytes} bytes.`
    throw new NetError(
      'BAD_ARGUMENT',
      problem,
      `List at most ${MAX_ATTRIBUTES} attributes that take ${MAX_BYTES} bytes together.`,
    )
  }
  const state = change.state ?? before?.state
  const listing = { ...before, ...(state === undefined ? {} : { state }), attributes }
  return before?.ranked === undefined ? listing : rankedListing(listing, before.ranked)
}

/** No list shows a ranked room, whatever its rules say. The queue reads the attribute `ranked`. */
export function rankedListing(
  before: KeptListing | undefined,
  ranked: NonNullable<KeptListing['ranked']>,
): KeptListing {
  return { ...before, ranked, state: 'closed', attributes: { ...before?.attributes, private: true, ranked } }
}

/** Throws BAD_ARGUMENT unless `seats` is a whole number from 1 to `maxPlayers`. A ranked room keeps the seats of its roster. */
export function withSeats(before: KeptListing | undefined, seats: number, maxPlayers: number): KeptListing {
  if (Number.isInteger(seats) && seats >= 1 && seats <= maxPlayers)
    return before?.ranked === undefined ? { ...before, seats } : before
  const given = typeof seats === 'number' ? seats : `a value of type ${typeof seats}`
  const remedy = `Give a whole number from 1 to ${maxPlayers}, which is the game's maxPlayers. Check values from room.options first.`
  throw new NetError('BAD_ARGUMENT', `room.setSeats was called with ${given}.`, remedy)
}

/** A listing from another shard is unchecked, and its version of the game may have had a greater `maxPlayers`. */
export function seatsOf(listing: KeptListing | undefined, maxPlayers: number): number {
  const seats = listing?.seats ?? maxPlayers
  return Number.isInteger(seats) && seats >= 1 ? Math.min(seats, maxPlayers) : maxPlayers
}

/** What decides how many newcomers a room takes. */
export interface SeatedMatch {
  readonly game: CompiledGame
  readonly listing: KeptListing | undefined
  readonly seats: number
}

/** True if the rules have closed the room to newcomers. A ranked room is always listed as closed, and admits its roster. */
export function isLocked({ listing }: SeatedMatch): boolean {
  return listing?.state === 'closed' && listing.ranked === undefined
}

/**
 * Makes the lobby's entry for a new room, from the data that the client gave when it created the room. Leaves out
 * values that the lobby does not accept.
 */
export function firstListing(created: Readonly<Record<string, unknown>> = {}): RoomListing | undefined {
  let listing: RoomListing | undefined
  for (const [name, value] of Object.entries(created).slice(0, MAX_ATTRIBUTES)) {
    if (!isListed(name, value)) continue
    const attributes = { ...listing?.attributes, [name]: value }
    if (encodeControl(attributes).length <= MAX_BYTES) listing = { attributes }
  }
  return listing
}

function isListed(name: string, value: unknown): value is ListedValue {
  if (name === '' || name.length > MAX_NAME_LENGTH) return false
  if (typeof value === 'string') return value.length <= MAX_TEXT_LENGTH
  return typeof value === 'boolean' || (typeof value === 'number' && Number.isFinite(value))
}
