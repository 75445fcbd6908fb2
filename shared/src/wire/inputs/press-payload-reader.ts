/** Reads what `writePressValues` wrote, and keeps it until the whole message was checked. Allocates nothing. */

import type { BitReader } from '../../bytes/bit-reader.ts'
import type { CompiledGame, CompiledPress } from '../../game/compiled-game.ts'
import type { PressLog } from '../../presses/compiled-press.ts'
import { bitsOfValue, countBitsOf } from '../../presses/press-payload-writer.ts'

export class PressPayloadReader {
  private readonly presses: readonly CompiledPress[]
  /** For each kind of press, how many presses the message has values for. */
  private readonly counts: Int32Array
  /** The raw values, in the order of the message. */
  private readonly raw: Int32Array

  constructor({ presses }: CompiledGame) {
    this.presses = presses.filter(({ values }) => values !== undefined)
    this.counts = new Int32Array(presses.length)
    this.raw = new Int32Array(
      presses.reduce((sum, press) => sum + ((press.values?.length ?? 0) << countBitsOf(press)), 0),
    )
  }

  /** The press counters of the message's newest tick start at `rows[counters]`. Returns false if it is malformed. */
  read(bits: BitReader, rows: Int32Array, counters: number): boolean {
    let at = 0
    for (const press of this.presses) {
      const { index, values } = press
      const count = bits.read(1) === 0 ? 0 : bits.read(countBitsOf(press)) + 1
      if (count > (rows[counters + index] ?? 0)) return false
      this.counts[index] = count
      for (let age = 0; values !== undefined && age < count; age++) {
        for (const { field } of values) {
          const raw = field.rawMin + bits.read(bitsOfValue(field))
          if (raw > field.rawMax) return false
          this.raw[at++] = raw
        }
      }
    }
    return true
  }

  /** Stores the values that were read last. */
  commit(log: PressLog, rows: Int32Array, counters: number): void {
    let at = 0
    for (const press of this.presses) {
      for (let age = 0; age < (this.counts[press.index] ?? 0); age++) {
        log.put(press, (rows[counters + press.index] ?? 0) - age, this.raw, at)
        at += press.values?.length ?? 0
      }
    }
  }
}
