/**
 * Measures corrections of a body at its own moment. After each frame, it notes the body's fields at a predicted tick next
 * to that moment, the *anchor*. If the next frame finds others at that tick, a snapshot has corrected them.
 */
import { type CompiledField, FRACTION_ONE } from '@tickmesh/shared/internal'
import { type Body, type NearType, teleportsOf } from './bodies.ts'
import type { FrameTimes } from './frame-times.ts'
import { type Offsets, wrapped } from './offsets.ts'
import type { Timeline } from './timeline.ts'

export class Anchor {
  /** -1 if there is nothing to compare. */
  #tick = -1
  /** How much later the body was shown, in moments. */
  #later = 0
  #teleports = 0
  /** The body's fields at the anchor, and a tick earlier. */
  readonly #values: Int32Array
  readonly #earlier: Int32Array

  constructor({ type }: NearType) {
    this.#values = new Int32Array(type.fields.length)
    this.#earlier = new Int32Array(type.fields.length)
  }

  drop(): void {
    this.#tick = -1
  }

  /** Call this for each frame, in which the body is shown at `moment`. */
  set(body: Body, moment: number, timeline: Timeline, times: FrameTimes): void {
    // The tick after `settled` changes with each new input. That must show at once, so it is never an anchor.
    this.#tick = timeline.zeroTick + Math.floor(Math.min(times.settled, moment + FRACTION_ONE - 1) / FRACTION_ONE)
    if (moment <= times.known || !this.#sample(body, timeline)) return this.drop()
    const { scratch } = timeline
    const { type } = body.of
    this.#later = moment - timeline.momentOf(this.#tick)
    this.#teleports = teleportsOf(type, scratch, 0)
    for (let n = 0; n < type.fields.length; n++) {
      const { offset } = type.fields[n] as CompiledField
      this.#values[n] = scratch[offset] ?? 0
      this.#earlier[n] = scratch[offset + 1] ?? 0
    }
  }

  /** Adds what has changed since `set` to the offsets, so that the body goes on as it was drawn. */
  correct(body: Body, timeline: Timeline, times: FrameTimes, offsets: Offsets): void {
    const { scratch } = timeline
    const { type, position } = body.of
    if (this.#tick < 0 || !this.#sample(body, timeline) || teleportsOf(type, scratch, 0) !== this.#teleports) return
    for (let n = 0; n < type.fields.length; n++) {
      const compiled = type.fields[n] as CompiledField
      const gap = (this.#values[n] ?? 0) - (scratch[compiled.offset] ?? 0)
      const earlierGap = (this.#earlier[n] ?? 0) - (scratch[compiled.offset + 1] ?? 0)
      if ((gap === 0 && earlierGap === 0) || !compiled.field.smooth || compiled.field.kind === 'float32') continue
      const step = position.includes(compiled) ? gap - earlierGap : 0
      offsets.values[n] = (offsets.values[n] ?? 0) + wrapped(compiled, gap) + (step * this.#later) / FRACTION_ONE
      offsets.speeds[n] = (offsets.speeds[n] ?? 0) + step * times.tickRate
      offsets.isEmpty = false
    }
  }

  /** Writes the body at the anchor to row 0 of the timeline's `scratch`, and a tick earlier to row 1. */
  #sample({ of: { type }, id }: Body, timeline: Timeline): boolean {
    const { scratch } = timeline
    const moment = timeline.momentOf(this.#tick)
    if (moment - FRACTION_ONE < timeline.first || !timeline.sample(type, id, moment, scratch, 0)) return false
    const existed = timeline.sample(type, id, moment - FRACTION_ONE, scratch, 1)
    if (!existed || teleportsOf(type, scratch, 0) !== teleportsOf(type, scratch, 1))
      timeline.sample(type, id, moment, scratch, 1)
    return true
  }
}
