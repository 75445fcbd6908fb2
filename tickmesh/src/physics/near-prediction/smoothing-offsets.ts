/**
 * Holds a render offset for each sliding field of a body, so that corrections do not show as jumps. An offset shrinks like
 * a critically damped spring. So it can take up a change of speed as well as one of place, and does not swing.
 */
import { type CompiledField, shiftRaw } from '@tickmesh/shared/internal'
import type { NearType, TrajectoryPoint } from './body-trajectories.ts'
import type { RenderFrameTimes } from './render-frame-times.ts'

/** The frequency of the spring, in radians a second. After a quarter of a second, a fifth of an offset is left. */
export const SPRING = 12
/** Smaller offsets are dropped. The unit is the smallest step that a field can store. */
const NEGLIGIBLE = 0.5

export class SmoothingOffsets {
  isEmpty = true
  /** For each field, in its smallest steps: the offset, and by how much that changes in a second. */
  readonly values: Float64Array
  readonly speeds: Float64Array
  readonly #of: NearType

  constructor(of: NearType) {
    this.#of = of
    this.values = new Float64Array(of.type.fields.length)
    this.speeds = new Float64Array(of.type.fields.length)
  }

  drop(): void {
    this.isEmpty = true
    this.values.fill(0)
    this.speeds.fill(0)
  }

  /** Lets the offsets shrink for one frame, and adds them to the body in row `row` of `ints`. */
  apply({ seconds }: RenderFrameTimes, ints: Int32Array, row: number): void {
    if (this.isEmpty) return
    this.isEmpty = true
    const { values, speeds } = this
    const fading = Math.exp(-SPRING * seconds)
    for (let n = 0; n < values.length; n++) {
      const pull = ((speeds[n] ?? 0) + SPRING * (values[n] ?? 0)) * seconds
      const value = ((values[n] ?? 0) + pull) * fading
      const speed = ((speeds[n] ?? 0) - SPRING * pull) * fading
      values[n] = 0
      speeds[n] = 0
      if (Math.abs(value) < NEGLIGIBLE && Math.abs(speed) < NEGLIGIBLE * SPRING) continue
      values[n] = value
      speeds[n] = speed
      this.isEmpty = false
      const compiled = this.#of.type.fields[n] as CompiledField
      const at = compiled.offset + row
      if (compiled.field.kind === 'float32') ints[at] = shiftRaw(compiled.field, ints[at] ?? 0, value)
      else shift(compiled, ints, row, Math.round(value) | 0)
    }
    normalise(this.#of.rotation, ints, row)
  }

  /** Draws the body further along by `way`, and lets it go on with `speed` more, in the game's units. */
  move(way: TrajectoryPoint, speed: TrajectoryPoint, ints: Int32Array, row: number): void {
    const { position, type } = this.#of
    for (let axis = 0; axis < position.length; axis++) {
      const compiled = position[axis] as CompiledField
      const n = type.fields.indexOf(compiled)
      const steps = Math.round((axis === 0 ? way.x : axis === 1 ? way.y : way.z) / compiled.field.step) | 0
      this.values[n] = (this.values[n] ?? 0) + steps
      this.speeds[n] =
        (this.speeds[n] ?? 0) + (axis === 0 ? speed.x : axis === 1 ? speed.y : speed.z) / compiled.field.step
      shift(compiled, ints, row, steps)
    }
    this.isEmpty = false
  }
}

/** Takes the shorter way round if the field is an angle. */
function wrapped({ field }: CompiledField, raw: number): number {
  if (field.kind !== 'angle') return raw
  const turn = 2 * (field.rawMax + 1)
  return raw - Math.floor((raw - field.rawMin) / turn) * turn
}

function shift(compiled: CompiledField, ints: Int32Array, row: number, steps: number): void {
  const { offset, field } = compiled
  ints[offset + row] = Math.min(
    field.rawMax,
    Math.max(field.rawMin, wrapped(compiled, (ints[offset + row] ?? 0) + steps)),
  )
}

/** With offsets, a quaternion is no longer of length 1, and would stretch the body's picture. */
function normalise(rotation: readonly CompiledField[], ints: Int32Array, row: number): void {
  let square = 0
  for (let n = 0; n < rotation.length; n++) {
    const { offset, field } = rotation[n] as CompiledField
    const value = (ints[offset + row] ?? 0) * field.step
    square += value * value
  }
  if (square === 0) return
  for (let n = 0; n < rotation.length; n++) {
    const { offset } = rotation[n] as CompiledField
    ints[offset + row] = Math.round((ints[offset + row] ?? 0) / Math.sqrt(square))
  }
}
