/**
 * The messages between a room's owner and its standbys, and their parser. Each message names the room and the owner's
 * epoch. Keyframes have sequence numbers, so that an owner can ignore answers about an older keyframe.
 */
import {
  is,
  isWhole,
  kindsOf,
  listOf,
  oneOf,
  optional,
  readerOf,
  type Validated,
  type Validator,
  where,
} from '@tickmesh/shared/internal'
import { bytes, EPOCH, ROOM_ID, whole } from '../../core/message-field-validators.ts'
import type { Keyframe } from '../../room/match/standby-stream.ts'

export type StandbyMessage = Validated<typeof MESSAGE>
export type ReplicateMessage = Extract<StandbyMessage, { readonly t: 'hold' }>
export type RecordsMessage = Extract<StandbyMessage, { readonly t: 'records' }>
type Sizes = readonly [about: number, journal: number, session: number, level?: number]

/** A keyframe is sent in pieces of at most this many bytes. */
export const CHUNK_BYTES = 256 * 1024
export const MAX_KEYFRAME_BYTES = 64 * 1024 * 1024
/** The most bytes of a message with several ticks. A message with one tick can have up to `MAX_RECORD_BYTES`. */
export const BATCH_BYTES = 256 * 1024
export const BATCH_RECORDS = 1_024
/** If a tick takes more bytes than this, it is not sent: standbys get a new keyframe instead. */
export const MAX_RECORD_BYTES = 2 * 1024 * 1024

/** The greatest safe integer is refused, because the receiver may add 1 to the value. */
const isCount = (value: unknown): value is number => isWhole(value, 0, Number.MAX_SAFE_INTEGER - 1)
const COUNT = is(isCount)
const TICK = whole(1, 0x7fff_ffff)
/** Anything but `true` counts as false. */
const MARK: Validator<boolean> = (value) => value === true
const SIZES = is(
  (value): value is Sizes => Array.isArray(value) && (value.length === 3 || value.length === 4) && value.every(isCount),
)
const RECORDS = where(listOf(bytes(MAX_RECORD_BYTES), 2 * BATCH_RECORDS), ({ length }) => length % 2 === 0)
const OF_ROOM = { room: ROOM_ID, epoch: EPOCH }
/** `line`: the sequence number of the keyframe that the message is about. */
const OF_STREAM = { ...OF_ROOM, line: COUNT }
const MESSAGE = kindsOf('t', {
  /**
   * Owner to standby: a piece of a keyframe, which starts at `offset`. A keyframe is a full snapshot of the room. `sizes`
   * has the lengths of its three parts, and then that of the level if there is one.
   */
  hold: { ...OF_STREAM, tick: COUNT, sizes: SIZES, offset: COUNT, bytes: bytes(CHUNK_BYTES) },
  /** Standby to owner: how many bytes of the keyframe have arrived. */
  got: { ...OF_STREAM, bytes: COUNT },
  /**
   * Owner to standby: consecutive ticks, starting with tick `from`.
   * - `records`: two items for each tick, the `journal` and the `session` of its `TickRecord`. If it is empty, the
   * message only shows that the owner still runs the room.
   * - `counts`: whether the standby's copy is complete, so that the standby may be chosen as the next owner.
   * - `stillTicks`: the number of skipped ticks that the first record stands for.
   * - `restsUntil`: the room is idle after the last record, and this is the next tick that is sure to run.
   */
  records: {
    ...OF_STREAM,
    from: COUNT,
    records: RECORDS,
    counts: MARK,
    stillTicks: optional(TICK),
    restsUntil: optional(TICK),
  },
  /** Standby to owner: it has all ticks up to `tick`. `counts`: whether it knows that its copy is complete. */
  held: { ...OF_STREAM, tick: COUNT, counts: MARK },
  /**
   * Standby to owner: send the ticks after `tick`. If `line` is 0, the standby has no usable copy and needs a new
   * keyframe.
   */
  need: { ...OF_STREAM, tick: COUNT },
  /** Standby to owner: it cannot keep a copy of this room. */
  refused: { ...OF_STREAM, why: oneOf('full', 'unreadable') },
  /** Owner to standby: delete the copy if it began with keyframe number `line` or an earlier one. */
  drop: OF_STREAM,
  dropped: OF_STREAM,
  /**
   * New owner to all other shards: accept nothing from earlier owners of this room. If `drops` is true, also delete the
   * copies from earlier owners, because the new owner has a standby now.
   */
  fence: { ...OF_ROOM, drops: MARK },
  fenced: { ...OF_ROOM, drops: MARK },
})

/** Returns undefined for anything that is not a valid message, such as one from an incompatible version. */
export const parseStandbyMessage = readerOf(where(MESSAGE, (message) => message.t !== 'hold' || isChunk(message)))

export function keyframeOf(tick: number, [about, journal, session, level]: Sizes, bytes: Uint8Array): Keyframe {
  return {
    tick,
    about: bytes.subarray(0, about),
    journal: bytes.subarray(about, about + journal),
    session: bytes.subarray(about + journal, about + journal + session),
    ...(level !== undefined && { level: bytes.subarray(bytes.length - level) }),
  }
}

export function totalOf([about, journal, session, level = 0]: Sizes): number {
  return about + journal + session + level
}

function isChunk({ sizes, offset, bytes }: ReplicateMessage): boolean {
  const total = totalOf(sizes)
  return total <= MAX_KEYFRAME_BYTES && offset + bytes.length <= total && (bytes.length > 0 || total === 0)
}
