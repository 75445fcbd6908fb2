/**
 * Depenetration: lists the positions to try for a character that is stuck in static geometry, best first. First come
 * those that its centre reaches without crossing a triangle, from near to far. Then come those that it reaches through a
 * back face, which leads out of a solid. It never crosses a front face, which leads into a wall.
 */

import { LENGTH, ray, shortenRay } from './mesh-raycast.ts'
import type { SubMeshCollider } from './sub-mesh-collider.ts'

/** x, y and z of each direction: up, eight along the ground, and down. */
const DIRECTIONS = [
  0, 1, 0, 1, 0, 0, -1, 0, 0, 0, 0, 1, 0, 0, -1, 0.7, 0, 0.7, -0.7, 0, 0.7, 0.7, 0, -0.7, -0.7, 0, -0.7, 0, -1, 0,
]
const COUNT = 10
/** The number of distances. They grow by squares, so that a small overlap takes only a small move. */
const RINGS = 12
const ANY_DEPTH = 1e30

export class Depenetration {
  /** The middle of the walker, and how far it may be moved. Set them before `begin`. */
  fromX = 0
  fromY = 0
  fromZ = 0
  reach = 0
  /** The move to the place that `next` has found. */
  x = 0
  y = 0
  z = 0

  /** For each direction, the distance to the nearest triangle, and to the nearest one that must not be crossed. */
  readonly #open = new Float64Array(COUNT)
  readonly #closed = new Float64Array(COUNT)
  #tried = 0

  begin(fixed: SubMeshCollider): void {
    this.#tried = this.x = this.y = this.z = 0
    // A walker with nothing below it is under the level. It may come up through a floor that faces the wrong way.
    const isInLevel = this.#hasGround(fixed)
    for (let direction = 0; direction < COUNT; direction++) {
      for (let axis = 0; axis < 3; axis++) ray[3 + axis] = DIRECTIONS[3 * direction + axis] as number
      ray[LENGTH] = 2 * this.reach
      if (isInLevel || direction > 0) shortenRay(fixed, true)
      this.#closed[direction] = ray[LENGTH]
      shortenRay(fixed)
      this.#open[direction] = ray[LENGTH]
    }
  }

  /** False if no place is left. */
  next(fixed: SubMeshCollider): boolean {
    while (this.#tried < 2 * RINGS * COUNT) {
      const index = this.#tried++
      const direction = index % COUNT
      const ring = (1 + (Math.floor(index / COUNT) % RINGS)) / RINGS
      const distance = this.reach * ring * ring
      const crosses = distance >= (this.#open[direction] as number)
      if (crosses !== index >= RINGS * COUNT || distance >= (this.#closed[direction] as number)) continue
      this.x = distance * (DIRECTIONS[3 * direction] as number)
      this.y = distance * (DIRECTIONS[3 * direction + 1] as number)
      this.z = distance * (DIRECTIONS[3 * direction + 2] as number)
      // A way through a triangle, or down, could lead out of the level.
      if (!(crosses || this.y < 0) || this.#hasGround(fixed)) return true
    }
    return false
  }

  /** Leaves the place as the origin of `ray`. */
  #hasGround(fixed: SubMeshCollider): boolean {
    ray[0] = this.fromX + this.x
    ray[1] = this.fromY + this.y
    ray[2] = this.fromZ + this.z
    ray[3] = ray[5] = 0
    ray[4] = -1
    ray[LENGTH] = ANY_DEPTH
    return shortenRay(fixed)
  }
}
