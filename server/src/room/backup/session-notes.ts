/**
 * Session notes describe what a tick has changed besides the simulation: players' sessions, timers, effects and so on.
 * Standbys need them to continue the room. Players' attributes are in the journal instead.
 *
 * standby-recorder.ts writes the notes, session-ledger.ts collects them on a standby, and restore-room.ts puts them
 * into the room that continues. A new field must be optional, because older shards do not send it.
 *
 * Applying a note twice does no harm. This can happen after a keyframe, which is a complete copy of the room: the next
 * tick may repeat changes that the copy already contains.
 */

import {
  ByteReader,
  ByteWriter,
  decodeControl,
  encodeControl,
  GAME_DESCRIPTION,
  type GameDescription,
  is,
  isCount,
  isPlainObject,
  isRecord,
  isTravel,
  optional,
  type PlainObject,
  readerOf,
  record,
  SERVER_CONTROL_LIMITS,
  type Travel,
} from '@tickmesh/shared/internal'
import type { RoomListing } from '../attributes/room-listing.ts'
import type { SecretHashes } from '../players/resume-token.ts'
import { SAVE_CHECKS, SAVES_HEAD, type SaveNote, type SavesHead } from './save-notes.ts'

/** Describes a player who has joined. The journal contains only the player's id. */
export interface WhoNote {
  readonly id: string
  readonly identity?: unknown
  readonly options?: unknown
  readonly ticketId?: string
  /** True for a bot of the room's shard. Older shards do not say it. */
  readonly isBot?: boolean
}

export interface AwayNote {
  readonly code: string
  readonly message: string
  /** Until when the player's seat is kept, in ms of cluster time. */
  readonly untilMs: number
  /** The first tick without the player. Older shards do not send it. */
  readonly sinceTick?: number
}

/** An effect that is not done yet, as standbys know it. */
export interface PendingEffect {
  readonly id: string
  /** The tick that started the effect. The effect runs once all standbys have this tick. */
  readonly tick: number
  readonly name: string
  readonly data: unknown
  /** Effects with the same name and key run one after the other, and newer ones replace those that wait. */
  readonly key?: string | undefined
}

/** A timer that runs a function of `rules.timers`. */
export interface NamedTimer {
  readonly id: number
  readonly dueTick: number
  /** The timer runs again each time after this many ticks. 0: it runs only once. */
  readonly everyTicks: number
  readonly name: string
  readonly data: unknown
}

/** A player who went to another room. Its resume token gets the destination until `untilMs`, in cluster time. */
export interface Departure extends SecretHashes {
  readonly player: string
  readonly to: Travel
  readonly untilMs: number
}

/** A room and its standbys keep this many of the newest departures. */
export const MAX_DEPARTURES = 1_000

export type SessionNote =
  | SaveNote
  | readonly ['who', seat: number, WhoNote]
  | readonly ['gone', seat: number]
  | readonly ['travel', Departure]
  /** SHA-256 hashes of the newest resume token that the client surely has, and of the newest one that was sent. */
  | readonly ['secrets', seat: number, known: Uint8Array | null, newest: Uint8Array | null]
  /** The player's connection was lost. If the last value is null, the player is back. */
  | readonly ['away', seat: number, AwayNote | null]
  /** The player has sent its first usable input. */
  | readonly ['played', seat: number]
  /** How many of this client's messages the game has handled in total. */
  | readonly ['heard', seat: number, count: number]
  /** The game's message number `count` to this client, packed. Standbys keep the newest of each seat, up to 64 kB. */
  | readonly ['said', seat: number, count: number, Uint8Array]
  /** `room.schedule` has started a timer, or a repeating timer has run. */
  | readonly ['timer', id: number, dueTick: number, everyTicks: number, name: string, data: unknown]
  /** A named timer was cancelled, or has run for the last time. */
  | readonly ['timer-off', id: number]
  /** The game has started an effect. It runs once all standbys have this note. Older shards ignore the key. */
  | readonly ['effect', id: string, tick: number, name: string, data: unknown, key?: string]
  | readonly ['effect-done', id: string]
  /** The state of the random number generator behind `room.random`. */
  | readonly ['random', number, number, number, number]
  /** How the lobby shows the room. */
  | readonly ['listing', RoomListing | null]
  /** A seat was reserved for a ticket, until `untilMs` in cluster time. */
  | readonly ['reserve', seat: number, ticketId: string, untilMs: number]
  | readonly ['unreserve', seat: number]
  /** The match ends with this tick, and no shard continues it. But its effects still have to run. */
  | readonly ['closing', message: string]

/** The part of a room's complete copy (keyframe) that describes the room. Only `restsUntil` changes over time. */
export interface StandbyHead {
  readonly game: string
  readonly schema: number
  /** Identifies the build of the game's code. A shard with another build cannot compute the room's ticks. */
  readonly build: string
  /** The game's build name, if it has one. With the schema, it is the version of the match. */
  readonly buildName?: string
  readonly tickRate: number
  readonly worldInts: number
  readonly historyTicks: number
  readonly secretSeed: number
  readonly publicSeed: number
  /** Plain data from the client that created the room in the lobby. */
  readonly created: PlainObject
  /** What another version of the game needs to read the copy. Standbys do not get it. */
  readonly definition?: GameDescription
  /** The build for which the rules have `upgrade.back`. It must not take the match without the values of those functions. */
  readonly backTo?: string
  /** Only in a game with bodies: the revision of the physics that the room uses; 1 if left out. */
  readonly physicsRevision?: number
  /** Only if the room rests: the next tick that is sure to run. This is no note, because older shards refuse unknown notes. */
  readonly restsUntil?: number
  /** Only if the room saves. */
  readonly saves?: SavesHead
}

/** Size limits of one note. They are large because a `said` note contains a whole message. */
const NOTE_LIMITS = { ...SERVER_CONTROL_LIMITS, maxBytes: 327_680, maxStringBytes: 270_336 }
const MAX_NOTES = 262_144
const HASH_BYTES = 32
const MAX_TEXT = 4_096
const NOTHING = new Uint8Array(0)

export function effectNote({ id, tick, name, data, key }: PendingEffect): SessionNote {
  return key === undefined ? ['effect', id, tick, name, data ?? null] : ['effect', id, tick, name, data ?? null, key]
}

export function timerNote({ id, dueTick, everyTicks, name, data }: NamedTimer): SessionNote {
  return ['timer', id, dueTick, everyTicks, name, data ?? null]
}

/** Throws BAD_ARGUMENT if a note contains something other than plain data. */
export function packNotes(notes: readonly SessionNote[]): Uint8Array {
  if (notes.length === 0) return NOTHING
  const packed = notes.map((note) => encodeControl(note, NOTE_LIMITS))
  const bytes = new Uint8Array(packed.reduce((sum, { length }) => sum + length + 5, 5))
  const writer = new ByteWriter().start(bytes)
  writer.varint(packed.length)
  for (const one of packed) {
    writer.varint(one.length)
    writer.raw(one)
  }
  return bytes.slice(0, writer.position)
}

export function isPackable(value: unknown): boolean {
  try {
    encodeControl(value, SERVER_CONTROL_LIMITS)
    return true
  } catch {
    return false
  }
}

/** Returns undefined if the bytes are damaged. The notes are copies, so `bytes` can be reused afterwards. */
export function unpackNotes(bytes: Uint8Array): SessionNote[] | undefined {
  const notes: SessionNote[] = []
  if (bytes.length === 0) return notes
  const reader = new ByteReader().start(bytes)
  const count = reader.varint()
  if (!reader.ok || count > MAX_NOTES) return undefined
  for (let i = 0; i < count; i++) {
    const length = reader.varint()
    if (!reader.ok || length > reader.left) return undefined
    const decoded = decodeControl(reader.raw(length), NOTE_LIMITS)
    if (!decoded.ok || !isSessionNote(decoded.value)) return undefined
    notes.push(decoded.value)
  }
  return reader.ok && reader.left === 0 ? notes : undefined
}

/** Throws BAD_ARGUMENT if `head` contains something other than plain data. */
export function packHead(head: StandbyHead): Uint8Array {
  return encodeControl(head, SERVER_CONTROL_LIMITS)
}

export function unpackHead(bytes: Uint8Array): StandbyHead | undefined {
  const decoded = decodeControl(bytes, SERVER_CONTROL_LIMITS)
  return decoded.ok ? readHead(decoded.value) : undefined
}

const readHead = readerOf(
  record<StandbyHead>({
    game: is(isText),
    schema: is(isCount),
    build: is(isText),
    buildName: optional(is(isText)),
    tickRate: is(isCount),
    worldInts: is(isCount),
    historyTicks: is(isCount),
    secretSeed: is(isWord),
    publicSeed: is(isWord),
    created: is(isPlainObject),
    // The game's own version needs no description, so an unreadable one only counts as missing.
    definition: readerOf(GAME_DESCRIPTION),
    backTo: optional(is(isText)),
    physicsRevision: optional(is(isCount)),
    restsUntil: optional(is(isCount)),
    saves: optional(SAVES_HEAD),
  }),
)

/** For each kind of note: the function that checks its values. */
const CHECKS: { readonly [Kind in SessionNote[0]]: (fields: readonly unknown[]) => boolean } = {
  ...SAVE_CHECKS,
  who: ([seat, who]) => isSeat(seat) && isWho(who),
  gone: ([seat]) => isSeat(seat),
  travel: ([one]) =>
    isMap(one) &&
    isText(one.player) &&
    isHash(one.known) &&
    isHash(one.newest) &&
    isTravel(one.to) &&
    isNumber(one.untilMs),
  secrets: ([seat, known, newest]) => isSeat(seat) && isHash(known) && isHash(newest),
  away: ([seat, away]) => isSeat(seat) && (away === null || isAway(away)),
  played: ([seat]) => isSeat(seat),
  heard: ([seat, count]) => isSeat(seat) && isCount(count),
  said: ([seat, count, bytes]) => isSeat(seat) && isCount(count) && bytes instanceof Uint8Array,
  timer: ([id, due, every, name]) => isCount(id) && isCount(due) && isCount(every) && isText(name),
  'timer-off': ([id]) => isCount(id),
  effect: ([id, tick, name, , key]) =>
    isText(id) && isCount(tick) && isText(name) && (key === undefined || isText(key)),
  'effect-done': ([id]) => isText(id),
  random: (words) => words.length === 4 && words.every(isWord),
  listing: ([listing]) => listing === null || isPlainObject(listing),
  reserve: ([seat, ticketId, untilMs]) => isSeat(seat) && isText(ticketId) && isNumber(untilMs),
  unreserve: ([seat]) => isSeat(seat),
  closing: ([message]) => isText(message),
}

function isSessionNote(value: unknown): value is SessionNote {
  if (!Array.isArray(value) || typeof value[0] !== 'string' || !Object.hasOwn(CHECKS, value[0])) return false
  return CHECKS[value[0] as SessionNote[0]](value.slice(1))
}

function isWho(value: unknown): value is WhoNote {
  if (!isMap(value)) return false
  return isText(value.id) && (value.ticketId === undefined || isText(value.ticketId))
}

function isAway(value: unknown): value is AwayNote {
  if (!isMap(value)) return false
  const { code, message, untilMs, sinceTick } = value
  return isText(code) && isText(message) && isNumber(untilMs) && (sinceTick === undefined || isCount(sinceTick))
}

function isMap(value: unknown): value is Readonly<Record<string, unknown>> {
  return isRecord(value) && !(value instanceof Uint8Array)
}

function isHash(value: unknown): boolean {
  return value === null || (value instanceof Uint8Array && value.length === HASH_BYTES)
}

function isSeat(value: unknown): boolean {
  return isCount(value) && value >= 1 && value <= 1000
}

function isWord(value: unknown): value is number {
  return typeof value === 'number' && Number.isInteger(value) && value >= -0x8000_0000 && value <= 0xffff_ffff
}

function isNumber(value: unknown): value is number {
  return typeof value === 'number' && Number.isFinite(value)
}

function isText(value: unknown): value is string {
  return typeof value === 'string' && value.length <= MAX_TEXT
}
