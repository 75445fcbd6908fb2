/**
 * The messages between a client and the lobby, which has a connection of its own. The client first sends `lobby`
 * instead of a hello. Requests carry a number `q`, which the answer repeats.
 */
import { MAX_BUILD_NAME } from '../../game/version.ts'
import { plainProblem } from './assert-plain.ts'
import { encodeControl } from './control-codec.ts'
import { accept, given, isText, isWhole, type Parsed, refuse, refuseType } from './message-checks.ts'
import { isRoomId } from './parse-control.ts'
import { isObject, MAX_PLAIN_DEPTH } from './plain-data.ts'

/** Attributes that the room list shows and filters: strings, numbers and booleans, without nesting. */
export type LobbyAttributes = Readonly<Record<string, string | number | boolean>>

export type LobbyRoomState = 'open' | 'full' | 'closed' | 'recovering' | 'lost'

/**
 * Which rooms to show. A room must meet all conditions. Private rooms are never shown.
 *
 * All clients with the same filter share one list on the server, so a few fixed filters cost less than one for each
 * player. A shard keeps 500 different filters. Further ones get the unfiltered list.
 */
export interface LobbyFilter {
  /** Attributes that must have exactly these values. */
  readonly attributes?: LobbyAttributes
  /** Case-insensitive prefixes that string attributes must begin with. The key `id` matches the room id. */
  readonly prefixes?: Readonly<Record<string, string>>
  /** Shows only open rooms with at least this many free seats. */
  readonly freeSeats?: number
  readonly states?: readonly LobbyRoomState[]
  /** By default `most-players`. Rooms with equally many players are sorted by id. */
  readonly sort?: 'most-players' | 'fewest-players' | 'id'
  /** Puts open rooms with a free seat before all others. `sort` then orders each of the two groups. */
  readonly openFirst?: boolean
  /** Shows at most this many rooms: 1 to 500, 100 by default. */
  readonly limit?: number
}

/** What the lobby can keep up to date for a client. `rooms` includes `counts`. */
export const LOBBY_LISTS = ['rooms', 'counts', 'present'] as const
export type LobbyListName = (typeof LOBBY_LISTS)[number]

export interface LobbyHello {
  readonly t: 'lobby'
  readonly protocol: number
  readonly game: string
  readonly schema: number
  /** The build name of the client's game. */
  readonly build?: string
  /** A name to show to others, at most 32 characters. */
  readonly name?: string
  readonly auth?: string
  readonly guest?: string
  readonly filter?: LobbyFilter
  /** All, if it is left out. */
  readonly lists?: readonly LobbyListName[]
  /**
   * The `resume` of the last welcome, with which a client that lost its connection keeps its id and its party. A client
   * that never had a welcome sends an empty text, to say that it can come back.
   */
  readonly resume?: string
}

export type LobbyClientMessage =
  | { readonly t: 'filter'; readonly filter: LobbyFilter }
  /**
   * Creates a room. Its attributes appear in the room list. With `code`, the room gets a short code that players can
   * pass on, and is not listed.
   */
  | {
      readonly t: 'create'
      readonly q: number
      readonly room?: string
      readonly attributes?: LobbyAttributes
      readonly code?: boolean
      /** For `room.options` only. */
      readonly options?: Readonly<Record<string, unknown>>
      /** The client has other regions to ask, so the shard soon gives up if it finds no seat. */
      readonly hurries?: true
    }
  /** Asks for a seat in the room with this id or code. With `looks`, it asks only for the room's exact id. */
  | { readonly t: 'find'; readonly q: number; readonly room: string; readonly looks?: true }
  /**
   * Asks for a seat in a suitable room, which is created if there is none. If the leader of a party asks, each member
   * gets a seat.
   */
  | {
      readonly t: 'match'
      readonly q: number
      readonly attributes?: LobbyAttributes
      readonly skill?: number
      readonly range?: number
      /** As in `create`. */
      readonly hurries?: true
    }
  /** Sends a chat line. The lobby answers `said` or `unsaid` with the same `n`, and uses `n` to drop duplicates. */
  | { readonly t: 'say'; readonly channel: string; readonly text: string; readonly n: number }
  /** Subscribes to a chat channel. The newest messages are sent at once. */
  | { readonly t: 'listen'; readonly channel: string }
  | { readonly t: 'party'; readonly q: number; readonly act: 'create' | 'join' | 'leave'; readonly code?: string }
  | { readonly t: 'board'; readonly q: number; readonly name: string; readonly limit?: number }
  /** Waits for a ranked match. The answer comes when there is a match, or after `unqueue` with the same `q`. */
  | { readonly t: 'queue'; readonly q: number; readonly name: string }
  | { readonly t: 'unqueue'; readonly q: number }
  | { readonly t: 'leave' }
  | { readonly t: 'ping'; readonly id: number }

export interface LobbyRoom {
  readonly id: string
  readonly state: LobbyRoomState
  /** Seats that are taken or reserved. */
  readonly players: number
  readonly maxPlayers: number
  readonly attributes: LobbyAttributes
}

/** A seat reservation, with the room's address. Pass it to `join(game, place)`. */
export interface LobbyPlace {
  readonly room: string
  readonly url: string
  /**
   * The ticket for a seat that is reserved for about half a minute. Left out if the cluster has no key to sign tickets.
   */
  readonly ticket?: string
  /** The lobby's URL. If `url` stops responding, the client finds the room through it. */
  readonly lobby?: string
  /** @internal Other shards, through which the client finds the room if both of those have left the cluster. */
  readonly others?: readonly string[]
  /** The room's region, if the client has a list of regions. */
  readonly region?: string
  /** @internal As the option of `join`. It never comes from a server. */
  readonly create?: false
  /** @internal The client's list of regions. It never comes from a server. */
  readonly regions?: Readonly<Record<string, string | readonly string[]>>
}

export interface LobbyLine {
  readonly id: string
  /** @internal Lines with the same key are one line, which its sender has sent twice. */
  readonly key?: string
  /** The sender's name. */
  readonly from: string
  readonly text: string
  /** When the line was written, in milliseconds since 1970. */
  readonly atMs: number
}

export interface LobbyPerson {
  readonly id: string
  readonly name: string
  /** Always `lobby` today. To show who plays in a room, let its rules list the names by `room.list`. */
  readonly where: string
}

export interface LobbyParty {
  /** The code with which others join the party. */
  readonly code: string
  readonly leader: string
  /**
   * `away`: this member is disconnected, and has 30 s to reconnect. `outdated`: this member's client must reload for a
   * new version.
   */
  readonly members: readonly {
    readonly id: string
    readonly name: string
    readonly away?: boolean
    readonly outdated?: boolean
  }[]
}

/** A leaderboard. It has no accounts, so you can show all of it to players. */
export interface Board {
  /** The highest scores first. Equal scores have the same rank. */
  readonly top: readonly Readonly<{ rank: number; name: string; score: number; isOwn: boolean }>[]
  /** The player's own entry, if it has one. Only the best 100 have a rank. */
  readonly own: Readonly<{ name: string; score: number; rank?: number }> | null
}

export interface QueueProgress {
  /** How many players wait in this queue, with you. Their ratings may still be too far apart. */
  readonly waiting: number
  /** How many players a match has. */
  readonly needed: number
  readonly waitedMs: number
}

export type LobbyServerMessage =
  | ({ readonly t: 'queued'; readonly q: number } & QueueProgress)
  /** `resume` is a secret: see `LobbyHello`. */
  | { readonly t: 'lobby-welcome'; readonly you: string; readonly resume?: string }
  /**
   * Changes of the room list: `put` has new and changed rooms, and `gone` the ids of removed ones. If `all` is true,
   * `put` replaces the list, and the next messages add the rooms that did not fit. `rooms` and `players` are the totals
   * of the whole cluster.
   */
  | {
      readonly t: 'rooms'
      readonly all: boolean
      readonly put: readonly LobbyRoom[]
      readonly gone: readonly string[]
      readonly rooms: number
      readonly players: number
    }
  | {
      readonly t: 'answer'
      readonly q: number
      readonly place?: LobbyPlace
      readonly party?: LobbyParty
      readonly board?: Board
      readonly code?: string
      readonly message?: string
      /** With `code`: the server is overloaded, and the client should wait this long before it asks again. */
      readonly retryAfterMs?: number
    }
  | { readonly t: 'guest'; readonly secret: string }
  | { readonly t: 'said'; readonly n: number }
  /** The server has refused this line of the client. */
  | { readonly t: 'unsaid'; readonly channel: string; readonly text: string; readonly n: number }
  | { readonly t: 'lines'; readonly channel: string; readonly lines: readonly LobbyLine[] }
  | {
      readonly t: 'present'
      readonly all: boolean
      readonly put: readonly LobbyPerson[]
      readonly gone: readonly string[]
    }
  /** The current state of your party, or null if you are in none. */
  | { readonly t: 'party-is'; readonly party: LobbyParty | null }
  /** Whether the client should load a new version of the game. */
  | { readonly t: 'version'; readonly outdated: boolean }
  /** The leader of your party found a match, and this is your seat. */
  | { readonly t: 'called'; readonly place: LobbyPlace }

export const MAX_BOARD_ENTRIES = 100
const MAX_LOBBY_NAME = 32
export const MAX_LOBBY_TEXT = 300
const MAX_FILTER_ATTRIBUTES = 16
const MAX_NAME_LENGTH = 128
const MAX_VALUE_LENGTH = 64
const MAX_OPTIONS_VALUES = 2_000
const MAX_OPTIONS_BYTES = 8_192
const MAX_LIMIT = 500
const MAX_CODE_LENGTH = 12
const MAX_RESUME_LENGTH = 64
const CHANNEL = /^[A-Za-z0-9:_-]{1,64}$/

export function isLobbyAttributes(value: unknown): value is LobbyAttributes {
  if (!isObject(value)) return false
  const entries = Object.entries(value)
  return (
    entries.length <= MAX_FILTER_ATTRIBUTES &&
    entries.every(([key, entry]) => key.length <= MAX_NAME_LENGTH && isFlat(entry))
  )
}

export function isLobbyRoomState(value: unknown): value is LobbyRoomState {
  return value === 'open' || value === 'full' || value === 'closed' || value === 'recovering' || value === 'lost'
}

export function isLobbyChannel(value: unknown): value is string {
  return typeof value === 'string' && CHANNEL.test(value)
}

/** True if the first message on a connection is for the lobby, not a player's hello. */
export function isLobbyHello(value: unknown): boolean {
  return isObject(value) && value.t === 'lobby'
}

/** Returns a new filter with the known properties only, or undefined if `value` is not a valid filter. */
export function parseLobbyFilter(value: unknown): LobbyFilter | undefined {
  if (!isObject(value)) return undefined
  const { attributes, prefixes, freeSeats, states, sort, openFirst, limit } = value
  if (attributes !== undefined && !isLobbyAttributes(attributes)) return undefined
  if (freeSeats !== undefined && !isWhole(freeSeats, 0, 1000)) return undefined
  if (prefixes !== undefined && !isPrefixes(prefixes)) return undefined
  if (states !== undefined && !isStates(states)) return undefined
  if (sort !== undefined && sort !== 'most-players' && sort !== 'fewest-players' && sort !== 'id') return undefined
  if (openFirst !== undefined && typeof openFirst !== 'boolean') return undefined
  if (limit !== undefined && !isWhole(limit, 1, MAX_LIMIT)) return undefined
  return given({ attributes, prefixes, freeSeats, states, sort, openFirst, limit })
}

/** The order of the rooms in a list. Server and client both sort by it. */
export function roomOrder({ sort, openFirst }: LobbyFilter): (a: LobbyRoom, b: LobbyRoom) => number {
  const sign = sort === 'id' ? 0 : sort === 'fewest-players' ? 1 : -1
  const group = (room: LobbyRoom) => (openFirst && room.state === 'open' && room.players < room.maxPlayers ? 0 : 1)
  return (a, b) => group(a) - group(b) || sign * (a.players - b.players) || (a.id < b.id ? -1 : a.id > b.id ? 1 : 0)
}

/** Names the first invalid condition of a filter. */
function refuseFilter(filter: unknown): { readonly ok: false; readonly problem: string } {
  if (!isObject(filter)) return refuse('its filter must be a map')
  const name = Object.keys(filter).find((key) => parseLobbyFilter({ [key]: filter[key] }) === undefined)
  return refuse(`filter.${name} has a value that the type LobbyFilter does not allow`)
}

/** Checks only the form. The caller must check the version, the game and the credentials. */
export function parseLobbyHello(value: unknown): Parsed<LobbyHello> {
  if (!isObject(value) || value.t !== 'lobby') return refuse('it must be a hello to the lobby')
  const { protocol, game, schema, build, name, auth, guest, resume } = value
  if (!isWhole(protocol, 0, 0xffff)) return refuse('lobby.protocol must be a whole number from 0 to 65535')
  if (!isText(game, 40)) return refuse('lobby.game must be a string of up to 40 characters')
  if (!isWhole(schema, 0, 0xffff_ffff)) return refuse('lobby.schema must be a whole number from 0 to 4294967295')
  if (build !== undefined && !isText(build, MAX_BUILD_NAME))
    return refuse(`lobby.build must be a string of up to ${MAX_BUILD_NAME} characters`)
  if (name !== undefined && !isText(name, MAX_LOBBY_NAME))
    return refuse(`lobby.name must be a string of up to ${MAX_LOBBY_NAME} characters`)
  if (auth !== undefined && !isText(auth, 8192)) return refuse('lobby.auth must be a string of up to 8192 characters')
  if (guest !== undefined && !isText(guest, 256)) return refuse('lobby.guest must be a string of up to 256 characters')
  if (resume !== undefined && !isText(resume, MAX_RESUME_LENGTH))
    return refuse(`lobby.resume must be a string of up to ${MAX_RESUME_LENGTH} characters`)
  const filter = value.filter === undefined ? {} : parseLobbyFilter(value.filter)
  if (filter === undefined) return refuseFilter(value.filter)
  const wanted: unknown = value.lists
  if (wanted !== undefined && !Array.isArray(wanted)) return refuse('lobby.lists must be an array')
  // Later releases may know more lists.
  const lists = wanted && LOBBY_LISTS.filter((list) => wanted.includes(list))
  return accept({ t: 'lobby', protocol, game, schema, filter, ...given({ build, name, auth, guest, resume, lists }) })
}

export function parseLobbyClientMessage(value: unknown): Parsed<LobbyClientMessage> {
  if (!isObject(value)) return refuse('it must be a map')
  const { t, q, attributes, channel, code, room } = value
  const asks = ['create', 'find', 'match', 'party', 'board', 'queue', 'unqueue'].some((type) => type === t)
  if (asks && !isWhole(q, 0, 0xffff_ffff)) return refuse(`${t}.q must be a whole number from 0 to 4294967295`)
  if (attributes !== undefined && !isLobbyAttributes(attributes))
    return refuse(
      `its attributes must be at most ${MAX_FILTER_ATTRIBUTES} numbers, booleans and strings of up to ${MAX_VALUE_LENGTH} characters`,
    )
  if (room !== undefined && !isRoomId(room)) return refuse('its room must be 1 to 64 letters, digits, "_" and "-"')
  if ((t === 'say' || t === 'listen') && !isLobbyChannel(channel))
    return refuse('its channel must be 1 to 64 letters, digits, ":", "_" and "-"')
  const number = Number(q)
  switch (t) {
    case 'filter': {
      const filter = parseLobbyFilter(value.filter)
      return filter === undefined ? refuseFilter(value.filter) : accept({ t, filter })
    }
    case 'create':
      return parseCreate(value.options, {
        t,
        q: number,
        code: code === true,
        ...given({ room, attributes }),
        ...hurryOf(value),
      })
    case 'find':
      if (room === undefined) return refuse('find.room must be the id or code of a room')
      return accept({ t, q: number, room, ...(value.looks === true && { looks: true }) })
    case 'match':
      return parseMatch(value, number, attributes)
    case 'say':
      if (!isText(value.text, MAX_LOBBY_TEXT) || value.text.trim() === '')
        return refuse(`say.text must have 1 to ${MAX_LOBBY_TEXT} characters, and not only spaces`)
      if (!isWhole(value.n, 0, 0xffff_ffff)) return refuse('say.n must be a whole number from 0 to 4294967295')
      return accept({ t, channel: String(channel), text: value.text, n: value.n })
    case 'listen':
      return accept({ t, channel: String(channel) })
    case 'party':
      return parseParty(value, number)
    case 'board':
    case 'queue':
      return parseNamed(t, value, number)
    case 'unqueue':
      return accept({ t, q: number })
    case 'leave':
      return accept({ t })
    case 'ping':
      return isWhole(value.id, 0, 0xffff)
        ? accept({ t, id: value.id })
        : refuse('ping.id must be a whole number from 0 to 65535')
    default:
      return refuseType(t)
  }
}

function parseCreate(
  options: unknown,
  request: Extract<LobbyClientMessage, { readonly t: 'create' }>,
): Parsed<LobbyClientMessage> {
  if (options === undefined) return accept(request)
  if (!isObject(options)) return refuse('create.options must be a plain object')
  // The server keeps them one level deeper, beside the attributes.
  const problem = plainProblem(options, { maxDepth: MAX_PLAIN_DEPTH - 1, maxValues: MAX_OPTIONS_VALUES })
  if (problem === undefined && fitsOptions(options)) return accept({ ...request, options })
  return refuse(
    `create.options ${problem ?? 'is too large'}. Give plain data of up to ${MAX_OPTIONS_VALUES} values and ${MAX_OPTIONS_BYTES} bytes`,
  )
}

function parseMatch(
  value: Readonly<Record<string, unknown>>,
  q: number,
  attributes: LobbyAttributes | undefined,
): Parsed<LobbyClientMessage> {
  const { skill, range } = value
  if (skill !== undefined && !isNumber(skill)) return refuse('match.skill must be a finite number')
  if (range !== undefined && !(isNumber(range) && range >= 0))
    return refuse('match.range must be a finite number from 0 up')
  return accept({ t: 'match', q, ...given({ attributes, skill, range }), ...hurryOf(value) })
}

function hurryOf({ hurries }: Readonly<Record<string, unknown>>): { readonly hurries?: true } {
  return hurries === true ? { hurries } : {}
}

function parseNamed(
  t: 'board' | 'queue',
  { name, limit }: Readonly<Record<string, unknown>>,
  q: number,
): Parsed<LobbyClientMessage> {
  if (!isText(name, 200)) return refuse(`${t}.name must be a string of up to 200 characters`)
  if (t === 'queue' || limit === undefined) return accept({ t, q, name })
  if (isWhole(limit, 1, MAX_BOARD_ENTRIES)) return accept({ t, q, name, limit })
  return refuse(`board.limit must be a whole number from 1 to ${MAX_BOARD_ENTRIES}`)
}

function parseParty({ act, code }: Readonly<Record<string, unknown>>, q: number): Parsed<LobbyClientMessage> {
  if (act !== 'create' && act !== 'join' && act !== 'leave') return refuse('party.act must be create, join or leave')
  if (code !== undefined && !isText(code, MAX_CODE_LENGTH))
    return refuse(`party.code must be a string of up to ${MAX_CODE_LENGTH} characters`)
  if (act === 'join' && code === undefined) return refuse('party.code must be the code of the party to join')
  return accept({ t: 'party', q, act, ...given({ code }) })
}

function fitsOptions(options: object): boolean {
  try {
    return encodeControl(options).length <= MAX_OPTIONS_BYTES
  } catch {
    // The encoder refuses what is larger than a whole message.
    return false
  }
}

function isPrefixes(value: unknown): value is Readonly<Record<string, string>> {
  return isLobbyAttributes(value) && Object.values(value).every((prefix) => typeof prefix === 'string')
}

function isStates(value: unknown): value is LobbyRoomState[] {
  return Array.isArray(value) && value.length <= 5 && value.every(isLobbyRoomState)
}

function isFlat(value: unknown): boolean {
  return isText(value, MAX_VALUE_LENGTH) || typeof value === 'boolean' || isNumber(value)
}

function isNumber(value: unknown): value is number {
  return Number.isFinite(value)
}
