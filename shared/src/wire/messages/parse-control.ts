/**
 * Checks the control messages that arrive. The parsers never throw, and return a new object with the known properties
 * only. Unknown properties are ignored, so that a newer peer can send more.
 */

import { FULL_TEXTS } from '#texts'
import type { NetErrorCode } from '../../errors/error.ts'
import { MAX_BUILD_NAME } from '../../game/version.ts'
import { isErrorCode } from '../../link/close-codes.ts'
import { hasOwn } from '../../platform/has-own.ts'
import { PRIOR_ENTRY_BYTES } from '../snapshots/learned-prior.ts'
import { plainProblem } from './assert-plain.ts'
import { isAttributePatch } from './attribute-patch.ts'
import type {
  ByeMessage,
  ClientMessage,
  HelloMessage,
  NoticeKind,
  PingMessage,
  RefusedMessage,
  ServerMessage,
  Travel,
  TypedMessage,
  WelcomeMessage,
} from './control-messages.ts'
import {
  accept,
  type Check,
  type Checks,
  isCount,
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
import { isObject, isPlainObject } from './plain-data.ts'
import { isEpochTriple } from './room-epoch.ts'

export const MAX_SPECTATOR_DELAY_MS = 120_000
/** The inputs of a group fit into one message. */
export const MAX_BATCH_TICKS = 12
export const MAX_MISSED_EVENTS = 256
/** On a congested uplink, a client sends datagrams only for the multiples of this many ticks. */
export const THROTTLED_TICKS = 3

const MAX_SEAT = 1000
const MAX_PLAYER_ID_LENGTH = 64
const MAX_RESUME_LENGTH = 256
const MIN_JOIN_SECRET_LENGTH = 16
const MAX_JOIN_SECRET_LENGTH = 64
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
const ROOM_ID = /^[A-Za-z0-9_-]{1,64}$/
const GAME_ID = /^[a-z0-9][a-z0-9-]{0,39}$/

type Fields = Readonly<Record<string, unknown>>

export function isRoomId(value: unknown): value is string {
  return typeof value === 'string' && ROOM_ID.test(value)
}

export function parseClientMessage(value: unknown): Parsed<ClientMessage> {
  if (!isObject(value)) return refuse(FULL_TEXTS && 'it must be a map')
  switch (value.t) {
    case 'hello':
      return parseHello(value)
    case 'msg':
      return parseTyped(value)
    case 'ping':
      return parsePing(value)
    case 'leave':
    case 'stopped':
    case 'full':
    case 'wake':
    case 'took':
      return accept({ t: value.t })
    case 'held':
      return take<ClientMessage>('held', value, { inputs: whole(0, 0xffff_ffff) })
    case 'level':
      return take<ClientMessage>('level', value, { have: isCount })
    default:
      return refuseType(value.t)
  }
}

export function parseServerMessage(value: unknown): Parsed<ServerMessage> {
  if (!isObject(value)) return refuse(FULL_TEXTS && 'it must be a map')
  const { t } = value
  if (t === 'msg') return parseTyped(value)
  const parsed = isKnown(t) ? take<ServerMessage>(t, value, FROM_SERVER[t]) : refuseType(t)
  if (!parsed.ok) return parsed
  const { message } = parsed
  if (message.t === 'welcome' && message.seat > message.maxPlayers)
    return refuse(FULL_TEXTS && 'welcome.seat must not be above maxPlayers')
  if (message.t !== 'refused' && message.t !== 'bye') return parsed
  // A newer server may have codes that this client does not know.
  return accept({ ...message, code: message.to ? 'TRAVEL' : isErrorCode(message.code) ? message.code : 'INTERNAL' })
}

function isList(value: unknown, max: number): value is unknown[] {
  return Array.isArray(value) && value.length <= max
}

function isMs(value: unknown): value is number {
  return typeof value === 'number' && Math.abs(value) <= MAX_MS
}

const isResume = (value: unknown): value is string => isText(value, MAX_RESUME_LENGTH)
const isBoolean = (value: unknown): value is boolean => typeof value === 'boolean'
const isDelay = (value: unknown): value is number => isMs(value) && value >= 0 && value <= MAX_SPECTATOR_DELAY_MS
const isDuration = (value: unknown): value is number => isMs(value) && value >= 0
const isCachedLevel = (value: unknown): value is [number, number] =>
  Array.isArray(value) && value.length === 2 && value.every(isCount)
const isWatched = (value: unknown): value is [number, number, number, number] =>
  Array.isArray(value) && value.length === 4 && value.every(Number.isSafeInteger)
const isJoinSecret = (value: unknown): value is string =>
  typeof value === 'string' && value.length >= MIN_JOIN_SECRET_LENGTH && value.length <= MAX_JOIN_SECRET_LENGTH
const isGameId = (value: unknown): value is string => typeof value === 'string' && GAME_ID.test(value)

/** A check, and what its refusal asks for. */
type Demand = readonly [check: Check<unknown>, what: string]

/** In a function, so that pages, which get no hello, do not load it. */
function demandsOfHello(): Readonly<Record<Exclude<keyof HelloMessage, 't'>, Demand>> {
  const flag: Demand = [optional(isBoolean), 'a boolean']
  const object: Demand = [optional(isPlainObject), 'a plain object']
  const textOf = (max: number): Demand => [optional(text(max)), `a string of up to ${max} characters`]
  return {
    protocol: [whole(0, 0xffff), 'a whole number from 0 to 65535'],
    game: [isGameId, '1 to 40 of a-z, 0-9 and "-", and not begin with "-"'],
    schema: [whole(0, 0xffff_ffff), 'a whole number from 0 to 4294967295'],
    room: [optional(isRoomId), '1 to 64 letters, digits, "_" and "-"'],
    create: flag,
    resume: textOf(MAX_RESUME_LENGTH),
    previous: textOf(MAX_RESUME_LENGTH),
    joinSecret: [
      optional(isJoinSecret),
      `a string of ${MIN_JOIN_SECRET_LENGTH} to ${MAX_JOIN_SECRET_LENGTH} characters`,
    ],
    repeats: [optional(isCount), 'a whole number from 0 up'],
    ticket: textOf(MAX_TICKET_LENGTH),
    auth: textOf(MAX_AUTH_LENGTH),
    guest: textOf(MAX_RESUME_LENGTH),
    options: object,
    spectate: [optional(isDelay), `a delay from 0 to ${MAX_SPECTATOR_DELAY_MS} ms`],
    epoch: [optional(isEpochTriple), 'three whole numbers from 0 up'],
    heard: [optional(isCount), 'a whole number from 0 up'],
    prepare: flag,
    keepsOld: flag,
    probes: flag,
    overflow: flag,
    switches: flag,
    direct: flag,
    takesWatch: flag,
    takesQuiet: flag,
    development: flag,
    script: textOf(MAX_SCRIPT_LENGTH),
    build: textOf(MAX_BUILD_NAME),
    created: object,
    level: [optional(isCachedLevel), 'two whole numbers from 0 up'],
    watched: [optional(isWatched), 'four whole numbers'],
  }
}

function parseHello(value: Fields): Parsed<HelloMessage> {
  const hello: Record<string, unknown> = { t: 'hello' }
  for (const [name, [check, what]] of Object.entries(demandsOfHello())) {
    const there = value[name]
    const inside = name === 'options' && isObject(there) && plainProblem(there)
    if (!check(there)) return refuse(`hello.${name} ${inside || `must be ${what}`}`)
    if (there !== undefined) hello[name] = there
  }
  return accept(hello as unknown as HelloMessage)
}

function parsePing({ id, ack, drift, asksLoss }: Fields): Parsed<PingMessage> {
  if (!isWhole(id, 0, 0xffff)) return refuse('ping.id must be a whole number from 0 to 65535')
  if (ack !== undefined && !isWhole(ack, 0, MAX_TICK)) return refuse('ping.ack must be a tick')
  if (drift !== undefined && !isWhole(drift, -50, 50)) return refuse('ping.drift must be a whole number from -50 to 50')
  if (asksLoss !== undefined && !isBoolean(asksLoss)) return refuse('ping.asksLoss must be true or false')
  return accept({
    t: 'ping',
    id,
    ...(ack !== undefined && { ack }),
    ...(drift ? { drift } : {}),
    ...(asksLoss && { asksLoss }),
  })
}

function parseTyped(value: Fields): Parsed<TypedMessage> {
  const { i, v } = value
  if (!isWhole(i, 0, MAX_MESSAGE_TYPES - 1))
    return refuse(FULL_TEXTS && `msg.i must be a whole number from 0 to ${MAX_MESSAGE_TYPES - 1}`)
  if (!isList(v, MAX_MESSAGE_FIELDS))
    return refuse(FULL_TEXTS && `msg.v must be a list of up to ${MAX_MESSAGE_FIELDS} values`)
  return accept({ t: 'msg', i, v })
}

/** Checks pairs of a seat and a value. No seat may occur twice. */
const seats =
  <Value>(check: Check<Value>): Check<(readonly [number, Value])[]> =>
  (value): value is (readonly [number, Value])[] => {
    if (!isList(value, MAX_SEAT)) return false
    const seen = new Set<unknown>()
    for (const pair of value) {
      if (!Array.isArray(pair) || pair.length !== 2) return false
      if (!isWhole(pair[0], 1, MAX_SEAT) || seen.has(pair[0]) || !check(pair[1])) return false
      seen.add(pair[0])
    }
    return true
  }

function isUrls(value: unknown): value is readonly string[] {
  return isList(value, MAX_STANDBYS) && value.every(text(MAX_URL_LENGTH))
}

/** Checks the `events` of a `missed` message. */
export function isEventList(value: unknown): value is number[][] {
  return (
    isList(value, MAX_MISSED_EVENTS) && value.every((event) => Array.isArray(event) && event.every(Number.isInteger))
  )
}

const IDS = optional(seats(text(MAX_PLAYER_ID_LENGTH)))
const LINKS = optional(seats(isBoolean))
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
  guest: optional(isResume),
  graceMs: optional(isDuration),
  restartMs: optional(isDuration),
  maxRewindMs: optional(isDuration),
  maxInputWaitMs: optional(isDuration),
  epoch: optional(isEpochTriple),
  heard: optional(isCount),
  ahead: optional(isCount),
  said: optional(isCount),
  watched: optional(Array.isArray),
  standby: optional(isUrls),
  created: optional(isPlainObject),
  holdsInputs: optional(isBoolean),
  hidesInputs: optional(isBoolean),
  mixesKeys: optional(isBoolean),
  idSecret: optional(Array.isArray),
  sendsView: optional(isBoolean),
  beatMs: optional(isCount),
  lacksWebRtc: optional(isBoolean),
}
/** The server checks the other properties when they come back in a hello. */
export const isTravel = (value: unknown): value is Travel =>
  isObject(value) && isGameId(value.game) && isRoomId(value.room)
const END: Checks<Omit<RefusedMessage, 't'> & ByeMessage> = {
  url: optional(text(MAX_URL_LENGTH)),
  to: optional(isTravel),
  parked: optional(isBoolean),
  mayReturn: optional(isBoolean),
  retryAfterMs: optional(isDuration),
  region: optional(text(16)),
  // `parseServerMessage` replaces any other text.
  code: text(64) as Check<NetErrorCode>,
  message: text(MAX_TEXT_LENGTH),
}
type Checked = Exclude<ServerMessage, TypedMessage>
const FROM_SERVER: { readonly [Message in Checked as Message['t']]: Checks<Message> } = {
  welcome: WELCOME,
  refused: END,
  bye: END,
  moved: {
    url: text(MAX_URL_LENGTH),
    room: isRoomId,
    epoch: optional(isEpochTriple),
    mayBeSeated: optional(isBoolean),
  },
  attr: {
    tick: whole(0, MAX_TICK),
    room: optional(isAttributePatch),
    players: optional(seats((value) => value === null || isAttributePatch(value))),
    ids: IDS,
    connected: LINKS,
  },
  notice: {
    kind: (value): value is NoticeKind => NOTICE_KINDS.includes(value as NoticeKind),
    message: optional(text(MAX_TEXT_LENGTH)),
    ms: optional(isMs),
    newVersion: optional(isBoolean),
    confirm: optional(isBoolean),
    epochMs: optional(isMs),
    counted: optional(isBoolean),
  },
  pong: { id: whole(0, 0xffff), serverMs: isMs, losesInputs: optional(isBoolean) },
  got: { heard: isCount, inherited: optional(isCount) },
  standby: { urls: isUrls, graceMs: optional(isDuration) },
  moving: { url: text(MAX_URL_LENGTH) },
  prior: {
    entries: (value): value is Uint8Array => value instanceof Uint8Array && value.length % PRIOR_ENTRY_BYTES === 0,
  },
  missed: { tick: whole(0, MAX_TICK), events: isEventList, ownEnd: isCount, othersEnd: isCount },
  rest: { tick: whole(0, MAX_TICK) },
  group: { reserveMs: optional(isDuration), ticks: whole(1, MAX_BATCH_TICKS) },
  guest: { secret: isResume },
  ready: {},
}
const isKnown = (t: unknown): t is Checked['t'] => typeof t === 'string' && hasOwn(FROM_SERVER, t)
