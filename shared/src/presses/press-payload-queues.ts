/** Keeps the values of the presses that wait for a tick, for each kind of press in the order in which they were made. */

import { FULL_TEXTS } from '#texts'
import { usageError } from '../errors/usage-error.ts'
import { toRaw } from '../fields/quantize.ts'
import type { CompiledPress, PressCounters, PressQueues } from './compiled-press.ts'

export class PressPayloadQueues implements PressQueues {
  /** In development: the kind of the last press that was dropped, because too many waited. */
  overflowed: CompiledPress | undefined
  readonly #presses: readonly CompiledPress[]
  readonly #strict: boolean
  /** For each kind of press, the raw values of each press that waits. */
  readonly #queues: number[][][]

  constructor(presses: readonly CompiledPress[], strict: boolean) {
    this.#presses = presses
    this.#strict = strict
    this.#queues = presses.map(() => [])
  }

  /** Returns how many presses of this kind a tick takes at most, or 0 if it has no values. */
  perTick(press: number): number {
    const kind = this.#presses[press]
    return kind?.values === undefined ? 0 : (kind.perTick ?? 1)
  }

  /**
   * Adds a press, unless `max` are waiting. Values that are left out are the initial ones of their fields. Throws
   * BAD_ARGUMENT if `given` is no object.
   */
  add(press: number, given: unknown, max: number): void {
    const { name, values = [] } = this.#presses[press] ?? {}
    if (typeof given !== 'object' || given === null) {
      throw usageError(
        'BAD_ARGUMENT',
        `the press "${name}"`,
        FULL_TEXTS && [
          `the press "${name}" has values, but got none.`,
          `Give an object with ${values.map((value) => value.name).join(', ')}.`,
        ],
      )
    }
    const raw = values.map(({ name: part, field }) => {
      const value = (given as Readonly<Record<string, unknown>>)[part]
      return value === undefined ? field.initial : toRaw(field, value, this.#strict, `input ${name}.${part}`)
    })
    const queue = this.#queues[press]
    if (queue !== undefined && queue.length < max) queue.push(raw)
    else if (FULL_TEXTS) this.overflowed = this.#presses[press]
  }

  removeOldest(press: number, count: number): void {
    this.#queues[press]?.splice(0, count)
  }

  /** Gives the oldest presses of each kind to `row`, the input of the next tick, and their values to `inputs`. */
  offer(inputs: PressCounters, row: Int32Array): void {
    for (const press of this.#presses) {
      for (let n = 0; n < (press.perTick ?? 1); n++) {
        const raw = this.#queues[press.index]?.[n]
        if (raw === undefined) break
        const number = inputs.newestCounter(press.index) + 1 + n
        row[inputs.levels + press.index] = number
        inputs.pressLog?.put(press, number, raw, 0)
      }
    }
  }
}
