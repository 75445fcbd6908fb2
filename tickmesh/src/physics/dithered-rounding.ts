/**
 * Rounds the changes of a body into its fields, so that small ones add up. A change of 0.4 steps, always rounded to the
 * nearest step, would never happen. Here it becomes one step in four ticks of ten (dithering). The tick's number decides in
 * which, so all machines agree, and no remainder has to be stored or sent.
 */
import type { World } from '@tickmesh/shared/internal'
import { isZeroAt, newState, ROTATION, SPIN, VELOCITY } from './body-state.ts'
import type { BodyType, Model } from './compiled-bodies.ts'

/** From this many steps on, the nearest step is off by less than 1 %. It is also easier to predict, which saves bytes. */
const LARGE_CHANGE = 64
/**
 * The fractions of the golden ratio and of the root of 2, in 32 bits. Their multiples spread evenly over any run of ticks.
 * Speeds and places use different ones, so that their errors do not go together.
 */
const SPEED_STRIDE = 0x9e37_79b9
const PLACE_STRIDE = 0x6a09_e667
/** A speed below this part of what gravity adds in a tick counts as none, unless it is half a step or more. */
const NOISE = 1 / 512
/** In metres per second squared. */
const PILE_GRAVITY = 4
/** Rapier has 32-bit floats. Each of its substeps can miss a position by this part of it. */
const FLOAT_ERROR = 2 ** -24

export class DitheredRounding {
  /** Set this before `afterStep`: the body lies among many others. */
  isPile = false
  readonly #model: Model
  readonly #before = newState()
  readonly #after = newState()

  constructor(model: Model) {
    this.#model = model
  }

  /** Puts the speeds of `state` on steps of their fields. The body in the world still has the speeds from before the push. */
  afterPush(state: Float64Array, type: BodyType, world: World, row: number): void {
    const { codec } = this.#model
    for (let i = 0; i < codec.width; i++) if (codec.isSpeed(i)) this.#round(state, i, type, world, row)
  }

  /**
   * Replaces a body's exact values in `values.floats`, from `at` on, by raw ones in `values.ints`. The body in the world
   * has not moved yet.
   */
  afterStep(
    values: { ints: Int32Array; floats: Float32Array },
    at: number,
    type: BodyType,
    world: World,
    row: number,
  ): void {
    const { codec } = this.#model
    const after = this.#after
    codec.read(world.ints, type.offsets, row, this.#before)
    for (let i = 0; i < codec.width; i++) after[codec.places[i] ?? 0] = values.floats[at + i] ?? 0
    // Gravity shakes a pile by more than any rounding. Dithering would only keep it moving for longer, and cost bytes.
    if (this.isPile && type.gravity > PILE_GRAVITY * this.#model.settings.unitsPerMetre) {
      codec.write(after, values.ints, codec.packed, at, false)
      return
    }
    if (type.gravity !== 0) this.#dropNoise(type)
    this.#sharpenPosition()
    const spins = !isZeroAt(this.#before, SPIN)
    for (let i = 0; i < codec.width; i++) {
      const place = codec.places[i] ?? 0
      // Without a speed, a change of place is the solver's noise. If it added up, bodies would creep.
      const addsUp = place < VELOCITY ? this.#before[VELOCITY + place] !== 0 : place < ROTATION || spins
      if (addsUp) this.#round(after, i, type, world, row)
    }
    codec.write(after, values.ints, codec.packed, at, false)
  }

  /** The solver never holds a body quite still against gravity. If its noise added up, the body would shiver. */
  #dropNoise({ gravity, radius }: BodyType): void {
    const after = this.#after
    const { codec, settings } = this.#model
    for (let i = 0; i < codec.width; i++) {
      if (!codec.isSpeed(i)) continue
      const place = codec.places[i] ?? 0
      const noise = (gravity * settings.dt * NOISE) / (place < SPIN ? 1 : radius)
      if (Math.abs(after[place] ?? 0) < Math.min(noise, (codec.steps[i] ?? 0) / 2)) after[place] = 0
    }
  }

  /** Far from the origin, Rapier's floats are too coarse for a slow body's way. Its speeds tell the way more exactly. */
  #sharpenPosition(): void {
    const { dt, substeps } = this.#model.settings
    const before = this.#before
    const after = this.#after
    for (let axis = 0; axis < 3; axis++) {
      const from = before[axis] ?? 0
      const to = from + (((before[VELOCITY + axis] ?? 0) + (after[VELOCITY + axis] ?? 0)) / 2) * dt
      if (Math.abs(to - (after[axis] ?? 0)) <= Math.abs(from) * FLOAT_ERROR * substeps) after[axis] = to
    }
  }

  /** Opposite changes in the same tick cancel exactly, and bodies that move alike keep their distance. */
  #round(state: Float64Array, index: number, type: BodyType, world: World, row: number): void {
    const { codec } = this.#model
    const place = codec.places[index] ?? 0
    const step = codec.steps[index] ?? 1
    const from = world.ints[(type.offsets[index] ?? 0) + row] ?? 0
    const change = (state[place] ?? 0) / step - from
    const size = Math.abs(change)
    let share = 0.5
    if (size < LARGE_CHANGE)
      share = (Math.imul(world.tick, codec.isSpeed(index) ? SPEED_STRIDE : PLACE_STRIDE) >>> 0) / 2 ** 32
    state[place] = (from + Math.sign(change) * Math.floor(size + share)) * step
  }
}
