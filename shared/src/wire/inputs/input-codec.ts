/**
 * Decodes the input messages of clients. Section 7 of PROTOCOL.md describes the format. A malformed message is refused
 * without an exception, and changes nothing.
 */

import { BitReader } from '../../bytes/bit-reader.ts'
import type { ByteReader } from '../../bytes/byte-reader.ts'
import type { CompiledGame } from '../../game/compiled-game.ts'
import { InputEncoder, LONG_GROWTH } from './input-encoder.ts'
import { copyInputHead, createInputHead, type InputMessageHead, MAX_RECORDS, readInputHead } from './input-header.ts'
import { type InputRing, STAMP_INTS, TICK_STAMP } from './input-ring.ts'
import { PressPayloadReader } from './press-payload-reader.ts'
import { readOrigins } from './shot-origin-codec.ts'
import { ViewStampReader } from './view-stamp-codec.ts'

/**
 * `far`: the message is valid, but its ticks are too far from the server's tick, so its inputs were ignored; only
 * `head` is filled. `malformed`: the message was refused, and neither the head nor the ring has changed.
 */
export type InputResult = 'ok' | 'malformed' | 'far'

export class InputCodec extends InputEncoder {
  private readonly levels: number
  private readonly presses: number
  private readonly width: number
  private readonly stampWidth: number
  private readonly rawMin: Int32Array
  private readonly range: Uint32Array
  private readonly bitWidth: Int32Array
  /** The initial values of buttons and directions. */
  private readonly neutral: Int32Array
  private readonly bitsIn = new BitReader()
  private readonly stampsIn: ViewStampReader
  /** The message that is being decoded. It is copied to the caller's objects only after all of it was checked. */
  private readonly readHead: InputMessageHead
  private readonly present = new Uint8Array(MAX_RECORDS)
  private readonly rows: Int32Array
  private readonly stamps: Int32Array
  private readonly pressValues: PressPayloadReader

  constructor(game: CompiledGame) {
    super(game)
    const { levels } = game
    this.levels = levels.length
    this.presses = game.presses.length
    this.width = game.inputWidth
    this.stampWidth = STAMP_INTS * (1 + this.presses)
    this.rawMin = Int32Array.from(levels, ({ field }) => field.rawMin)
    this.range = Uint32Array.from(levels, ({ field }) => field.rawMax - field.rawMin)
    this.bitWidth = Int32Array.from(this.range, (range) => 32 - Math.clz32(range))
    this.neutral = Int32Array.from(levels, ({ field }) => field.initial)
    this.stampsIn = new ViewStampReader(game)
    this.readHead = createInputHead(game)
    this.pressValues = new PressPayloadReader(game)
    this.rows = new Int32Array(MAX_RECORDS * this.width)
    this.stamps = new Int32Array(MAX_RECORDS * this.stampWidth)
  }

  /**
   * Decodes a message, and stores its new inputs in the player's ring. Ticks that the ring already has, or that are too
   * old, are ignored. Afterwards `head.newMask` says which ticks were new. `expectedNearTick` is the server's own tick.
   */
  decode(reader: ByteReader, head: InputMessageHead, ring: InputRing, expectedNearTick: number): InputResult {
    const read = this.readHead
    // The origins follow the two bytes of the newest tick.
    const originsAt = reader.position + 2
    if (!readInputHead(reader, read, expectedNearTick)) return 'malformed'
    const { newestTick, count } = read
    const bits = this.bitsIn
    bits.start(reader)
    this.stampsIn.start(newestTick, read.ackTick)
    let before = -1
    for (let record = 0; record < count; record++) {
      const tick = newestTick - count + 1 + record
      const present = record === count - 1 || bits.read(1) === 1
      this.present[record] = present ? 1 : 0
      if (!present) continue
      if (tick < 0 || !this.readRecord(ring, tick, record, before, read.wideCounters)) return 'malformed'
      before = record
    }
    const { pressLog } = ring
    const counters = (count - 1) * this.width + this.levels
    if (pressLog !== undefined && !this.pressValues.read(bits, this.rows, counters)) return 'malformed'
    const { left } = reader
    read.holds = bits.readOptional()
    if (!reader.ok || (read.holds ? reader.left : left) > 0 || !bits.finish()) return 'malformed'
    const distance = newestTick - expectedNearTick
    const far = distance > ring.capacity || distance < -ring.capacity
    if (!far && !this.countersFit(ring, newestTick - count + 1, count)) return 'malformed'
    read.contradicts = !far && this.contradicts(ring, newestTick, count)
    read.newMask = far ? 0 : this.commit(ring, newestTick, count)
    if (pressLog !== undefined && !far) this.pressValues.commit(pressLog, this.rows, counters)
    const end = reader.position
    reader.position = originsAt
    if (!far) readOrigins(reader, newestTick, ring)
    reader.position = end
    copyInputHead(read, head)
    return far ? 'far' : 'ok'
  }

  private readRecord(ring: InputRing, tick: number, record: number, before: number, wide: boolean): boolean {
    const row = record * this.width
    if (!this.readHeldInputs(row, before < 0 ? -1 : before * this.width)) return false
    const stamp = record * this.stampWidth
    if (!this.stampsIn.read(this.bitsIn, this.stamps, stamp)) return false
    for (let i = 0; i < this.presses; i++) {
      const counter = row + this.levels + i
      let stamped = true
      if (before < 0) {
        const value = this.readCounter(ring, tick, i, wide)
        if (value < 0) return false
        this.rows[counter] = value
      } else {
        const growth = this.readGrowth()
        this.rows[counter] = (this.rows[before * this.width + this.levels + i] ?? 0) + growth
        stamped = growth > 0
      }
      const at = stamp + (1 + i) * STAMP_INTS
      if (stamped && this.bitsIn.read(1) === 1) {
        if (!this.stampsIn.read(this.bitsIn, this.stamps, at)) return false
      } else this.stamps[at] = this.stamps[at + 1] = this.stamps[at + 2] = -1
    }
    return true
  }

  private readHeldInputs(row: number, last: number): boolean {
    const bits = this.bitsIn
    for (let i = 0; i < this.levels; i++) {
      const width = this.bitWidth[i] ?? 0
      if (width > 1 && bits.read(1) === 0) {
        this.rows[row + i] = (last < 0 ? this.neutral[i] : this.rows[last + i]) ?? 0
        continue
      }
      const offset = bits.read(width)
      if (offset > (this.range[i] ?? 0)) return false
      this.rows[row + i] = (this.rawMin[i] ?? 0) + offset
    }
    return true
  }

  /**
   * Reads a press counter. Only its low bits are sent; the high bits follow from earlier counters, because counters
   * never decrease. Returns a negative number if the message is malformed.
   */
  private readCounter(ring: InputRing, tick: number, press: number, wide: boolean): number {
    const low = this.bitsIn.read(wide ? 16 : 8)
    const mask = wide ? 0xffff : 0xff
    const known = ring.newestCounter(press)
    if (tick <= ring.newestTick) return known - ((known - low) & mask)
    const growth = (low - known) & mask
    return growth <= mask >> 1 && known + growth <= 0x3fff_ffff ? known + growth : -1
  }

  private readGrowth(): number {
    const bits = this.bitsIn
    if (bits.read(1) === 0) return 0
    const growth = bits.read(3) + 1
    return growth < LONG_GROWTH ? growth : bits.read(7)
  }

  /** False if a press counter decreases between a tick of this message and the newest tick in the ring. */
  private countersFit(ring: InputRing, oldestTick: number, count: number): boolean {
    for (let i = 0; i < this.presses; i++) {
      const known = ring.newestCounter(i)
      for (let record = 0; record < count; record++) {
        if (this.present[record] === 0) continue
        const counter = this.rows[record * this.width + this.levels + i] ?? 0
        if (oldestTick + record <= ring.newestTick ? counter > known : counter < known) return false
      }
    }
    return true
  }

  /** True if an earlier message had a different input for one of these ticks. The ring keeps the earlier input. */
  private contradicts(ring: InputRing, newestTick: number, count: number): boolean {
    for (let record = 0; record < count; record++) {
      if (this.present[record] === 0) continue
      const slot = ring.find(newestTick - count + 1 + record)
      if (slot < 0) continue
      const row = ring.rowOffset(slot)
      const stamp = ring.stampOffset(slot, TICK_STAMP)
      for (let i = 0; i < this.width; i++) if (ring.rows[row + i] !== this.rows[record * this.width + i]) return true
      for (let i = 0; i < this.stampWidth; i++)
        if (ring.stamps[stamp + i] !== this.stamps[record * this.stampWidth + i]) return true
    }
    return false
  }

  /** Copies the decoded inputs to the ring. Returns a mask of the ticks that were new. */
  private commit(ring: InputRing, newestTick: number, count: number): number {
    let newMask = 0
    for (let record = 0; record < count; record++) {
      const tick = newestTick - count + 1 + record
      if (this.present[record] === 0 || ring.find(tick) >= 0) continue
      const slot = ring.slotFor(tick)
      if (slot < 0) continue
      newMask |= 1 << (count - 1 - record)
      const row = ring.rowOffset(slot)
      for (let i = 0; i < this.width; i++) ring.rows[row + i] = this.rows[record * this.width + i] ?? 0
      const stamp = ring.stampOffset(slot, TICK_STAMP)
      for (let i = 0; i < this.stampWidth; i++) ring.stamps[stamp + i] = this.stamps[record * this.stampWidth + i] ?? 0
    }
    return newMask
  }
}
