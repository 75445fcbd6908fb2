/**
 * The control messages between client and server: everything except inputs and snapshots. The parsers never throw, and
 * return a new object with the known properties only. Unknown properties are ignored, so that a newer peer can send
 * more.
 */

import type { NetErrorCode } from '../../error.ts'
import { USES_TRAVEL } from '../../features.ts'
import { MAX_BUILD_NAME } from '../../game/version.ts'
import { isErrorCode } from '../../link/close-codes.ts'
import { PRIOR_ENTRY_BYTES } from '../snapshots/learned-prior.ts'
import { type AttributePatch, isAttributePatch } from './attribute-patch.ts'
import {
  accept,
  type Check,
  type Checks,
  given,
  isOptional,
  isText,
  isWhole,
  optional,
  type Parsed,
  refuse,
  refuseType,
  take,
  text,
  whole,
} from './message-checks.ts'
import { isObject, isPlainObject, type PlainObject, plainProblem } from './plain-data.ts'
import { type EpochTriple, isEpochTriple } from './room-epoch.ts'

export interface HelloMessage {
  readonly t: 'hello'
  readonly protocol: number
  /** The game's id. `schema` is the hash of its definition. The server compares both with its own. */
  readonly game: string
  readonly schema: number
  /** The room to join; `main` if left out. */
  readonly room?: string
  /**
   * If false, the player joins only if the room exists already. If true or left out, the server creates a missing room,
   * but not for spectators and returning players.
   */
  readonly create?: boolean
  /** The last resume token that the client got in a welcome. With it, the client returns to its seat. */
  readonly resume?: string
  /** A signed ticket, which lets the player join. */
  readonly ticket?: string
  /** A credential for the game's `authenticate`, for example from an identity provider. */
  readonly auth?: string
  /** The client's guest secret, or an empty text if it has none yet. Such a client understands `guest` messages. */
  readonly guest?: string
  readonly options?: PlainObject
  /** Watch instead of playing, this many milliseconds behind the match. */
  readonly spectate?: number
  /**
   * The highest epoch of this room that the client knows (see room-epoch.ts). A server with a lower one no longer runs
   * the room.
   */
  readonly epoch?: EpochTriple
  /**
   * With `resume`: how many of the game's messages this player has received so far. The server sends the later ones
   * again, if it still has them.
   */
  readonly heard?: number
  /**
   * With `resume`: the room is about to move to this server, and the client connects early. The server answers `ready`
   * at once, and sends the welcome when the room has arrived.
   */
  readonly prepare?: boolean
  /** True if the client counts warnings in `heard`, too. The server then sends those again that were lost. */
  readonly countsWarnings?: boolean
  /** True if the client understands `prior` messages. */
  readonly takesPriors?: boolean
  /**
   * The name of the page's script, such as `index-4f2a.js`. Bundlers put a hash of the code into it, so it tells pages of
   * an earlier version.
   */
  readonly script?: string
  /** The build name of the page's game. A page without one may play on every build of its schema. */
  readonly build?: string
  /** The `created` of an earlier welcome. Used only if the server has to create the room. */
  readonly created?: PlainObject
  /** True if the client can join frames that come in pieces. */
  readonly takesPieces?: boolean
  /** True if the client would like to send only the inputs that change. */
  readonly holdsInputs?: boolean
  /** True if the client can rest while the world is still. */
  readonly takesRests?: boolean
  /** True if the client understands `group` messages. */
  readonly takesGroups?: boolean
  /** True if the client takes a query, such as `?shard=2`, in place of a shard's URL. */
  readonly followsQueries?: boolean
  /** Which level the client has from an earlier connection to this room, and how many of its bytes. */
  readonly level?: readonly [hash: number, have: number]
}

/** Confirms a piece of a frame that has asked for it. */
export interface TookMessage {
  readonly t: 'took'
}

/** Says how many bytes of the room's level have arrived. */
export interface LevelMessage {
  readonly t: 'level'
  readonly have: number
}

export interface LeaveMessage {
  readonly t: 'leave'
}

/** Asks for a full frame, because the client cannot decode anything else. */
export interface FullMessage {
  readonly t: 'full'
}

/** The answer to a notice with `confirm`: the client has sent its last input. */
export interface StoppedMessage {
  readonly t: 'stopped'
}

/** Asks for the server's time. The client sends several after the welcome to set its clock, and later single ones. */
export interface PingMessage {
  readonly t: 'ping'
  readonly id: number
}

export interface PongMessage {
  readonly t: 'pong'
  readonly id: number
  /** The server's time in milliseconds when it answered. */
  readonly serverMs: number
}

/**
 * A message of a type that the game declared. Client and server can send it. `i` is the index of the type, and `v` has
 * the values of its fields (see message-codec.ts).
 */
export interface TypedMessage {
  readonly t: 'msg'
  readonly i: number
  readonly v: readonly unknown[]
}

export interface WelcomeMessage {
  readonly t: 'welcome'
  /** The player's seat, or 0 for a spectator. */
  readonly seat: number
  readonly roomId: string
  readonly tickRate: number
  /**
   * The time on the server's clock at which tick 0 was due, in milliseconds. `serverNowMs` is the time on that clock
   * when the server sent this message.
   */
  readonly epochMs: number
  readonly serverNowMs: number
  /** The newest tick that the server has computed. */
  readonly tick: number
  readonly seed: number
  /** Identifies the player. All clients may know it. */
  readonly playerId: string
  /**
   * The secret with which this player can return to its seat. Empty if the player cannot return, or if its previous
   * secret remains valid (then `resumed` and `graceMs` are set).
   */
  readonly resume: string
  /** True if the player has returned to its earlier seat. */
  readonly resumed?: boolean
  /** How long the seat is kept after the connection was lost. 0 if left out. */
  readonly graceMs?: number
  readonly attributes: PlainObject
  /**
   * Seat and attributes of the players, including the receiver. If there are many, the rest follow in `attr` messages.
   */
  readonly players: readonly (readonly [seat: number, attributes: PlainObject])[]
  /** The ids of these players. Older servers leave it out. */
  readonly ids?: readonly (readonly [seat: number, id: string])[]
  /** False for those whose connection is lost, and whose seat is kept. True if left out. */
  readonly connected?: readonly (readonly [seat: number, isConnected: boolean])[]
  readonly maxPlayers: number
  /** The longest time by which the server rewinds to judge a shot, in milliseconds; 500 if left out. */
  readonly maxRewindMs?: number
  /**
   * Each server that takes over the room gets a higher epoch (see room-epoch.ts). Left out if the server is not part of
   * a cluster.
   */
  readonly epoch?: EpochTriple
  /**
   * How many messages of this player have arrived at the server; 0 if left out. The client must send all later ones
   * again.
   */
  readonly heard?: number
  /**
   * Only with `resumed`. The server sends its latest game messages again, and this is how many it had sent before the
   * first of them. So the client can skip those that it already has.
   */
  readonly said?: number
  /** Addresses of the servers that can continue the room if this one dies, best first. */
  readonly standby?: readonly string[]
  /**
   * How many game messages the client may send before the server confirms them. If left out, it is an older server,
   * which ends the connection if more than 64 wait for one tick, or if more than 400 come in a second.
   */
  readonly ahead?: number
  /** The attributes with which the lobby made the room. Left out if there are none, and for spectators. */
  readonly created?: PlainObject
  /** True if the client's inputs may hold on this link, so that it can leave out unchanged ones. */
  readonly holdsInputs?: boolean
  /** Only in a game with bodies: the revision of the physics that the room uses; 1 if left out. */
  readonly physicsRevision?: number
}

/** Tells the client that its first `heard` messages were applied for good, so it never has to send them again. */
export interface GotMessage {
  readonly t: 'got'
  readonly heard: number
}

/**
 * A new list of addresses of the servers that can continue the room if this one dies, best first. It replaces the
 * earlier list.
 */
export interface StandbyMessage {
  readonly t: 'standby'
  readonly urls: readonly string[]
}

/**
 * The room is about to move to the server at `url`. The client should connect there in advance, with `prepare` in its
 * hello. If `url` is empty, the room does not move after all.
 */
export interface MovingMessage {
  readonly t: 'moving'
  readonly url: string
}

/** The answer to a hello with `prepare`, which a client sends to the server that a room will move to. */
export interface ReadyMessage {
  readonly t: 'ready'
}

/**
 * Another server of the cluster runs this room, at `url`. The server that sends this message then closes the
 * connection.
 */
export interface MovedMessage {
  readonly t: 'moved'
  readonly url: string
  readonly room: string
  readonly epoch?: EpochTriple
}

/** A prior that the server has learned (see learned-prior.ts). The head of a frame says when it starts to use it. */
export interface PriorMessage {
  readonly t: 'prior'
  readonly entries: Uint8Array
}

/**
 * The room runs this many ticks at once, when a tick that is a multiple of `ticks` is due. So the client may keep its
 * inputs until it has made the one for such a tick. With 1, and on each new connection, it sends them at once.
 */
export interface GroupMessage {
  readonly t: 'group'
  readonly ticks: number
}

/** Where the rules have sent a player. It comes with the code KICKED, which older pages know. Parsers return TRAVEL. */
export interface Travel {
  readonly game: string
  readonly room: string
  /** The client lays these over the `options` of its hello. */
  readonly options?: PlainObject
  /** Only for a player who came by ticket: one for the destination, and one for the way back. */
  readonly ticket?: string
  readonly back?: string
}

/** The hello was refused. The server then closes the connection. */
export interface RefusedMessage {
  readonly t: 'refused'
  readonly to?: Travel
  readonly code: NetErrorCode
  readonly message: string
}

/**
 * Attributes that changed in `tick`. In `players`, a seat that the client does not know yet is a new player, and null
 * means that the player has left.
 */
export interface AttributesMessage {
  readonly t: 'attr'
  readonly tick: number
  readonly room?: AttributePatch
  readonly players?: readonly (readonly [seat: number, patch: AttributePatch | null])[]
  /** The ids of new players. Older servers leave it out. */
  readonly ids?: readonly (readonly [seat: number, id: string])[]
  /** Players who have lost their connection, or are back. New players are connected if they are not listed here. */
  readonly connected?: readonly (readonly [seat: number, isConnected: boolean])[]
}

/** The reason why the server closes the connection after this message. */
export interface ByeMessage {
  readonly t: 'bye'
  readonly to?: Travel
  /** Where the match goes on in another version of the game. */
  readonly url?: string
  readonly code: NetErrorCode
  readonly message: string
}

export type NoticeKind = 'paused' | 'resumed' | 'stopping' | 'warning' | 'timeline'

/** Information about the room that players may want to see. */
export interface NoticeMessage {
  readonly t: 'notice'
  readonly kind: NoticeKind
  readonly message?: string
  /** Only for the kind `stopping`: the server stops within this many milliseconds. */
  readonly ms?: number
  /** Only for the kind `stopping`: other servers run a new version of the game, which the page gets by a reload. */
  readonly newVersion?: boolean
  /** Only for the kind `paused`: the client answers with `stopped`. */
  readonly confirm?: boolean
  /**
   * Replaces the `epochMs` of the welcome message, because ticks are now due at other times. Only for the kinds
   * `timeline` and `resumed`.
   */
  readonly epochMs?: number
  /** True for a warning that counts as one of the game's messages, because the client asked for that in its hello. */
  readonly counted?: boolean
}

/** The server sends no frame after that of `tick`, until the world changes or the client sends `wake`. */
export interface RestMessage {
  readonly t: 'rest'
  readonly tick: number
}

export interface WakeMessage {
  readonly t: 'wake'
}

/** Comes before the welcome of a server with accounts. The client keeps the secret for its next hellos. */
interface GuestMessage {
  readonly t: 'guest'
  readonly secret: string
}

export type ClientMessage =
  | WakeMessage
  | HelloMessage
  | LeaveMessage
  | TypedMessage
  | FullMessage
  | StoppedMessage
  | PingMessage
  | LevelMessage
  | TookMessage
export type ServerMessage =
  | WelcomeMessage
  | GuestMessage
  | MovedMessage
  | RefusedMessage
  | AttributesMessage
  | TypedMessage
  | ByeMessage
  | NoticeMessage
  | PongMessage
  | GotMessage
  | StandbyMessage
  | MovingMessage
  | ReadyMessage
  | PriorMessage
  | RestMessage
  | GroupMessage

export const MAX_SPECTATOR_DELAY_MS = 120_000
/** The inputs of a group fit into one message. */
export const MAX_GROUP_TICKS = 12

const MAX_SEAT = 1000
const MAX_PLAYER_ID_LENGTH = 64
const MAX_RESUME_LENGTH = 256
const MAX_TICKET_LENGTH = 2048
const MAX_AUTH_LENGTH = 8192
const MAX_SCRIPT_LENGTH = 128
const MAX_URL_LENGTH = 2048
const MAX_STANDBYS = 4
const MAX_MESSAGE_TYPES = 64
const MAX_MESSAGE_FIELDS = 16
const NOTICE_KINDS: readonly NoticeKind[] = ['paused', 'resumed', 'stopping', 'warning', 'timeline']
const MAX_TEXT_LENGTH = 1000
const MAX_TICK = 0x7fff_ffff
const MAX_MS = 2 ** 53
const MAX_COUNT = 2 ** 53 - 1
const ROOM_ID = /^[A-Za-z0-9_-]{1,64}$/
const GAME_ID = /^[a-z0-9][a-z0-9-]{0,39}$/

type Fields = Readonly<Record<string, unknown>>

export function isRoomId(value: unknown): value is string {
  return typeof value === 'string' && ROOM_ID.test(value)
}

export function parseClientMessage(value: unknown): Parsed<ClientMessage> {
  if (!isObject(value)) return refuse('it must be a map')
  switch (value.t) {
    case 'hello':
      return parseHello(value)
    case 'leave':
      return accept({ t: 'leave' })
    case 'stopped':
      return accept({ t: 'stopped' })
    case 'full':
      return accept({ t: 'full' })
    case 'msg':
      return parseTyped(value)
    case 'ping':
      return parsePing(value)
    case 'wake':
      return accept({ t: 'wake' })
    case 'took':
      return accept({ t: 'took' })
    case 'level':
      return take<LevelMessage>('level', value, { have: isCount })
    default:
      return refuseType(value.t)
  }
}

export function parseServerMessage(value: unknown): Parsed<ServerMessage> {
  if (!isObject(value)) return refuse('it must be a map')
  switch (value.t) {
    case 'welcome':
      return parseWelcome(value)
    case 'moved':
      return take<MovedMessage>('moved', value, MOVED)
    case 'refused':
    case 'bye':
      return parseEnd(value, value.t)
    case 'attr':
      return take<AttributesMessage>('attr', value, ATTRIBUTES)
    case 'msg':
      return parseTyped(value)
    case 'notice':
      return take<NoticeMessage>('notice', value, NOTICE)
    case 'pong':
      return take<PongMessage>('pong', value, PONG)
    case 'got':
      return take<GotMessage>('got', value, GOT)
    case 'standby':
      return take<StandbyMessage>('standby', value, STANDBY)
    case 'moving':
      return take<MovingMessage>('moving', value, MOVING)
    case 'prior':
      return take<PriorMessage>('prior', value, PRIOR)
    case 'rest':
      return take<RestMessage>('rest', value, { tick: whole(0, MAX_TICK) })
    case 'group':
      return take<GroupMessage>('group', value, { ticks: whole(1, MAX_GROUP_TICKS) })
    case 'guest':
      return take<GuestMessage>('guest', value, { secret: text(MAX_RESUME_LENGTH) })
    case 'ready':
      return accept({ t: 'ready' })
    default:
      return refuseType(value.t)
  }
}

function isMs(value: unknown): value is number {
  return typeof value === 'number' && Math.abs(value) <= MAX_MS
}

const isResume = (value: unknown): value is string => isText(value, MAX_RESUME_LENGTH)
const isTicket = (value: unknown): value is string => isText(value, MAX_TICKET_LENGTH)
const isAuth = (value: unknown): value is string => isText(value, MAX_AUTH_LENGTH)
const isScript = (value: unknown): value is string => isText(value, MAX_SCRIPT_LENGTH)
const isBoolean = (value: unknown): value is boolean => typeof value === 'boolean'
const isDelay = (value: unknown): value is number => isMs(value) && value >= 0 && value <= MAX_SPECTATOR_DELAY_MS
const isDuration = (value: unknown): value is number => isMs(value) && value >= 0
const isCount = (value: unknown): value is number => isWhole(value, 0, MAX_COUNT)
const isHeldLevel = (value: unknown): value is [number, number] =>
  Array.isArray(value) && value.length === 2 && value.every(isCount)
const isGameId = (value: unknown): value is string => typeof value === 'string' && GAME_ID.test(value)

function parseHello(value: Fields): Parsed<HelloMessage> {
  const { protocol, game, schema, room, create, resume, ticket, auth, guest, options, spectate, epoch } = value
  const { heard, prepare, countsWarnings, takesPriors, takesPieces, takesRests, script, build, created, level } = value
  if (!isWhole(protocol, 0, 0xffff)) return refuse('hello.protocol must be a whole number from 0 to 65535')
  if (!isGameId(game)) return refuse('hello.game must be 1 to 40 of a-z, 0-9 and "-", and not begin with "-"')
  if (!isWhole(schema, 0, 0xffff_ffff)) return refuse('hello.schema must be a whole number from 0 to 4294967295')
  if (!isOptional(room, isRoomId)) return refuse('hello.room must be 1 to 64 letters, digits, "_" and "-"')
  if (!isOptional(create, isBoolean)) return refuse('hello.create must be a boolean')
  if (!isOptional(resume, isResume))
    return refuse(`hello.resume must be a text of up to ${MAX_RESUME_LENGTH} characters`)
  if (!isOptional(guest, isResume)) return refuse(`hello.guest must be a text of up to ${MAX_RESUME_LENGTH} characters`)
  if (!isOptional(ticket, isTicket))
    return refuse(`hello.ticket must be a text of up to ${MAX_TICKET_LENGTH} characters`)
  if (!isOptional(auth, isAuth)) return refuse(`hello.auth must be a text of up to ${MAX_AUTH_LENGTH} characters`)
  if (!isOptional(options, isPlainObject))
    return refuse(`hello.options ${(isObject(options) && plainProblem(options)) || 'must be a plain object'}`)
  if (!isOptional(spectate, isDelay))
    return refuse(`hello.spectate must be a delay from 0 to ${MAX_SPECTATOR_DELAY_MS} ms`)
  if (!isOptional(epoch, isEpochTriple)) return refuse('hello.epoch must be three whole numbers from 0 up')
  if (!isOptional(heard, isCount)) return refuse('hello.heard must be a whole number from 0 up')
  if (!isOptional(prepare, isBoolean)) return refuse('hello.prepare must be a boolean')
  if (!isOptional(countsWarnings, isBoolean)) return refuse('hello.countsWarnings must be a boolean')
  if (!isOptional(takesPriors, isBoolean)) return refuse('hello.takesPriors must be a boolean')
  if (!isOptional(script, isScript))
    return refuse(`hello.script must be a text of up to ${MAX_SCRIPT_LENGTH} characters`)
  if (build !== undefined && !isText(build, MAX_BUILD_NAME))
    return refuse(`hello.build must be a text of up to ${MAX_BUILD_NAME} characters`)
  if (!isOptional(created, isPlainObject)) return refuse('hello.created must be a plain object')
  if (!isOptional(takesPieces, isBoolean)) return refuse('hello.takesPieces must be a boolean')
  const { holdsInputs, takesGroups, followsQueries } = value
  if (!isOptional(followsQueries, isBoolean)) return refuse('hello.followsQueries must be a boolean')
  if (!isOptional(takesGroups, isBoolean)) return refuse('hello.takesGroups must be a boolean')
  if (!isOptional(holdsInputs, isBoolean)) return refuse('hello.holdsInputs must be a boolean')
  if (!isOptional(takesRests, isBoolean)) return refuse('hello.takesRests must be a boolean')
  if (!isOptional(level, isHeldLevel)) return refuse('hello.level must be two whole numbers from 0 up')
  const optional = given({ room, create, resume, ticket, auth, guest, options, spectate, epoch, heard, prepare })
  const page = given({
    holdsInputs,
    countsWarnings,
    takesPriors,
    takesPieces,
    takesRests,
    takesGroups,
    followsQueries,
    script,
    build,
    created,
    level,
  })
  return accept({ t: 'hello', protocol, game, schema, ...optional, ...page })
}

function parsePing({ id }: Fields): Parsed<PingMessage> {
  return isWhole(id, 0, 0xffff) ? accept({ t: 'ping', id }) : refuse('ping.id must be a whole number from 0 to 65535')
}

function parseTyped(value: Fields): Parsed<TypedMessage> {
  const { i, v } = value
  if (!isWhole(i, 0, MAX_MESSAGE_TYPES - 1))
    return refuse(`msg.i must be a whole number from 0 to ${MAX_MESSAGE_TYPES - 1}`)
  if (!Array.isArray(v) || v.length > MAX_MESSAGE_FIELDS)
    return refuse(`msg.v must be a list of up to ${MAX_MESSAGE_FIELDS} values`)
  return accept({ t: 'msg', i, v })
}

/** Checks pairs of a seat and a value. No seat may occur twice. */
const seats =
  <Value>(check: Check<Value>): Check<(readonly [number, Value])[]> =>
  (value): value is (readonly [number, Value])[] => {
    if (!Array.isArray(value) || value.length > MAX_SEAT) return false
    const seen = new Set<unknown>()
    for (const pair of value) {
      if (!Array.isArray(pair) || pair.length !== 2) return false
      if (!isWhole(pair[0], 1, MAX_SEAT) || seen.has(pair[0]) || !check(pair[1])) return false
      seen.add(pair[0])
    }
    return true
  }

function isUrls(value: unknown): value is readonly string[] {
  return Array.isArray(value) && value.length <= MAX_STANDBYS && value.every((url) => isText(url, MAX_URL_LENGTH))
}

const IDS = optional(seats(text(MAX_PLAYER_ID_LENGTH)))
const LINKS = optional(seats(isBoolean))
const PONG: Checks<PongMessage> = { id: whole(0, 0xffff), serverMs: isMs }
const WELCOME: Checks<WelcomeMessage> = {
  seat: whole(0, MAX_SEAT),
  roomId: isRoomId,
  tickRate: whole(1, 240),
  epochMs: isMs,
  serverNowMs: isMs,
  tick: whole(0, MAX_TICK),
  seed: whole(-0x8000_0000, 0xffff_ffff),
  playerId: text(MAX_PLAYER_ID_LENGTH),
  resume: isResume,
  attributes: isPlainObject,
  players: seats(isPlainObject),
  ids: IDS,
  connected: LINKS,
  maxPlayers: whole(1, MAX_SEAT),
  resumed: optional(isBoolean),
  graceMs: optional(isDuration),
  maxRewindMs: optional(isDuration),
  epoch: optional(isEpochTriple),
  heard: optional(isCount),
  said: optional(isCount),
  standby: optional(isUrls),
  ahead: optional(isCount),
  created: optional(isPlainObject),
  holdsInputs: optional(isBoolean),
  physicsRevision: optional(isCount),
}
const GOT: Checks<GotMessage> = { heard: isCount }
const PRIOR: Checks<PriorMessage> = {
  entries: (value): value is Uint8Array => value instanceof Uint8Array && value.length % PRIOR_ENTRY_BYTES === 0,
}
const STANDBY: Checks<StandbyMessage> = { urls: isUrls }
const MOVING: Checks<MovingMessage> = { url: text(MAX_URL_LENGTH) }
const MOVED: Checks<MovedMessage> = { url: text(MAX_URL_LENGTH), room: isRoomId, epoch: optional(isEpochTriple) }
const ATTRIBUTES: Checks<AttributesMessage> = {
  tick: whole(0, MAX_TICK),
  room: optional(isAttributePatch),
  players: optional(seats((value) => value === null || isAttributePatch(value))),
  ids: IDS,
  connected: LINKS,
}
const NOTICE: Checks<NoticeMessage> = {
  kind: (value): value is NoticeKind => NOTICE_KINDS.includes(value as NoticeKind),
  message: optional(text(MAX_TEXT_LENGTH)),
  ms: optional(isMs),
  newVersion: optional(isBoolean),
  confirm: optional(isBoolean),
  epochMs: optional(isMs),
  counted: optional(isBoolean),
}
/** The server checks the other properties when they come back in a hello. */
export const isTravel = (value: unknown): value is Travel =>
  !USES_TRAVEL || (isObject(value) && isGameId(value.game) && isRoomId(value.room))
type EndFields = { readonly to?: Travel; readonly code: string; readonly message: string; readonly url?: string }
/** The code can be any text, because a newer server may have codes that this client does not know. */
const END: Checks<EndFields> = {
  url: optional(text(MAX_URL_LENGTH)),
  to: optional(isTravel),
  code: text(64),
  message: text(MAX_TEXT_LENGTH),
}

function parseWelcome(value: Fields): Parsed<WelcomeMessage> {
  const parsed = take<WelcomeMessage>('welcome', value, WELCOME)
  if (parsed.ok && parsed.message.seat > parsed.message.maxPlayers)
    return refuse('welcome.seat must not be above maxPlayers')
  return parsed
}

function parseEnd<End extends 'refused' | 'bye'>(
  value: Fields,
  t: End,
): Parsed<{ readonly t: End; readonly code: NetErrorCode; readonly message: string }> {
  const parsed = take<EndFields & { readonly t: End }>(t, value, END)
  if (!parsed.ok) return parsed
  const { code, to } = parsed.message
  return accept({ ...parsed.message, code: to ? 'TRAVEL' : isErrorCode(code) ? code : 'INTERNAL' })
}
