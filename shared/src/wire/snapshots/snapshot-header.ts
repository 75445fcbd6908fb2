/**
 * The header of a snapshot message: what one client needs to know besides the snapshot itself, such as which inputs
 * arrived. Section 8 of PROTOCOL.md describes the format. A malformed header is refused without an exception, and leaves
 * the object unchanged.
 *
 * All that differs between clients is in this header, or in the tail. So the body is encoded once for all clients with
 * the same baseline. One stream for each client would save two or three bytes, and cost an encoding for each.
 */
import type { ByteReader } from '../../bytes/byte-reader.ts'
import type { ByteWriter } from '../../bytes/byte-writer.ts'
import { unwrapTick } from '../../bytes/unwrap-tick.ts'

/** The header of a snapshot message. One object is reused for all messages to a client. */
export interface FrameHead {
  tick: number
  /** The tick of the snapshot on which the snapshot is based, or -1 for a full snapshot. */
  baselineTick: number
  /** The newest tick for which the server has this client's input, or -1. */
  newestInputTick: number
  /** Bit i is 1 if the input of tick `tick - i` arrived in time and was used. There are `usedCount` bits. */
  usedMask: number
  /** Number of ticks since the last snapshot to this client, 0 to 32. Each has a bit in `usedMask`. */
  usedCount: number
  /**
   * By how many milliseconds the client's inputs arrived early: the worst case since the last snapshot. Negative if an
   * input was late, and NaN if none arrived. Limited to ±8,191.
   */
  marginMs: number
  /** Number of inputs since the last snapshot that arrived late, at most 255. */
  lateInputs: number
  /**
   * Number of presses since the last snapshot that were refused, because they came too late or too many came at once. At
   * most 255.
   */
  refusedPresses: number
  /**
   * The newest tick in the client's last input message. The client measures the round trip with it. Only the low 8 bits
   * are sent. -1 if no message arrived since the last snapshot.
   */
  echo: number
  /**
   * Time on the server between the arrival of the client's last input message and the sending of this snapshot, up to
   * 4,095 ms.
   */
  holdMs: number
  /** How long after the planned time of `tick` the server sent this snapshot, up to 4,095 ms. */
  sendOffsetMs: number
  /** How overloaded the server is, from 0 (not at all) to 3. */
  overload: number
  /** The number, 1 to 15, of the learned prior that this and all later snapshots use. 0: the same as before. */
  prior: number
  /**
   * Length of the public part of the snapshot. The player's private part follows it. -1 if there is no private part.
   */
  bodyBytes: number
  /** Length of the list of spawns and despawns that ends the message. Undefined or 0 if there is none. */
  lifetimeBytes?: number | undefined
  /** @internal True if the server has taken a guess back since the last snapshot. Only for a client that resends inputs. */
  followsTakeBack?: true | undefined
}

const MAX_USED_COUNT = 32
export const MAX_FRAME_HEAD_BYTES = 45

const FULL = 1
const USUAL_COUNT = 2
const LAST_SNAPSHOT = 4
const ALL_USED = 8
const HAS_NEWEST = 16
const HAS_ECHO = 32
const HAS_RARE = 64
const HAS_TAIL = 128
/** Bits in the byte with `usedCount`. */
const HAS_LIFETIMES = 128
const TAKEN_BACK = 64
const RARE_LATE = 4
const RARE_REFUSED = 8
const NO_MARGIN = -128
const LONG_MARGIN = -127
const MAX_SIXTEENTHS = 0xffff

export function createFrameHead(): FrameHead {
  return {
    tick: 0,
    baselineTick: -1,
    newestInputTick: -1,
    usedMask: 0,
    usedCount: 0,
    marginMs: Number.NaN,
    lateInputs: 0,
    refusedPresses: 0,
    echo: -1,
    holdMs: 0,
    sendOffsetMs: 0,
    overload: 0,
    prior: 0,
    bodyBytes: -1,
    lifetimeBytes: undefined,
    followsTakeBack: undefined,
  }
}

/** Writes the header, after the byte with the message's kind. Values out of range are clamped. */
export function encodeFrameHead(writer: ByteWriter, head: FrameHead, ticksPerSnapshot: number): void {
  const { tick, baselineTick, newestInputTick, lifetimeBytes = 0 } = head
  const count = clamp(head.usedCount, MAX_USED_COUNT)
  const all = maskOf(count)
  const mask = head.usedMask & all
  const full = baselineTick < 0
  const afterLast = !full && count > 0 && baselineTick === tick - count
  const rare =
    (head.overload & 3) |
    ((head.prior & 15) << 4) |
    (head.lateInputs > 0 ? RARE_LATE : 0) |
    (head.refusedPresses > 0 ? RARE_REFUSED : 0)
  let flags = full ? FULL : 0
  const countBits = (lifetimeBytes > 0 ? HAS_LIFETIMES : 0) | (head.followsTakeBack ? TAKEN_BACK : 0)
  if (count === ticksPerSnapshot && countBits === 0) flags |= USUAL_COUNT
  if (afterLast) flags |= LAST_SNAPSHOT
  if (mask === all) flags |= ALL_USED
  if (newestInputTick >= 0) flags |= HAS_NEWEST
  if (head.echo >= 0) flags |= HAS_ECHO
  if (rare !== 0) flags |= HAS_RARE
  if (head.bodyBytes >= 0) flags |= HAS_TAIL
  writer.u8(flags)
  if (full) writer.u32(tick)
  else writer.u16(tick)
  if ((flags & USUAL_COUNT) === 0) writer.u8(count | countBits)
  if (!full && !afterLast) writer.varint(tick - baselineTick)
  if (mask !== all) for (let bit = 0; bit < count; bit += 8) writer.u8((mask >>> bit) & 255)
  if (newestInputTick >= 0) writer.signedVarint(newestInputTick - tick)
  writeMargin(writer, head)
  if (head.echo >= 0) {
    writer.u8(head.echo & 255)
    writer.varint(clamp(Math.round(head.holdMs * 16), MAX_SIXTEENTHS))
  }
  writer.varint(clamp(Math.round(head.sendOffsetMs * 16), MAX_SIXTEENTHS))
  if (rare !== 0) {
    writer.u8(rare)
    if (head.lateInputs > 0) writer.u8(clamp(head.lateInputs, 255))
    if (head.refusedPresses > 0) writer.u8(clamp(head.refusedPresses, 255))
  }
  if (head.bodyBytes >= 0) writer.varint(head.bodyBytes)
  if (lifetimeBytes > 0) writer.varint(lifetimeBytes)
}

/**
 * Reads the header of a snapshot message. The snapshot follows it in the reader. Unless the snapshot is full, it has only
 * the low bits of its tick, so `expectedNearTick` must be close to it, such as the tick of the last snapshot. Returns
 * false, and leaves `head` unchanged, if the header is malformed.
 */
export function decodeFrameHead(
  reader: ByteReader,
  head: FrameHead,
  ticksPerSnapshot: number,
  expectedNearTick: number,
): boolean {
  const flags = reader.u8()
  const full = (flags & FULL) !== 0
  const tick = full ? reader.u32() : unwrapTick(reader.u16(), expectedNearTick)
  const countByte = (flags & USUAL_COUNT) !== 0 ? ticksPerSnapshot : reader.u8()
  const usedCount = countByte & ~(HAS_LIFETIMES | TAKEN_BACK)
  if (tick < 0 || tick > 0x7fff_ffff || usedCount > MAX_USED_COUNT) return false
  const baselineTick = readBaseline(reader, flags, tick, usedCount)
  const all = maskOf(usedCount)
  const usedMask = (flags & ALL_USED) !== 0 ? all : readMask(reader, usedCount)
  const newestInputTick = (flags & HAS_NEWEST) !== 0 ? tick + reader.signedVarint() : -1
  const marginQuarters = readMargin(reader)
  const echo = (flags & HAS_ECHO) !== 0 ? reader.u8() : -1
  const hold = echo >= 0 ? reader.varint() : 0
  const send = reader.varint()
  const rare = (flags & HAS_RARE) !== 0 ? reader.u8() : 0
  const late = (rare & RARE_LATE) !== 0 ? reader.u8() : 0
  const refused = (rare & RARE_REFUSED) !== 0 ? reader.u8() : 0
  const bodyBytes = (flags & HAS_TAIL) !== 0 ? reader.varint() : -1
  const lifetimeBytes = (countByte & HAS_LIFETIMES) === 0 ? undefined : reader.varint()
  if (lifetimeBytes === 0 || Math.max(0, bodyBytes) + (lifetimeBytes ?? 0) > reader.left) return false
  if (!reader.ok || baselineTick < -1 || (usedMask & ~all) !== 0) return false
  if (hold > MAX_SIXTEENTHS || send > MAX_SIXTEENTHS) return false
  if ((flags & HAS_NEWEST) !== 0 && !(newestInputTick >= 0 && newestInputTick <= 0x7fff_ffff)) return false
  head.tick = tick
  head.baselineTick = baselineTick
  head.newestInputTick = newestInputTick
  head.usedMask = usedMask
  head.usedCount = usedCount
  head.marginMs = marginQuarters / 4
  head.lateInputs = late
  head.refusedPresses = refused
  head.echo = echo
  head.holdMs = hold / 16
  head.sendOffsetMs = send / 16
  head.overload = rare & 3
  head.prior = rare >> 4
  head.bodyBytes = bodyBytes
  head.lifetimeBytes = lifetimeBytes
  head.followsTakeBack = (countByte & TAKEN_BACK) !== 0 || undefined
  return true
}

/** Returns the tick of the baseline, -1 for a full snapshot, or -2 if the data is invalid. */
function readBaseline(reader: ByteReader, flags: number, tick: number, usedCount: number): number {
  if ((flags & FULL) !== 0) return (flags & LAST_SNAPSHOT) === 0 ? -1 : -2
  const age = (flags & LAST_SNAPSHOT) !== 0 ? usedCount : reader.varint()
  return age > 0 && age <= tick ? tick - age : -2
}

function maskOf(count: number): number {
  return count === 32 ? -1 : (1 << count) - 1
}

function readMask(reader: ByteReader, count: number): number {
  let mask = 0
  for (let bit = 0; bit < count; bit += 8) mask |= reader.u8() << bit
  return mask
}

function writeMargin(writer: ByteWriter, { marginMs }: FrameHead): void {
  if (Number.isNaN(marginMs)) return writer.u8(NO_MARGIN & 255)
  const quarters = Math.max(-32767, Math.min(32767, Math.round(marginMs * 4)))
  if (quarters > LONG_MARGIN && quarters < 128) return writer.u8(quarters & 255)
  writer.u8(LONG_MARGIN & 255)
  writer.u16(quarters & 0xffff)
}

function readMargin(reader: ByteReader): number {
  const short = (reader.u8() << 24) >> 24
  if (short === NO_MARGIN) return Number.NaN
  return short === LONG_MARGIN ? (reader.u16() << 16) >> 16 : short
}

/** Limits `value` to 0..most. NaN becomes 0. */
function clamp(value: number, max: number): number {
  if (value > max) return max
  return value > 0 ? value : 0
}
