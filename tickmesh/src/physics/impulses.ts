/** Changes the speeds of a body by an impulse. It writes the fields at once, so nothing waits outside of the world. */
import { isRefused, type View, type World } from '@tickmesh/shared/internal'
import { isMended } from './behaviour-revisions.ts'
import { isZeroAt, MOVING, newState, POSITION, rotate, SPIN, VELOCITY } from './body-state.ts'
import type { BodyType, Model } from './compiled-bodies.ts'
import { DitheredRounding } from './dithered-rounding.ts'
import { DYNAMIC } from './engine-interface.ts'

/** Where the three numbers of each row of the inertia are, among the six that are stored. */
const INERTIA = [0, 1, 2, 1, 3, 4, 2, 4, 5]

export class Impulses {
  /** The caller fills these three. `apply` uses `point` only with `atPoint`. */
  readonly linear = new Float64Array(3)
  readonly angular = new Float64Array(3)
  readonly point = new Float64Array(3)
  readonly #model: Model
  readonly #rounding: DitheredRounding
  readonly #state = newState()
  readonly #vector = new Float64Array(3)

  constructor(model: Model) {
    this.#model = model
    this.#rounding = new DitheredRounding(model)
  }

  /** As in the real world, an impulse does nothing to a body that is fixed or kinematic. */
  apply(type: BodyType, world: World, entity: View, atPoint: boolean): void {
    const { linear, angular } = this
    const state = this.#state
    if (type.mode !== DYNAMIC || (isZeroAt(linear, 0) && isZeroAt(angular, 0))) return
    if (isRefused(entity, type.name, 'pushed')) return
    this.#model.codec.read(entity.ints, type.offsets, entity.row, state)
    for (let axis = 0; axis < 3; axis++)
      state[VELOCITY + axis] = (state[VELOCITY + axis] ?? 0) + (linear[axis] ?? 0) / type.solid.mass
    if (atPoint) this.#addLever(type)
    if (type.solid.turns !== false) this.#turn(type)
    if (isMended(world)) this.#rounding.afterPush(state, type, world, entity.row)
    this.#model.codec.write(state, entity.ints, type.offsets, entity.row, true)
    entity.ints[type.calm.offset + entity.row] = MOVING
  }

  /** An impulse beside the centre of mass also turns the body. */
  #addLever({ inertia }: BodyType): void {
    const { linear, angular, point } = this
    const lever = this.#vector
    lever.set(inertia.centre)
    rotate(this.#state, lever, 1)
    for (let axis = 0; axis < 3; axis++)
      lever[axis] = (point[axis] ?? 0) - (this.#state[POSITION + axis] ?? 0) - (lever[axis] ?? 0)
    for (let axis = 0; axis < 3; axis++) {
      const next = (axis + 1) % 3
      const last = (axis + 2) % 3
      angular[axis] =
        (angular[axis] ?? 0) + (lever[next] ?? 0) * (linear[last] ?? 0) - (lever[last] ?? 0) * (linear[next] ?? 0)
    }
  }

  #turn({ inertia, solid }: BodyType): void {
    const { angular } = this
    const state = this.#state
    const spin = this.#vector
    rotate(state, angular, -1)
    for (let axis = 0; axis < 3; axis++) {
      spin[axis] = 0
      for (let i = 0; i < 3; i++)
        spin[axis] = (spin[axis] ?? 0) + (inertia.inverse[INERTIA[3 * axis + i] ?? 0] ?? 0) * (angular[i] ?? 0)
    }
    rotate(state, spin, 1)
    for (let axis = 0; axis < 3; axis++)
      if (solid.turns === true || axis === (solid.turns === 'y' ? 1 : 2))
        state[SPIN + axis] = (state[SPIN + axis] ?? 0) + (spin[axis] ?? 0)
  }
}
