/**
 * Encodes the inputs of the newest ticks for the server. Section 7 of PROTOCOL.md describes the format. The decoder is
 * in another file, so that browsers do not load it.
 */

import { FULL_TEXTS } from '#texts'
import { BitWriter } from '../../bytes/bit-writer.ts'
import type { ByteWriter } from '../../bytes/byte-writer.ts'
import { assert } from '../../errors/error.ts'
import type { CompiledGame, CompiledLevel } from '../../game/compiled-game.ts'
import { type InputMessageHead, MAX_RECORDS, sendsAck, writeInputHead } from './input-header.ts'
import { type InputRing, TICK_STAMP } from './input-ring.ts'
import { ViewStampWriter } from './view-stamp-codec.ts'

/** The number of new presses is sent in at most 7 bits. Clients allow far fewer presses in a tick. */
const MAX_PRESS_GROWTH = 127
export const LONG_GROWTH = 8

export class InputEncoder {
  readonly #heldInputs: readonly CompiledLevel[]
  readonly #bitsOut = new BitWriter()
  readonly #stampsOut: ViewStampWriter

  constructor(game: CompiledGame) {
    this.#heldInputs = game.levels
    this.#stampsOut = new ViewStampWriter(game)
  }

  /**
   * Writes a message without its first byte, which says the kind of message. The ring must contain `newestTick`.
   * Earlier ticks that are not in the ring are left out.
   */
  encode(writer: ByteWriter, ring: InputRing, head: InputMessageHead): void {
    const { newestTick, count } = head
    assert(count >= 1 && count <= MAX_RECORDS, FULL_TEXTS && 'an input message contains 1 to 12 ticks')
    assert(ring.find(newestTick) >= 0, FULL_TEXTS && 'the newest tick of an input message must be in the ring')
    writeInputHead(writer, head, ring)
    const bits = this.#bitsOut
    bits.start(writer)
    this.#stampsOut.start(newestTick, sendsAck(head) ? head.ackTick : -1)
    let before = -1
    for (let tick = newestTick - count + 1; tick <= newestTick; tick++) {
      const slot = ring.find(tick)
      if (tick < newestTick) bits.write(slot < 0 ? 0 : 1, 1)
      if (slot < 0) continue
      this.#writeHeldInputs(ring, slot, before)
      this.#stampsOut.write(bits, ring.stamps, ring.stampOffset(slot, TICK_STAMP))
      if (before < 0) this.#writeFirstPresses(ring, slot, head.wideCounters ? 16 : 8)
      else this.#writePresses(ring, slot, before)
      before = slot
    }
    ring.pressLog?.write(bits, ring, head)
    if (head.holds) bits.write(1, 1)
    bits.finish()
  }

  /** The first tick in a message is compared with the initial values, and each later tick with the one before it. */
  #writeHeldInputs(ring: InputRing, slot: number, before: number): void {
    const bits = this.#bitsOut
    for (let i = 0; i < ring.levels; i++) {
      const { rawMin, rawMax, initial } = (this.#heldInputs[i] as CompiledLevel).field
      const raw = ring.rows[ring.rowOffset(slot) + i] ?? 0
      assert(raw >= rawMin && raw <= rawMax, FULL_TEXTS && "an input's raw value must be within its field's range")
      const width = 32 - Math.clz32(rawMax - rawMin)
      const isSent = width <= 1 || raw !== (before < 0 ? initial : ring.rows[ring.rowOffset(before) + i])
      if (width > 1) bits.write(isSent ? 1 : 0, 1)
      if (isSent) bits.write(raw - rawMin, width)
    }
  }

  #writeFirstPresses(ring: InputRing, slot: number, width: number): void {
    const counters = ring.rowOffset(slot) + ring.levels
    for (let i = 0; i < ring.presses; i++) {
      this.#bitsOut.write(ring.rows[counters + i] ?? 0, width)
      this.#writePressStamp(ring, slot, i)
    }
  }

  #writePresses(ring: InputRing, slot: number, before: number): void {
    const bits = this.#bitsOut
    const counters = ring.rowOffset(slot) + ring.levels
    const last = ring.rowOffset(before) + ring.levels
    for (let i = 0; i < ring.presses; i++) {
      const growth = (ring.rows[counters + i] ?? 0) - (ring.rows[last + i] ?? 0)
      assert(
        growth >= 0 && growth <= MAX_PRESS_GROWTH,
        FULL_TEXTS && 'a press counter must not decrease, nor grow by more than 127 between two records',
      )
      bits.write(growth > 0 ? 1 : 0, 1)
      if (growth === 0) continue
      bits.write(growth < LONG_GROWTH ? growth - 1 : LONG_GROWTH - 1, 3)
      if (growth >= LONG_GROWTH) bits.write(growth, 7)
      this.#writePressStamp(ring, slot, i)
    }
  }

  #writePressStamp(ring: InputRing, slot: number, press: number): void {
    const at = ring.stampOffset(slot, 1 + press)
    const stamped = (ring.stamps[at] ?? -1) >= 0
    this.#bitsOut.write(stamped ? 1 : 0, 1)
    if (stamped) this.#stampsOut.write(this.#bitsOut, ring.stamps, at)
  }
}
