/**
 * The crease between two steep faces, such as the bottom of a gully. Walls push a walker only sideways, so two that face
 * each other would push it to and fro for ever. A crease finds the place where it touches both.
 */
import type { CharacterCollider } from './character-collider.ts'

/** Walls that lean less than this together form a corner, and no crease. */
const MIN_LEAN = 1e-3

export class WedgeCollisionSolver {
  /** The move that takes the walker out of the second wall, along the first one. */
  x = 0
  y = 0
  z = 0
  /** Only for a walkable crease: its direction along the ground, of length 1, and how much it rises for each unit. */
  alongX = 0
  alongZ = 0
  rise = 0

  /** The direction away from the first wall, and its lean. */
  #outX = 0
  #outZ = 0
  #lean = 0

  /** Makes the shape's deepest wall the first one. The walker must be pushed out of it before `meet`. */
  begin(shape: CharacterCollider): void {
    this.#outX = shape.contact.outX
    this.#outZ = shape.contact.outZ
    this.#lean = shape.contact.lean
  }

  /** Takes the shape's deepest wall as the second one. A walker stands in a walkable crease, and slides down a steep one. */
  meet({ contact, steepest }: CharacterCollider): 'none' | 'walkable' | 'steep' {
    const { outX, outZ, lean, depth } = contact
    if (this.#outX * outX + this.#outZ * outZ >= 0 || this.#lean + lean < MIN_LEAN) return 'none'
    // The crease runs along the cross product of the two normals, each of which is (outX, lean, outZ).
    const lineX = this.#lean * outZ - this.#outZ * lean
    const lineY = this.#outZ * outX - this.#outX * outZ
    const lineZ = this.#outX * lean - this.#lean * outX
    const length = Math.sqrt(lineX * lineX + lineZ * lineZ)
    if (Math.abs(lineY) >= steepest * length) {
      this.x = (this.#outZ * depth) / lineY
      this.y = 0
      this.z = (-this.#outX * depth) / lineY
      return 'steep'
    }
    this.alongX = lineX / length
    this.alongZ = lineZ / length
    this.rise = lineY / length
    const aside = (this.#lean * depth) / length
    this.x = -this.alongZ * aside
    this.y = ((this.#outX * this.alongZ - this.#outZ * this.alongX) * depth) / length
    this.z = this.alongX * aside
    return 'walkable'
  }
}
