/**
 * The shape of a walker, and what it touches. It is like a pencil on its tip: a cylinder from the height `step` up to
 * the head, on a cone whose tip is at the feet. Only flat triangles touch the cone, and they push it straight up. So a
 * walker glides over stairs, and does not slide down a ramp. All that reaches into the cylinder is a wall.
 */
import type { SubMeshCollider } from './sub-mesh-collider.ts'
import type { CandidateTriangle, TriangleBroadphase } from './triangle-broadphase.ts'

class WallContact {
  /** How far the deepest wall reaches into the cylinder, how far it is from the axis, and the direction away from it. */
  depth = 0
  distance = 0
  outX = 0
  outZ = 0
  wall: CandidateTriangle | undefined = undefined
  /** How far that wall recedes for each unit that the walker rises. 0 if it is upright. */
  lean = 0
}

export class CharacterCollider {
  /** The height of the feet. */
  y = 0
  height = 0
  step = 0
  radius = 0
  /** The radius for flat triangles. It is smaller, so that triangles which end in a wall give no foothold. */
  innerRadius = 0
  /** Triangles up to this steepness are flat: floors and ceilings. */
  steepest = 0
  /** So much overlap does not count, because rounding a position causes it. */
  slack = 0

  /** A floor counts if it is touched at this height or lower; a ceiling, at this height or higher. */
  highestFloor = 0
  lowestCeiling = 0
  /** How far the walker has moved along the ground. A sloping floor or ceiling may have come nearer by that. */
  way = 0
  /** The height of the feet on the floor. Set it to the lowest that matters before the search. */
  floor = 0
  ground: SubMeshCollider | undefined = undefined
  ceiling = 0

  /** The result of `findDeepestWall` and `findLean`. */
  readonly contact = new WallContact()

  /** The results of `#touch`: the height of the touched point, and that of the feet or the head. */
  #touchY = 0
  #restY = 0
  /** x and z of the corners of a triangle's part that is at the height of the cylinder. */
  readonly #outline = new Float64Array(12)

  findFloorAndCeiling({ list, count }: TriangleBroadphase): void {
    const cone = this.step / this.innerRadius
    this.ground = undefined
    this.ceiling = Number.MAX_VALUE
    for (let index = 0; index < count; index++) {
      const triangle = list[index] as CandidateTriangle
      if (triangle.steepness > this.steepest || triangle.gap > this.innerRadius) continue
      const highest = this.highestFloor + this.way * triangle.steepness
      const mayCarry = triangle.low <= highest && triangle.high - cone * triangle.gap > this.floor
      if (mayCarry && this.#touch(triangle, 1) && this.#touchY <= highest && this.#restY > this.floor) {
        this.floor = this.#restY
        this.ground = triangle.part
      }
      const lowest = this.lowestCeiling - this.way * triangle.steepness
      const mayCover = triangle.high >= lowest && triangle.low < this.ceiling
      if (mayCover && this.#touch(triangle, -1) && this.#touchY >= lowest)
        this.ceiling = Math.min(this.ceiling, this.#restY)
    }
  }

  /** Lowers the cone onto a triangle (`up` is 1), or lifts the flat head against it (-1). False if they miss each other. */
  #touch({ corners, normalX, normalY, normalZ, steepness }: CandidateTriangle, up: 1 | -1): boolean {
    const radius = this.innerRadius
    const cone = (Math.max(0, up) * this.step) / radius
    // The plane of the triangle is touched on the axis. If it is steeper than the cone, it is touched by the rim.
    const out = steepness > cone ? (-up * radius) / (steepness * normalY) : 0
    const x = out * normalX
    const z = out * normalZ
    const ax = (corners[0] as number) - x
    const az = (corners[2] as number) - z
    const bx = (corners[3] as number) - x
    const bz = (corners[5] as number) - z
    const cx = (corners[6] as number) - x
    const cz = (corners[8] as number) - z
    if (
      (az * bx - ax * bz) * normalY >= 0 &&
      (bz * cx - bx * cz) * normalY >= 0 &&
      (cz * ax - cx * az) * normalY >= 0
    ) {
      this.#touchY = (corners[1] as number) + (normalX * ax + normalZ * az) / normalY
      this.#restY = this.#touchY - cone * Math.sqrt(x * x + z * z)
      return true
    }
    let isTouched = false
    for (let from = 0, to = 6; from < 9; to = from, from += 3) {
      const fromX = corners[from] as number
      const fromZ = corners[from + 2] as number
      const wayX = (corners[to] as number) - fromX
      const wayZ = (corners[to + 2] as number) - fromZ
      const length = Math.sqrt(wayX * wayX + wayZ * wayZ)
      // Places on the edge are measured from the point of its line that is nearest to the axis.
      const start = (fromX * wayX + fromZ * wayZ) / length
      const aside = Math.abs(fromX * wayZ - fromZ * wayX) / length
      if (!(aside <= radius)) continue
      const halfChord = Math.sqrt(radius * radius - aside * aside)
      const first = Math.max(start, -halfChord)
      const last = Math.min(start + length, halfChord)
      if (first > last) continue
      const rise = ((corners[to + 1] as number) - (corners[from + 1] as number)) / length
      const best = (up * rise * (aside + 1e-9)) / Math.sqrt(Math.max(1e-100, cone * cone - rise * rise))
      const along = Math.min(Math.max(best, first), last)
      const touchY = (corners[from + 1] as number) + rise * (along - start)
      const restY = touchY - cone * Math.sqrt(along * along + aside * aside)
      if (isTouched && up * restY <= up * this.#restY) continue
      isTouched = true
      this.#touchY = touchY
      this.#restY = restY
    }
    return isTouched
  }

  findDeepestWall({ list, count }: TriangleBroadphase): void {
    const bottom = this.y + this.step + this.slack
    const top = this.y + this.height - this.slack
    this.contact.depth = 0
    this.contact.wall = undefined
    for (let index = 0; index < count; index++) {
      const triangle = list[index] as CandidateTriangle
      if (triangle.high <= bottom || triangle.low >= top || this.radius - triangle.gap <= this.contact.depth) continue
      this.#meetOutline(triangle, this.#cut(triangle))
    }
  }

  /** Measures `lean`, by lifting the cylinder a little. That also holds where it touches an edge, and not a face. */
  findLean(): void {
    const { y } = this
    const { wall, depth, distance, outX, outZ } = this.contact
    this.contact.lean = 0
    if (wall === undefined) return
    const lift = this.slack / 64
    this.y += lift
    const size = this.#cut(wall)
    this.contact.depth = -this.radius
    this.#meetOutline(wall, size)
    if (size > 0) this.contact.lean = (depth - this.contact.depth) / lift
    this.y = y
    this.contact.depth = depth
    this.contact.distance = distance
    this.contact.outX = outX
    this.contact.outZ = outZ
  }

  /** Writes the triangle's outline, and returns how many numbers it has. */
  #cut({ corners }: CandidateTriangle): number {
    const bottom = this.y + this.step + this.slack
    const top = this.y + this.height - this.slack
    const outline = this.#outline
    let size = 0
    for (let from = 6, to = 0; to < 9; from = to, to += 3) {
      const fromY = corners[from + 1] as number
      const toY = corners[to + 1] as number
      if (Math.max(fromY, toY) < bottom || Math.min(fromY, toY) > top) continue
      const first = fromY === toY ? 0 : (Math.min(Math.max(fromY, bottom), top) - fromY) / (toY - fromY)
      const last = fromY === toY ? 1 : (Math.min(Math.max(toY, bottom), top) - fromY) / (toY - fromY)
      const wayX = (corners[to] as number) - (corners[from] as number)
      const wayZ = (corners[to + 2] as number) - (corners[from + 2] as number)
      outline[size++] = (corners[from] as number) + wayX * first
      outline[size++] = (corners[from + 2] as number) + wayZ * first
      outline[size++] = (corners[from] as number) + wayX * last
      outline[size++] = (corners[from + 2] as number) + wayZ * last
    }
    return size
  }

  /**
   * Makes the triangle the deepest wall, if its outline as seen from above reaches further in than the deepest wall so
   * far.
   */
  #meetOutline(triangle: CandidateTriangle, size: number): void {
    const outline = this.#outline
    let nearX = 1e100
    let nearZ = 0
    // The sides all turn the same way around the axis only if the axis is inside.
    let turn = 0
    let allTurns = 0
    for (let from = size - 2, to = 0; to < size; from = to, to += 2) {
      const fromX = outline[from] as number
      const fromZ = outline[from + 1] as number
      const wayX = (outline[to] as number) - fromX
      const wayZ = (outline[to + 1] as number) - fromZ
      const share = Math.min(Math.max(-(fromX * wayX + fromZ * wayZ) / (wayX * wayX + wayZ * wayZ + 1e-100), 0), 1)
      const x = fromX + wayX * share
      const z = fromZ + wayZ * share
      turn += fromX * wayZ - fromZ * wayX
      allTurns += Math.abs(fromX * wayZ - fromZ * wayX)
      if (x * x + z * z >= nearX * nearX + nearZ * nearZ) continue
      nearX = x
      nearZ = z
    }
    let distance = Math.sqrt(nearX * nearX + nearZ * nearZ)
    if (distance < 1e-9 || (allTurns > 1e-9 && Math.abs(turn) > allTurns * (1 - 1e-9))) distance = 0
    let depth = this.radius - distance
    if (triangle.steepness <= this.steepest) depth = this.innerRadius - distance
    if (depth <= this.contact.depth) return
    if (distance === 0) {
      nearX = -triangle.normalX
      nearZ = -triangle.normalZ
    }
    const length = Math.sqrt(nearX * nearX + nearZ * nearZ) + 1e-100
    this.contact.wall = triangle
    this.contact.depth = depth
    this.contact.distance = distance
    this.contact.outX = -nearX / length
    this.contact.outZ = -nearZ / length
  }
}
