/**
 * Encodes what the player's screen showed when an input was made. Section 7 of PROTOCOL.md describes the format ("view
 * stamps"). A client can lie about it, so the room must check each stamp.
 */

import type { BitReader } from '../../bytes/bit-reader.ts'
import type { BitWriter } from '../../bytes/bit-writer.ts'
import type { CompiledGame } from '../../game/compiled-game.ts'
import { STAMP_INTS } from './input-ring.ts'

/**
 * A view stamp names the two snapshots from which the player's screen was drawn. They are at most this many ticks
 * apart.
 */
const MAX_STAMP_SPAN = 64
/** The newer of the two snapshots is at most this many ticks older than the newest input of the message. */
const MAX_STAMP_AGE = 2047

const NONE = 0
const BEYOND = 1
const USUAL_SPAN = 2
const OTHER_SPAN = 3
const OTHER_AGE = 3

function isPossible(older: number, newer: number, newestTick: number): boolean {
  return (
    older >= 0 &&
    older <= newer &&
    newer - older <= MAX_STAMP_SPAN &&
    newer <= newestTick &&
    newestTick - newer <= MAX_STAMP_AGE
  )
}

export class ViewStampWriter {
  readonly #interval: number
  #newestTick = 0
  #ackTick = -1
  #older = -1
  #newer = -1

  constructor(game: CompiledGame) {
    this.#interval = game.ticksPerSnapshot
  }

  /**
   * Call this at the start of each message. `ackTick` is the tick of the snapshot that the message acknowledges, or -1.
   */
  start(newestTick: number, ackTick: number): void {
    this.#newestTick = newestTick
    this.#ackTick = ackTick
    this.#older = -1
    this.#newer = -1
  }

  /**
   * Writes the view stamp at `stamps[at]`. If it is impossible, for example because it is too old, "no stamp" is
   * written.
   */
  write(bits: BitWriter, stamps: Int32Array, at: number): void {
    const older = stamps[at] ?? -1
    const newer = stamps[at + 1] ?? -1
    const fraction = stamps[at + 2] ?? 0
    const possible = isPossible(older, newer, this.#newestTick) && fraction >= 0 && fraction <= 255
    if (this.#newer >= 0) {
      const same = possible && older === this.#older && newer === this.#newer
      bits.write(same ? 1 : 0, 1)
      if (same) return bits.write(fraction, 8)
    }
    if (!possible) return bits.write(NONE, 2)
    const span = newer - older
    const kind = span === 0 ? BEYOND : span === this.#interval ? USUAL_SPAN : OTHER_SPAN
    bits.write(kind, 2)
    if (kind === OTHER_SPAN) bits.write(span - 1, 6)
    this.#writeAge(bits, newer)
    bits.write(fraction, 8)
    this.#older = older
    this.#newer = newer
  }

  #writeAge(bits: BitWriter, newer: number): void {
    if (this.#ackTick >= 0) {
      const intervals = (this.#ackTick - newer) / this.#interval
      const usual = intervals === 0 || intervals === 1 || intervals === 2
      bits.write(usual ? intervals : OTHER_AGE, 2)
      if (usual) return
    }
    bits.write(this.#newestTick - newer, 11)
  }
}

/** This is a class of its own, so that pages do not load it. */
export class ViewStampReader {
  readonly #interval: number
  #newestTick = 0
  #ackTick = -1
  #older = -1
  #newer = -1

  constructor(game: CompiledGame) {
    this.#interval = game.ticksPerSnapshot
  }

  /**
   * Call this at the start of each message. `ackTick` is the tick of the snapshot that the message acknowledges, or -1.
   */
  start(newestTick: number, ackTick: number): void {
    this.#newestTick = newestTick
    this.#ackTick = ackTick
    this.#older = -1
    this.#newer = -1
  }

  /** Reads a stamp into `stamps[at]`. Returns false if it is malformed. */
  read(bits: BitReader, stamps: Int32Array, at: number): boolean {
    if (this.#newer < 0 || bits.read(1) === 0) {
      const kind = bits.read(2)
      if (kind === NONE) {
        for (let i = 0; i < STAMP_INTS; i++) stamps[at + i] = -1
        return true
      }
      const span = kind === BEYOND ? 0 : kind === USUAL_SPAN ? this.#interval : bits.read(6) + 1
      const newer = this.#readAge(bits)
      if (!isPossible(newer - span, newer, this.#newestTick)) return false
      this.#older = newer - span
      this.#newer = newer
    }
    stamps[at] = this.#older
    stamps[at + 1] = this.#newer
    stamps[at + 2] = bits.read(8)
    return true
  }

  #readAge(bits: BitReader): number {
    if (this.#ackTick >= 0) {
      const intervals = bits.read(2)
      if (intervals !== OTHER_AGE) return this.#ackTick - intervals * this.#interval
    }
    return this.#newestTick - bits.read(11)
  }
}
