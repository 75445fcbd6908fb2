/**
 * Turns the world of a persistent room into the text that is saved, and back. The row's version is that of this format:
 * a CRC-32 in 8 hex digits, then the base64 of a packed keyframe, which describes its game, and has no players.
 */

import { NetError } from '@tickmesh/shared'
import {
  crc32,
  decodeControl,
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
import { RoomReplica } from '../../room/backup/room-replica.ts'
import {
  addWayBack,
  type MovingRoom,
  type NextVersion,
  originOf,
  upgradeReplica,
} from '../../room/backup/upgrade-room.ts'
import { MAX_WORLD_BYTES } from '../../room/backup/upgrade-timers-and-effects.ts'
import { EFFECTS } from '../../room/effects/replicated-side-effects.ts'
import { LAST_TICK } from '../../room/lifecycle/room-close-policy.ts'
import { isPresent, releaseEntities, setPresent } from '../../room/match/seat-presence.ts'
import { TIMERS } from '../../room/rules/tick-timers.ts'
import type { Content } from '../../store/store-api.ts'

/** Node and browsers both have these functions. */
declare function btoa(binary: string): string
declare function atob(base64: string): string

/** Raise this when the keyframe's layout changes, and keep reading the earlier ones: worlds sleep for years. */
const WORLD_FORMAT = 2
/** The same layout, with nothing set aside. Releases up to 0.8.0 wrote it. */
const OLDEST_FORMAT = 1
const SUM_DIGITS = 8
/** A multiple of 3, so that the pieces of base64 fit together. */
const PIECE_BYTES = 6_144
const PIECE_LETTERS = (PIECE_BYTES / 3) * 4
const ROOMY_BYTES = MAX_WORLD_BYTES + 1_024
const LIMITS = { maxBytes: ROOMY_BYTES, maxDepth: 2, maxElements: 16, maxStringBytes: ROOMY_BYTES }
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

export function refuseIfTooLarge(world: MovingRoom): void {
  if (bytesOfWorld(world) > MAX_WORLD_BYTES)
    throw new NetError(
      'TOO_LARGE',
      `it has ${bytesOfWorld(world)} bytes with its level, but ${MAX_WORLD_BYTES} are the most.`,
      'Split it into several rooms.',
    )
}

/** Throws TOO_LARGE. */
export function* packWorld(world: MovingRoom): IncrementalWork<Content> {
  refuseIfTooLarge(world)
  const bytes = encodeControl(world, LIMITS)
  let [text, sum] = ['', 0]
  for (let at = 0; at < bytes.length; at += PIECE_BYTES) {
    const piece = bytes.subarray(at, at + PIECE_BYTES)
    yield piece.length
    sum = crc32(piece, 0, piece.length, sum)
    text += btoa(Reflect.apply(String.fromCharCode, undefined, piece))
  }
  return { version: WORLD_FORMAT, data: digitsOf(sum) + text }
}

/** Returns the world in this version of the game, with empty seats. Throws JOIN_REFUSED with the cause. */
export function readWorld(next: NextVersion, content: Content): RoomReplica {
  return runToCompletion(readWorldInSteps(next, content))
}

export function* readWorldInSteps(next: NextVersion, { version, data }: Content): IncrementalWork<RoomReplica> {
  if (version > WORLD_FORMAT) refuse(`it has format ${version}, but this Tickmesh knows only up to ${WORLD_FORMAT}`)
  if (data.length * 0.75 > ROOMY_BYTES) refuse(`it is larger than ${MAX_WORLD_BYTES} bytes`)
  try {
    if (version < OLDEST_FORMAT) throw new Error(`there is no format ${version}`)
    return yield* converted(next, yield* keyframeOf(data))
  } catch (error) {
    return error instanceof UpgradeRefusal
      ? refuse(`it does not fit this version of the game, because ${error.message}`)
      : refuse(`it is damaged (${messageOf(error)})`)
  }
}

function* keyframeOf(data: string): IncrementalWork<MovingRoom> {
  const bytes = new Uint8Array(Math.ceil(data.length * 0.75))
  let [length, sum] = [0, 0]
  for (let from = SUM_DIGITS; from < data.length; from += PIECE_LETTERS) {
    const binary = atob(data.slice(from, from + PIECE_LETTERS))
    for (let at = 0; at < binary.length; at++) bytes[length++] = binary.charCodeAt(at)
    sum = crc32(bytes, length - binary.length, length, sum)
    yield binary.length
  }
  if (!data.startsWith(digitsOf(sum))) throw new Error('its checksum is wrong')
  const decoded = decodeControl(bytes.subarray(0, length), LIMITS)
  yield length
  const keyframe = decoded.ok ? readKeyframe(decoded.value) : undefined
  if (keyframe === undefined) throw new Error('its parts cannot be read')
  return keyframe
}

function* converted(next: NextVersion, keyframe: MovingRoom): IncrementalWork<RoomReplica> {
  const origin = originOf(next.game, keyframe)
  const { from } = origin
  const game = gameFromDescription(from)
  yield 0
  const old = new RoomReplica(game, keyframe, { nowMs: () => 0 }, { readsLater: true })
  yield 0
  yield* old.reading
  const { sim } = old.match
  // This comes first, so that the entities of players who have gone cannot make the conversion fail.
  for (let seat = 1; seat <= from.maxPlayers; seat++) {
    if (!isPresent(sim, seat)) continue
    releaseEntities(sim, seat, next.rules.keepEntities === true)
    setPresent(sim, seat, false)
  }
  sim.settle()
  yield 0
  return yield* upgradeReplica(next, { ...origin, isSaved: true, tick: countAnewIfDue(old) }, old)
}

/** A world that has used up its ticks wakes at tick 1. Its timers keep their time. Returns the tick of the world. */
function countAnewIfDue({ tick, stateTables }: RoomReplica): number {
  if (tick < LAST_TICK) return tick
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
