/**
 * Keeps the values of one player's newest presses, for a game that declares `press({ ... })`. A press is found by its
 * number, which is what its counter became by it. So it keeps its values, whichever input tells the server of it, and
 * whichever tick applies it.
 */

import type { BitWriter } from '../bytes/bit-writer.ts'
import type { CompiledPress, PressCounters, PressLog, SentPresses } from './compiled-press.ts'
import { scaleOf, writePressValues } from './press-payload-writer.ts'

export class PressPayloadHistory implements PressLog {
  /** For each kind of press with values, entries of the number of a press (0: none), then its raw values. */
  readonly ints: Int32Array
  readonly presses: readonly CompiledPress[]
  /** True if a press has `perTick`. Its counter can grow by more than 127 while a few datagrams get lost. */
  readonly hasLists: boolean
  readonly #starts: number[] = []
  readonly #capacity: number

  /** `capacity` is for how many ticks the presses of each kind are kept. It must be a power of two. */
  constructor(presses: readonly CompiledPress[], capacity: number) {
    let length = 0
    for (const press of presses) {
      this.#starts.push(length)
      if (press.values !== undefined) length += capacity * scaleOf(press) * (1 + press.values.length)
    }
    this.ints = new Int32Array(length)
    this.presses = presses
    this.hasLists = presses.some(({ perTick }) => perTick)
    this.#capacity = capacity
  }

  /** Returns where the values of a press start in `ints`, or -1 if they are not known. */
  find(press: CompiledPress, number: number): number {
    const at = this.#entry(press, number)
    return number > 0 && this.ints[at] === number ? at + 1 : -1
  }

  /** Stores the values of a press, which start at `raw[from]`. They replace those of the oldest press. */
  put(press: CompiledPress, number: number, raw: ArrayLike<number>, from: number): void {
    const at = this.#entry(press, number)
    this.ints[at] = number
    for (let i = 0; i < (press.values?.length ?? 0); i++) this.ints[at + 1 + i] = raw[from + i] ?? 0
  }

  /**
   * Finds the oldest known presses after number `applied` and up to number `newest`, as many as a tick applies. Copies
   * their count and values to a seat's places in `TickInputs.pressed`. Returns the last number, or 0 if there is none.
   */
  take(press: CompiledPress, applied: number, newest: number, pressed: Int32Array, seat: number): number {
    const { index, values, perTick = 1 } = press
    const first = Math.max(applied, newest - this.#capacity * perTick) + 1
    let last = 0
    for (let number = first, count = 0; values && number <= newest && count < perTick; number++) {
      const at = this.find(press, number)
      if (at < 0) continue
      for (let i = 0; i < values.length; i++)
        pressed[(values[i]?.offset ?? 0) + seat * perTick + count] = this.ints[at + i] ?? 0
      pressed[seat * this.presses.length + index] = ++count
      last = number
    }
    return last
  }

  /** Writes the values that the server may lack at the end of an input message. */
  write(bits: BitWriter, ring: PressCounters, head: SentPresses): void {
    writePressValues(bits, this, ring, head)
  }

  #entry(press: CompiledPress, number: number): number {
    const entry = number & (this.#capacity * scaleOf(press) - 1)
    return (this.#starts[press.index] ?? 0) + entry * (1 + (press.values?.length ?? 0))
  }
}
