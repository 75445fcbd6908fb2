/**
 * Measures corrections of a body at its own moment. After each frame, it notes the body's fields at a predicted tick next
 * to that moment, the *anchor*. If the next frame finds other values at that tick, a snapshot has corrected them.
 *
 * A new input also changes the tick that the last frame had begun to show. A kicked ball would jump by that part of a tick.
 * So the offsets take up this change of its place, but not that of its speed: it starts at once, from where it was drawn.
 */
import { type CompiledField, FRACTION_ONE, gapBetween, teleportsOf } from '@tickmesh/shared/internal'
import type { BodyTrajectory, NearType } from './body-trajectories.ts'
import type { RenderFrameTimes } from './render-frame-times.ts'
import type { SmoothingOffsets } from './smoothing-offsets.ts'
import type { SnapshotToPredictionTimeline } from './snapshot-to-prediction-timeline.ts'

export class CorrectionErrorMeter {
  /** -1 if there is nothing to compare. */
  #tick = -1
  /** How much later the body was shown, in moments. */
  #later = 0
  #teleports = 0
  /** True if the body is shown after a teleport that the server has not confirmed yet. */
  #isTeleportPredicted = false
  /** The body's fields at the anchor, and a tick earlier. */
  readonly #values: Int32Array
  readonly #earlier: Int32Array
  /** The body's position at the moment that was shown, in the fields' smallest steps. */
  readonly #shown = new Int32Array(3)

  constructor({ type }: NearType) {
    this.#values = new Int32Array(type.fields.length)
    this.#earlier = new Int32Array(type.fields.length)
  }

  drop(): void {
    this.#tick = -1
  }

  /** Call this for each frame, in which the body is shown at `moment`. */
  set(body: BodyTrajectory, moment: number, timeline: SnapshotToPredictionTimeline, times: RenderFrameTimes): void {
    // The tick after `settled` changes with each new input. That must show at once, so it is never an anchor.
    this.#tick = timeline.zeroTick + Math.floor(Math.min(times.settled, moment + FRACTION_ONE - 1) / FRACTION_ONE)
    if (moment <= times.known || !this.#sample(body, timeline)) return this.drop()
    const { scratch } = timeline
    const { type, position } = body.of
    this.#later = moment - timeline.momentOf(this.#tick)
    this.#teleports = teleportsOf(type, scratch, 0)
    for (let n = 0; n < type.fields.length; n++) {
      const { offset } = type.fields[n] as CompiledField
      this.#values[n] = scratch[offset] ?? 0
      this.#earlier[n] = scratch[offset + 1] ?? 0
    }
    if (!timeline.sample(type, body.id, moment, scratch, 0) || teleportsOf(type, scratch, 0) !== this.#teleports)
      return this.drop()
    for (let axis = 0; axis < position.length; axis++)
      this.#shown[axis] = scratch[(position[axis] as CompiledField).offset] ?? 0
    const isKnown = timeline.sample(type, body.id, times.known, scratch, 0)
    this.#isTeleportPredicted = isKnown && teleportsOf(type, scratch, 0) !== this.#teleports
  }

  /**
   * Adds what has changed since `set` to the offsets, so that the body goes on as it was drawn. The player's own bodies
   * show new inputs in full. Returns false if the body must jump instead, because a teleport has led to another place.
   */
  correct(
    body: BodyTrajectory,
    timeline: SnapshotToPredictionTimeline,
    times: RenderFrameTimes,
    offsets: SmoothingOffsets,
    isOwn: boolean,
  ): boolean {
    const { scratch } = timeline
    const { type, position } = body.of
    if (this.#tick < 0 || !this.#sample(body, timeline) || teleportsOf(type, scratch, 0) !== this.#teleports)
      return true
    if (this.#isTeleportPredicted && this.#isElsewhere(body.of, scratch)) return false
    for (let n = 0; n < type.fields.length; n++) {
      const compiled = type.fields[n] as CompiledField
      if (!type.sliding.includes(compiled)) continue
      const gap = gapBetween(compiled.field, this.#values[n] ?? 0, scratch[compiled.offset] ?? 0)
      const earlierGap = (this.#earlier[n] ?? 0) - (scratch[compiled.offset + 1] ?? 0)
      if (gap === 0 && earlierGap === 0) continue
      const axis = position.indexOf(compiled)
      const step = axis >= 0 && this.#movesBySpeed(body.of, axis, scratch, times) ? gap - earlierGap : 0
      if (isOwn || axis < 0) offsets.values[n] = (offsets.values[n] ?? 0) + gap + (step * this.#later) / FRACTION_ONE
      offsets.speeds[n] = (offsets.speeds[n] ?? 0) + step * times.tickRate
      offsets.isEmpty = false
    }
    if (!isOwn) this.#correctPlace(body, timeline, offsets)
    return true
  }

  /** True if row 0 of `scratch` has the body further than its radius from its place at the anchor, along any axis. */
  #isElsewhere({ type, position, radius }: NearType, scratch: Int32Array): boolean {
    for (let axis = 0; axis < position.length; axis++) {
      const compiled = position[axis] as CompiledField
      const gap = (this.#values[type.fields.indexOf(compiled)] ?? 0) - (scratch[compiled.offset] ?? 0)
      if (Math.abs(gap) * compiled.field.step > radius) return true
    }
    return false
  }

  /** False if the game has written the body's place in the anchor's tick, as it was predicted then or as it is now. */
  #movesBySpeed(of: NearType, axis: number, scratch: Int32Array, { tickRate }: RenderFrameTimes): boolean {
    const place = of.position[axis] as CompiledField
    const speed = of.velocity[axis] as CompiledField
    const n = of.type.fields.indexOf(place)
    const v = of.type.fields.indexOf(speed)
    const way = Math.max(
      Math.abs((this.#values[n] ?? 0) - (this.#earlier[n] ?? 0)),
      Math.abs((scratch[place.offset] ?? 0) - (scratch[place.offset + 1] ?? 0)),
    )
    const fastest = Math.max(
      Math.max(Math.abs(this.#values[v] ?? 0), Math.abs(this.#earlier[v] ?? 0)),
      Math.max(Math.abs(scratch[speed.offset] ?? 0), Math.abs(scratch[speed.offset + 1] ?? 0)),
    )
    return way * place.field.step <= (fastest * speed.field.step) / tickRate + of.radius
  }

  #correctPlace(
    { of: { type, position }, id }: BodyTrajectory,
    timeline: SnapshotToPredictionTimeline,
    offsets: SmoothingOffsets,
  ): void {
    const { scratch } = timeline
    if (!timeline.sample(type, id, timeline.momentOf(this.#tick) + this.#later, scratch, 0)) return
    if (teleportsOf(type, scratch, 0) !== this.#teleports) return
    for (let axis = 0; axis < position.length; axis++) {
      const compiled = position[axis] as CompiledField
      const gap = (this.#shown[axis] ?? 0) - (scratch[compiled.offset] ?? 0)
      if (gap === 0) continue
      const n = type.fields.indexOf(compiled)
      offsets.values[n] = (offsets.values[n] ?? 0) + gap
      offsets.isEmpty = false
    }
  }

  /** Writes the body at the anchor to row 0 of the timeline's `scratch`, and a tick earlier to row 1. */
  #sample({ of: { type }, id }: BodyTrajectory, timeline: SnapshotToPredictionTimeline): boolean {
    const { scratch } = timeline
    const moment = timeline.momentOf(this.#tick)
    if (moment - FRACTION_ONE < timeline.first || !timeline.sample(type, id, moment, scratch, 0)) return false
    const existed = timeline.sample(type, id, moment - FRACTION_ONE, scratch, 1)
    if (!existed || teleportsOf(type, scratch, 0) !== teleportsOf(type, scratch, 1))
      timeline.sample(type, id, moment, scratch, 1)
    return true
  }
}
