/** Decides whether a body is slow enough to come to rest. Its island rests if all bodies were, from one check to the next. */
import type { World } from '@tickmesh/shared/internal'
import { checksSupport, isMended } from './behaviour-revisions.ts'
import type { BodyList } from './body-list.ts'
import { MOVING, RESTING, ROTATION, SPIN } from './body-state.ts'
import type { BodyType, Model } from './compiled-bodies.ts'
import { DYNAMIC } from './engine-interface.ts'

const CHECKS_PER_SECOND = 3
/** In metres per second. */
const SLOW_SPEED = 0.1
/** Without gravity, a body is slow only if its drag would stop it within this way. */
const LOST_METRES = 0.25

export class SleepThreshold {
  readonly #model: Model
  readonly #list: BodyList
  readonly #world: World
  readonly #checkTicks: number
  readonly #gravity: readonly number[]

  constructor(model: Model, list: BodyList, world: World) {
    this.#model = model
    this.#list = list
    this.#world = world
    const { dt, gravity } = model.settings
    this.#checkTicks = Math.ceil(1 / dt / CHECKS_PER_SECOND)
    this.#gravity = [gravity.x, gravity.y, gravity.z ?? 0]
  }

  isCheck(tick: number): boolean {
    return tick % this.#checkTicks === 0
  }

  /**
   * Returns true if the body has come to rest in this tick, and so must not move. A body that falls in this step does not
   * rest, because nothing would wake it: its support has just gone, or game code holds it up, as on the cells of a grid.
   * `exact`, from `at` on, is the body's result.
   */
  confirmRest(body: number, exact: Float32Array, at: number): boolean {
    const { ints } = this.#world
    const { gravity, solid, position, velocity, calm } = this.#list.types[body] as BodyType
    const row = this.#list.rows[body] ?? 0
    const isResting = this.#list.modes[body] === DYNAMIC && (ints[calm.offset + row] ?? 0) >= RESTING
    if (!isResting || !checksSupport(this.#world)) return false
    const { codec, settings } = this.#model
    let gainTimesGravity = 0
    for (let axis = 0; axis < velocity.length; axis++) {
      // The end of the world holds a body like a floor.
      if (Math.abs(exact[at + axis] ?? 0) > (position[axis]?.field.rawMax ?? 0) * (codec.steps[axis] ?? 0)) continue
      const index = velocity.length + axis
      const before = (ints[(velocity[axis]?.offset ?? 0) + row] ?? 0) * (codec.steps[index] ?? 0)
      gainTimesGravity += ((exact[at + index] ?? 0) - before) * (this.#gravity[axis] ?? 0) * solid.gravity
    }
    const freeGain = (gravity * settings.dt) / (1 + solid.drag * settings.dt)
    const falls = gainTimesGravity > (freeGain / 2) * gravity
    if (falls) ints[calm.offset + row] = MOVING
    return !falls
  }

  /** Where gravity or drag is weak, a body at SLOW_SPEED may still be falling or drifting, so it must be slower. */
  isSlow(body: number): boolean {
    const { unitsPerMetre } = this.#model.settings
    const speed = this.#list.speeds[body] ?? 0
    if (speed >= SLOW_SPEED * unitsPerMetre) return false
    if (speed === 0 || !isMended(this.#world)) return true
    const { gravity, solid } = this.#list.types[body] as BodyType
    // A falling body exceeds this speed between two checks, or on its way to the speed that its drag allows.
    if (gravity > 0) return speed < gravity / Math.max(4 * CHECKS_PER_SECOND, 2 * solid.drag)
    return speed < Math.min(solid.drag, this.#spins(body) ? solid.spinDrag : Infinity) * LOST_METRES * unitsPerMetre
  }

  #spins(body: number): boolean {
    const { places } = this.#model.codec
    const { offsets } = this.#list.types[body] as BodyType
    const row = this.#list.rows[body] ?? 0
    for (let i = 0; i < places.length; i++) {
      const place = places[i] ?? 0
      if (place >= SPIN && place < ROTATION && this.#world.ints[(offsets[i] ?? 0) + row] !== 0) return true
    }
    return false
  }
}
