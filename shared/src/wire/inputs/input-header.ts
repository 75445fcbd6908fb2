/**
 * The head of an input message: which ticks it contains, and which snapshots the client has received. Section 7 of
 * PROTOCOL.md describes the format.
 */

import type { ByteReader } from '../../bytes/byte-reader.ts'
import type { ByteWriter } from '../../bytes/byte-writer.ts'
import { unwrapTick } from '../../bytes/unwrap-tick.ts'
import type { CompiledGame } from '../../game/compiled-game.ts'
import type { InputRing } from './input-ring.ts'
import { readOrigins, writeOrigins } from './shot-origin-codec.ts'

export interface InputMessageHead {
  newestTick: number
  /** Number of ticks, 1 to MAX_RECORDS. */
  count: number
  /** The tick of the newest snapshot that the client has decoded, or -1. */
  ackTick: number
  /** How long the client had the acknowledged snapshot before it sent this message. Up to 16 s, in steps of 1/4 ms. */
  ackHoldMs: number
  /** How far in the past the client draws other players. Up to 1,020 ms, in steps of 4 ms. */
  interpolationDelayMs: number
  /** True if the client needs a full snapshot before it can decode anything else. */
  needsFull: boolean
  /** True if press counters are sent with 16 bits instead of 8. Needed if the server may have missed many presses. */
  wideCounters: boolean
  /**
   * One bit for each entity type. It is 1 if the client may have predicted the movement of this type wrongly, so that a
   * snapshot failed its check. Not sent if all are 0.
   */
  readonly suspectTypes: Uint8Array
  /** True if the newest input holds (input-hold-duration.ts). Sent as the last bit of the message. */
  holds?: boolean
  /** Not sent. The server has the values of all presses up to this tick, so the encoder leaves them out. */
  confirmedTick?: number
  /** Not sent. The encoder adds origins while the message has fewer bytes than this; none by default. */
  originBytes?: number
  /** Set by the decoder. Bit i is 1 if the input of tick `newestTick - i` was new. */
  newMask: number
  /**
   * Set by the decoder. True if an earlier message had a different input for one of these ticks. An honest client never
   * does that.
   */
  contradicts: boolean
}

export const MAX_RECORDS = 12
/** If the acknowledged snapshot is more than this many ticks newer than the newest input, the message is malformed. */
const MAX_ACK_AHEAD = 1024

const COUNT_BITS = 15
const HAS_ACK = 16
const NEEDS_FULL = 32
const HAS_SUSPECTS = 64
const WIDE = 128
const LONG_HOLD = 255

export function createInputHead(game: CompiledGame): InputMessageHead {
  const suspectTypes = new Uint8Array((game.entities.length + 7) >> 3)
  return {
    newestTick: -1,
    count: 1,
    ackTick: -1,
    ackHoldMs: 0,
    interpolationDelayMs: 0,
    needsFull: false,
    wideCounters: false,
    suspectTypes,
    holds: false,
    newMask: 0,
    contradicts: false,
  }
}

/** True if the message acknowledges a snapshot: `ackTick` is neither -1 nor too far ahead of the newest input. */
export function sendsAck(head: InputMessageHead): boolean {
  return head.ackTick >= 0 && head.ackTick <= head.newestTick + MAX_ACK_AHEAD
}

export function writeInputHead(writer: ByteWriter, head: InputMessageHead, ring: InputRing): void {
  const { suspectTypes } = head
  const acks = sendsAck(head)
  let suspects = 0
  for (let i = 0; i < suspectTypes.length; i++) suspects |= suspectTypes[i] ?? 0
  writer.u16(head.newestTick)
  writeOrigins(writer, ring, head.newestTick, head.count, head.originBytes)
  writer.u8(
    (head.count - 1) |
      (acks ? HAS_ACK : 0) |
      (head.needsFull ? NEEDS_FULL : 0) |
      (suspects !== 0 ? HAS_SUSPECTS : 0) |
      (head.wideCounters ? WIDE : 0),
  )
  if (acks) {
    writer.signedVarint(head.newestTick - head.ackTick)
    const hold = quantize(head.ackHoldMs * 4, 0xffff)
    writer.u8(hold < LONG_HOLD ? hold : LONG_HOLD)
    if (hold >= LONG_HOLD) writer.u16(hold)
  }
  writer.u8(quantize(head.interpolationDelayMs / 4, 255))
  if (suspects !== 0) for (let i = 0; i < suspectTypes.length; i++) writer.u8(suspectTypes[i] ?? 0)
}

/**
 * Reads a head, except for its origins, `holds`, `newMask` and `contradicts`. Returns false if it is malformed; `head` is then not valid.
 * Also check the reader's `ok`, which is false if bytes were missing.
 */
export function readInputHead(reader: ByteReader, head: InputMessageHead, expectedNearTick: number): boolean {
  const newestTick = unwrapTick(reader.u16(), expectedNearTick)
  const flags = readOrigins(reader, newestTick)
  if (flags < 0) return false
  const count = (flags & COUNT_BITS) + 1
  let ackTick = -1
  let hold = 0
  if ((flags & HAS_ACK) !== 0) {
    ackTick = newestTick - reader.signedVarint()
    hold = reader.u8()
    if (hold === LONG_HOLD) hold = reader.u16()
    if (!(ackTick >= 0 && ackTick <= newestTick + MAX_ACK_AHEAD)) return false
  }
  const delay = reader.u8()
  const { suspectTypes } = head
  const suspects = (flags & HAS_SUSPECTS) !== 0
  for (let i = 0; i < suspectTypes.length; i++) suspectTypes[i] = suspects ? reader.u8() : 0
  if (count > MAX_RECORDS || newestTick < 0 || newestTick > 0x7fff_ffff) return false
  head.newestTick = newestTick
  head.count = count
  head.ackTick = ackTick
  head.ackHoldMs = hold / 4
  head.interpolationDelayMs = delay * 4
  head.needsFull = (flags & NEEDS_FULL) !== 0
  head.wideCounters = (flags & WIDE) !== 0
  return true
}

export function copyInputHead(from: InputMessageHead, to: InputMessageHead): void {
  to.newestTick = from.newestTick
  to.count = from.count
  to.ackTick = from.ackTick
  to.ackHoldMs = from.ackHoldMs
  to.interpolationDelayMs = from.interpolationDelayMs
  to.needsFull = from.needsFull
  to.wideCounters = from.wideCounters
  to.holds = from.holds === true
  to.newMask = from.newMask
  to.contradicts = from.contradicts
  for (let i = 0; i < to.suspectTypes.length; i++) to.suspectTypes[i] = from.suspectTypes[i] ?? 0
}

/** Rounds `value` to a whole number, and limits it to 0..most. NaN becomes 0. */
function quantize(value: number, max: number): number {
  if (value >= max) return max
  return value > 0 ? Math.round(value) : 0
}
