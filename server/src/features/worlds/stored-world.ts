/**
 * Turns the world of a persistent room into the text that is saved, and back. The row's version is that of this format.
 *
 * A *line* is a CRC-32 in 8 hex digits, and then base64. The first line has a packed keyframe, which describes its game, and
 * has no players. In the text of a world in pieces, each further line has a patch for the result of the lines before it.
 */

import { NetError } from '@tickmesh/shared'
import {
  crc32,
  decodeControl,
  type EvictedSeats,
  encodeControl,
  gameFromDescription,
  type IncrementalWork,
  is,
  isCount,
  messageOf,
  optional,
  readerOf,
  record,
  runToCompletion,
  UpgradeRefusal,
} from '@tickmesh/shared/internal'
import { unpackHead } from '../../room/backup/keyframe-header.ts'
import { ReplicaStateTables } from '../../room/backup/replica-state-tables.ts'
import { RoomReplica } from '../../room/backup/room-replica.ts'
import { unpackNotes } from '../../room/backup/state-change-codec.ts'
import {
  addWayBack,
  type MovingRoom,
  type NextVersion,
  originOf,
  upgradeReplica,
} from '../../room/backup/upgrade-room.ts'
import { EFFECTS } from '../../room/effects/replicated-side-effects.ts'
import { LAST_TICK } from '../../room/lifecycle/room-close-policy.ts'
import { isPresent, releaseEntities, setPresent } from '../../room/match/seat-presence.ts'
import { TIMERS } from '../../room/rules/tick-timers.ts'
import type { KickRow } from '../../room/seats/kicks-state.ts'
import { SAVED_SEATS, type SavedSeat } from '../../room/seats/saved-seats-state.ts'
import type { Content } from '../../store/store-api.ts'
import type { WorldWake } from '../../store/wake-api.ts'
import { IN_PIECES, PIECE_LETTERS } from '../../store/world-pieces.ts'
import { applyPatch } from './byte-patch.ts'
import { passedMs, wakeOf } from './world-time.ts'

/** Node and browsers both have these functions. */
declare function btoa(binary: string): string
declare function atob(base64: string): string

/** A world in pieces that a save has yet to send has only `bytes`. */
export interface PackedWorld extends Content {
  readonly bytes?: Uint8Array
  /** Without this, the save reads them from `data`. */
  readonly people?: WorldPeople
  /** When the world's tick has run, on this server's clock. Without it, the save reads `wake` from `data`, too. */
  readonly tickAtMs?: number
}

/** The parts of a world that name accounts. */
export interface WorldPeople {
  readonly seats: readonly SavedSeat[]
  readonly kicks: readonly KickRow[]
}

/** The format of a single line. Add a format when the keyframe's layout changes, and keep reading these: worlds sleep for years. */
export const WHOLE = 2
/** The same layout, with nothing set aside. Releases up to 0.8.0 wrote it. */
const OLDEST_FORMAT = 1
export const LINE_BREAK = '\n'
const SUM_DIGITS = 8
/** A multiple of 3, so that the parts of base64 fit together. */
const STEP_BYTES = 6_144
const STEP_LETTERS = (STEP_BYTES / 3) * 4
/** A longer text is always stored in pieces. */
export const MAX_WHOLE_LETTERS = (4_194_304 + 1_024) / 0.75
/** No world reaches this size: `opaque` may have 32 MiB, and the limits of the other parts add up to less than 96 MiB. */
const MAX_BYTES = 134_217_728
/** No timer waits this long, and no grace period but `'match'` at the usual tick rates. */
const MAX_SLEPT_TICKS = LAST_TICK - 2 ** 26
const LIMITS = { maxBytes: MAX_BYTES, maxDepth: 2, maxElements: 16, maxStringBytes: MAX_BYTES }
const PART = is((value: unknown): value is Uint8Array => value instanceof Uint8Array)
const readKeyframe = readerOf(
  record<MovingRoom>({
    tick: is(isCount),
    about: PART,
    journal: PART,
    session: PART,
    level: optional(PART),
    back: optional(PART),
  }),
)

export function bytesOfWorld({ about, journal, session, level, back }: MovingRoom): number {
  return about.length + journal.length + session.length + (level?.length ?? 0) + (back?.length ?? 0)
}

/** A mistake in `rules.upgrade.back` must not stop the saves. The earlier build then refuses this world. */
export function* withWayBack(version: NextVersion, world: MovingRoom): IncrementalWork<MovingRoom> {
  try {
    return yield* addWayBack(version, world)
  } catch {
    return world
  }
}

/** Returns the text of the whole world. Throws TOO_LARGE. */
export function* packWorld(world: MovingRoom): IncrementalWork<Content> {
  return { version: WHOLE, data: yield* lineOf(encodeControl(world, LIMITS)) }
}

/** Like `packWorld`, but leaves a world of more than one piece as bytes, because its save needs only their change. */
export function* packForSave(world: MovingRoom): IncrementalWork<PackedWorld> {
  if (bytesOfWorld(world) < PIECE_LETTERS * 0.74) return yield* packWorld(world)
  // The encoder's result is a part of a much larger buffer.
  const bytes = new Uint8Array(encodeControl(world, LIMITS))
  yield bytes.length
  return { version: WHOLE, data: '', bytes }
}

export function* lineOf(bytes: Uint8Array): IncrementalWork<string> {
  let [text, sum] = ['', 0]
  for (let at = 0; at < bytes.length; at += STEP_BYTES) {
    const part = bytes.subarray(at, at + STEP_BYTES)
    yield part.length
    sum = crc32(part, 0, part.length, sum)
    text += btoa(Reflect.apply(String.fromCharCode, undefined, part))
  }
  return digitsOf(sum) + text
}

/** Returns the world in this version of the game, with only its saved seats. A world in pieces needs their text as its `data`. Throws JOIN_REFUSED with the cause. */
export function readWorld(next: NextVersion, content: Content): RoomReplica {
  return runToCompletion(readWorldInSteps(next, content))
}

/** `sleptMs` have passed since the world's tick. */
export function* readWorldInSteps(
  next: NextVersion,
  { version, data }: Content,
  sleptMs = 0,
): IncrementalWork<RoomReplica> {
  if (version > IN_PIECES) refuse(`it has format ${version}, but this Tickmesh knows only up to ${IN_PIECES}`)
  try {
    if (version < OLDEST_FORMAT) throw new Error(`there is no format ${version}`)
    return yield* converted(next, yield* keyframeOf(data), sleptMs)
  } catch (error) {
    return error instanceof UpgradeRefusal
      ? refuse(`it does not fit this version of the game, because ${error.message}`)
      : refuse(`it is damaged (${messageOf(error)})`)
  }
}

/** Throws if the text is damaged. `onPatched` gets each older world that the text has, too. */
export function* keyframeOf(data: string, onPatched?: (older: MovingRoom) => void): IncrementalWork<MovingRoom> {
  if (data === '') throw new Error('pieces of it are missing')
  const [first = '', ...patches] = data.split(LINE_BREAK)
  let bytes = yield* bytesOfLine(first)
  for (const line of patches) {
    onPatched?.(decoded(bytes))
    bytes = applyPatch(bytes, yield* bytesOfLine(line), MAX_BYTES)
    yield bytes.length
  }
  const keyframe = decoded(bytes)
  yield bytes.length
  return keyframe
}

/** Returns the wake time of a world whose time goes on from now, or undefined if the text is not that of a world. */
export function* wakeOfText(data: string): IncrementalWork<WorldWake | null | undefined> {
  try {
    const { tick, about, session } = yield* keyframeOf(data)
    const tickRate = unpackHead(about)?.tickRate
    const tables = new ReplicaStateTables()
    if (tickRate === undefined || !tables.apply(unpackNotes(session) ?? [])) return undefined
    const timerTick = Math.min(...tables.rowsOf(TIMERS).map(({ dueTick }) => dueTick))
    return wakeOf({ seats: tables.rowsOf(SAVED_SEATS), tick, tickRate }, timerTick)
  } catch {
    return undefined
  }
}

function decoded(bytes: Uint8Array): MovingRoom {
  const parts = decodeControl(bytes, LIMITS)
  const keyframe = parts.ok ? readKeyframe(parts.value) : undefined
  if (keyframe === undefined) throw new Error('its parts cannot be read')
  return keyframe
}

function* bytesOfLine(line: string): IncrementalWork<Uint8Array> {
  const bytes = new Uint8Array(Math.ceil(line.length * 0.75))
  let [length, sum] = [0, 0]
  for (let from = SUM_DIGITS; from < line.length; from += STEP_LETTERS) {
    const binary = atob(line.slice(from, from + STEP_LETTERS))
    for (let at = 0; at < binary.length; at++) bytes[length++] = binary.charCodeAt(at)
    sum = crc32(bytes, length - binary.length, length, sum)
    yield binary.length
  }
  if (!line.startsWith(digitsOf(sum))) throw new Error('its checksum is wrong')
  return bytes.subarray(0, length)
}

function* converted(next: NextVersion, keyframe: MovingRoom, sleptMs: number): IncrementalWork<RoomReplica> {
  const origin = originOf(next.game, keyframe)
  const { from } = origin
  const game = gameFromDescription(from)
  yield 0
  const old = new RoomReplica(game, keyframe, { nowMs: () => 0 }, { readsLater: true })
  yield 0
  yield* old.reading
  const { sim, book } = old.match
  const savedSeats = old.stateTables.of(SAVED_SEATS)
  // The conversion finds the players' attributes here.
  for (const { seat, who, attributes, isErased } of savedSeats.values())
    if (isErased !== true) book.players.set(seat, { seat, id: who.id, attributes })
  // This comes first, so that the entities of players who have gone cannot make the conversion fail.
  for (let seat = 1; seat <= from.maxPlayers; seat++) {
    if (savedSeats.has(seat) || !isPresent(sim, seat)) continue
    releaseEntities(sim, seat, next.rules.keepEntities === true)
    setPresent(sim, seat, false)
  }
  sim.settle()
  yield 0
  const evicted: EvictedSeats = new Map()
  const ms = passedMs({ seats: [...savedSeats.values()], tick: old.tick, tickRate: from.tickRate }, sleptMs)
  const ticks = Math.min(MAX_SLEPT_TICKS, Math.round((ms * next.game.tickRate) / 1000))
  const replica = yield* upgradeReplica(next, { ...origin, evicted, tick: countAnewIfDue(old, ticks) }, old)
  // As in an idle period, the ticks count as run. So timers, timer fields and `room.tick` agree.
  replica.restsUntil = replica.tick + ticks + 1
  replica.skipRest(Number.POSITIVE_INFINITY)
  markEvicted(replica, evicted, next.game.maxPlayers)
  return replica
}

/** These seats leave in the room's first tick. One that this version lacks has no player until then, so its row keeps all. */
function markEvicted({ stateTables, match }: RoomReplica, evicted: EvictedSeats, maxPlayers: number): void {
  const rows = stateTables.of(SAVED_SEATS)
  for (const row of [...rows.values()]) {
    const { seat, leavesWith = seat > maxPlayers ? (evicted.get(seat) ?? []) : undefined } = row
    const attributes = (match.book.players.get(seat) ?? row).attributes as SavedSeat['attributes']
    if (leavesWith !== undefined) rows.set(seat, { ...row, attributes, leavesWith })
    else if (evicted.has(seat)) rows.set(seat, { ...row, graceMs: 0 })
  }
}

/** A world that has used up its ticks, with those of its sleep, counts from 1. Its timers and seats keep their time. Returns its tick. */
function countAnewIfDue({ tick, stateTables }: RoomReplica, sleptTicks: number): number {
  if (tick + sleptTicks < LAST_TICK) return tick
  for (const seat of stateTables.rowsOf(SAVED_SEATS))
    if (seat.awayTick !== undefined) Object.assign(seat, { awayTick: seat.awayTick - tick + 1 })
  for (const timer of stateTables.rowsOf(TIMERS))
    Object.assign(timer, { dueTick: Math.max(1, timer.dueTick - tick + 1) })
  for (const effect of stateTables.rowsOf(EFFECTS)) Object.assign(effect, { tick: 1 })
  return 1
}

function digitsOf(sum: number): string {
  return sum.toString(16).padStart(SUM_DIGITS, '0')
}

function refuse(cause: string): never {
  throw new NetError('JOIN_REFUSED', `the room's saved world cannot be loaded: ${cause}.`, 'It stays as it is.')
}
