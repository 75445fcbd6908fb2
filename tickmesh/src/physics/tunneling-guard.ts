/**
 * Keeps bodies on their side of scenery and of fixed bodies. A fast kinematic body that presses a ball against a wall
 * goes on, so the ball must pass through one of the two. Rapier lets it be either. Here it is never the wall.
 */
import { lengthAt, POSITION } from './body-state.ts'
import { BOX_LENGTH, boxesMeet, putBox } from './bounds.ts'
import { groupsCollide } from './collision-groups.ts'
import type { Collidable } from './compiled-bodies.ts'
import { DISTANCE, type Engine, NORMAL, POINT, TOUCH_LENGTH } from './engine-interface.ts'
import { IntList } from './int-list.ts'

export class TunnelingGuard {
  readonly #engine: Engine
  readonly #things: Collidable[] = []
  readonly #states: Float64Array[] = []
  readonly #boxes: Float64Array[] = []
  readonly #groups = new IntList()
  readonly #ray = new Float64Array(TOUCH_LENGTH)
  readonly #rayBox = new Float64Array(BOX_LENGTH)
  readonly #hit = new Float64Array(TOUCH_LENGTH)

  constructor(engine: Engine) {
    this.#engine = engine
  }

  clear(): void {
    this.#groups.length = 0
  }

  add(thing: Collidable, groups: number, state: Float64Array): void {
    const wall = this.#groups.length
    const box = this.#boxes[wall] ?? new Float64Array(BOX_LENGTH)
    putBox(thing.extent, state, box, 0)
    this.#groups.push(groups)
    this.#things[wall] = thing
    this.#states[wall] = state
    this.#boxes[wall] = box
  }

  /** True if this move brings the middle of the body nearer to a wall than half of its core. */
  block({ extent }: Collidable, groups: number, from: Float64Array, to: Float64Array): boolean {
    const ray = this.#ray
    const box = this.#rayBox
    for (let axis = 0; axis < 3; axis++) ray[NORMAL + axis] = (to[POSITION + axis] ?? 0) - (from[POSITION + axis] ?? 0)
    const way = lengthAt(ray, NORMAL)
    if (way === 0) return false
    const length = way + extent.core / 2
    ray[DISTANCE] = length
    for (let axis = 0; axis < 3; axis++) {
      const start = from[POSITION + axis] ?? 0
      const direction = (ray[NORMAL + axis] ?? 0) / way
      ray[POINT + axis] = start
      ray[NORMAL + axis] = direction
      box[axis] = Math.min(start, start + direction * length)
      box[3 + axis] = Math.max(start, start + direction * length)
    }
    for (let wall = 0; wall < this.#groups.length; wall++) if (this.#hits(wall, groups)) return true
    return false
  }

  /** A body that begins inside of a wall may leave it. */
  #hits(wall: number, groups: number): boolean {
    if (!groupsCollide(groups, this.#groups.ints[wall] ?? 0)) return false
    if (!boxesMeet(this.#rayBox, 0, this.#boxes[wall] as Float64Array, 0)) return false
    const { shape } = (this.#things[wall] as Collidable).solid
    const isHit = this.#engine.casts(shape, this.#states[wall] as Float64Array, this.#ray, this.#hit)
    return isHit && this.#hit[DISTANCE] !== 0
  }
}
