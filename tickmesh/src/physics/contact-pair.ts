/** A part of a dynamic body, and a part of something that it cannot push, which were close to each other in a step. */
import { lengthAt, newState, POSITION, rotate, SPIN, VELOCITY } from './body-state.ts'
import type { ConvexPart } from './convex-parts.ts'

/** A part counts as level with a floor if it stands out by at most this much. */
const LEVEL_METRES = 0.002
/** A body that is deeper than this behind a face does not stand on that face. */
const SUNK_METRES = 0.02
/** Cosines of the angle up to which two normals count as the same: 0.1 degrees, and 3 degrees for a body that can tilt. */
const SAME = 0.9999985
const NEARLY_SAME = 0.9986
/** The cosine of the steepest slope, about 84 degrees. What is steeper is a wall. */
const STEEPEST = 0.1

const NO_PART = {} as ConvexPart

const local = new Float64Array(3)
const face = new Float64Array(3)
/** A direction in the plane of `face`. */
const along = new Float64Array(3)

export function dot(a: Float64Array, b: Float64Array, atB = 0): number {
  return (a[0] ?? 0) * (b[atB] ?? 0) + (a[1] ?? 0) * (b[atB + 1] ?? 0) + (a[2] ?? 0) * (b[atB + 2] ?? 0)
}

/** Sets `along` to the direction in the plane of `face` that is nearest to the vector times `sign`. */
function putAlongFace(vector: Float64Array, sign: number): void {
  const cosine = dot(face, vector)
  for (let axis = 0; axis < 3; axis++) along[axis] = (vector[axis] ?? 0) - cosine * (face[axis] ?? 0)
  const length = sign * lengthAt(along, 0)
  for (let axis = 0; axis < 3; axis++) along[axis] = (along[axis] ?? 0) / length
}

/** A part where it was at the start of the step. Directions are those of the world. */
class PosedCollider {
  /** The number of the part's body or piece in the scene, and the number of the part in that. */
  owner = 0
  number = 0
  isOneOfSeveral = false
  part = NO_PART
  /** That of the body. Scenery has a state of zeros. */
  readonly state = newState()

  /** How far the part reaches in a direction if `sign` is 1, and where it begins if `sign` is -1. */
  end(direction: Float64Array, sign: number): number {
    const { corners, radius } = this.part
    this.#turnBack(direction)
    let max = Number.NEGATIVE_INFINITY
    for (let at = 0; at < corners.length; at += 3) max = Math.max(max, sign * dot(local, corners, at))
    return dot(direction, this.state, POSITION) + sign * (max + radius)
  }

  /** The same as `end` for `across`, but only of the corners within `depth` of the part's end in `direction`. */
  endOfSide(direction: Float64Array, sign: number, depth: number, across: Float64Array, acrossSign: number): number {
    const { corners, radius } = this.part
    const min = sign * (this.end(direction, sign) - dot(direction, this.state, POSITION)) - radius - depth
    let max = Number.NEGATIVE_INFINITY
    for (let at = 0; at < corners.length; at += 3) {
      this.#turn(corners, at, local)
      if (sign * dot(direction, local) >= min) max = Math.max(max, acrossSign * dot(across, local))
    }
    return dot(across, this.state, POSITION) + acrossSign * max
  }

  /** `at` is an index into the part's normals. */
  putNormal(at: number, normal: Float64Array): void {
    this.#turn(this.part.normals, at, normal)
  }

  #turn(vectors: Float64Array, at: number, into: Float64Array): void {
    for (let axis = 0; axis < 3; axis++) into[axis] = vectors[at + axis] ?? 0
    rotate(this.state, into, 1)
  }

  #turnBack(direction: Float64Array): void {
    local.set(direction)
    rotate(this.state, local, -1)
  }
}

/**
 * What the second step does with the other part. It is
 *
 * - kept as it is,
 * - hidden from the body, because it lies under the floor,
 * - level with the floor, and replaced by a copy that Rapier does not sweep,
 * - or a slope or a bridge, and replaced by a copy that has slid along its face.
 */
type Fate = 'kept' | 'hidden' | 'level' | 'slope' | 'bridge'

export class ContactPair {
  readonly own = new PosedCollider()
  readonly other = new PosedCollider()
  /** Rapier's normal of the contact. It points to the body. It is 0 if the two were too far apart for a contact. */
  readonly normal = new Float64Array(3)
  hasPushed = false
  /** The length of the step, in seconds. */
  dt = 0
  fate: Fate = 'kept'
  /** The way by which a slope or a bridge is moved. */
  readonly slide = new Float64Array(3)
  /** True if the body stands on a face of the other part, or leans against it. The face is then a floor. */
  isFloor = false
  /** The normal of that face. */
  readonly #up = new Float64Array(3)
  #height = 0
  #same = SAME
  readonly #level: number
  readonly #sunk: number

  constructor(unitsPerMetre: number) {
    this.#level = LEVEL_METRES * unitsPerMetre
    this.#sunk = SUNK_METRES * unitsPerMetre
  }

  /** True if the two are so fast that Rapier may have braked them before this gap. */
  wouldClose(gap: number): boolean {
    const speed = dot(this.normal, this.other.state, VELOCITY) - dot(this.normal, this.own.state, VELOCITY)
    return gap < 2 * Math.max(0, speed) * this.dt + this.#level
  }

  /** Call this when the parts and the normal are set. */
  findFloor(): void {
    const { own, other } = this
    const isBall = own.part.corners.length === 3
    this.fate = 'kept'
    this.#same = own.part.solid.turns === true && !isBall ? NEARLY_SAME : SAME
    const hasContact = lengthAt(this.normal, 0) > 0
    let best = NEARLY_SAME
    this.isFloor = false
    for (let at = 0; at < other.part.normals.length; at += 3) {
      other.putNormal(at, face)
      const cosine = hasContact ? dot(face, this.normal) : Number(this.#liesOnFace())
      if (cosine <= best) continue
      best = cosine
      this.#up.set(face)
      this.isFloor = true
    }
    if (!this.isFloor) return
    this.#height = other.end(this.#up, 1)
    this.#same = Math.min(this.#same, best - (1 - SAME))
  }

  /** Rapier sometimes finds no contact between two faces that touch exactly. */
  #liesOnFace(): boolean {
    const { own, other } = this
    const way = (dot(face, own.state, VELOCITY) - dot(face, other.state, VELOCITY)) * this.dt
    return way > -this.#level && Math.abs(own.end(face, -1) - other.end(face, 1)) < this.#level
  }

  /** True if the other part lies under the plane of the floor, and yet would push the body in another direction. */
  isHiddenBy(floor: ContactPair): boolean {
    // Without a contact, `floor` has no normal. Comparing the faces then keeps two floors in one plane from hiding each
    // other.
    const direction = this.isFloor && lengthAt(floor.normal, 0) === 0 ? this.#up : this.normal
    return dot(direction, floor.#up) <= floor.#same && this.isUnder(floor)
  }

  isUnder(floor: ContactPair): boolean {
    if (!this.#standsOn(floor)) return false
    return this.other.end(floor.#up, 1) + this.#riseOver(floor) <= floor.#height + this.#level
  }

  /**
   * If the other part is a slope that begins at the floor, the body would hit its lower edge. Then this finds the way by
   * which the slope must slide down into the floor, so that the body meets its face instead.
   */
  findSlope(floor: ContactPair): boolean {
    const { own, other } = this
    const up = floor.#up
    const level = this.#level
    if (!this.#standsOn(floor) || other.end(up, 1) <= floor.#height + level) return false
    let widestGap = -this.#sunk
    let isFound = false
    for (let at = 0; at < other.part.normals.length; at += 3) {
      other.putNormal(at, face)
      const cosine = dot(face, up)
      const isMet = dot(face, this.normal) > SAME
      if (!isMet && (cosine < STEEPEST || cosine > SAME)) continue
      const gap = own.end(face, -1) - other.end(face, 1)
      if (gap < widestGap || other.endOfSide(face, 1, level, up, 1) <= floor.#height + level) continue
      // The body meets a face that stands out of the floor, which is as it should be.
      if (isMet) return false
      if (other.endOfSide(face, 1, level, up, -1) > floor.#height + level) continue
      putAlongFace(up, -1)
      widestGap = gap
      isFound = this.#slideUnderFoot()
    }
    return isFound
  }

  /**
   * A corner of the body that stands right on a seam meets the edges of both parts, and the face of none. Then this makes a
   * floor of this part, by a slide that brings its face under the corner.
   */
  findBridge(next: ContactPair): boolean {
    const { own, other } = this
    const level = this.#level
    if (next.own.number !== own.number) return false
    for (let at = 0; at < other.part.normals.length; at += 3) {
      other.putNormal(at, face)
      const cosine = dot(face, this.normal)
      if (cosine < STEEPEST || cosine > NEARLY_SAME) continue
      putAlongFace(this.normal, 1)
      const height = other.end(face, 1)
      if (dot(along, next.normal) >= 0 || own.end(face, -1) < height - this.#sunk) continue
      if (Math.abs(next.other.end(face, 1) - height) > level) continue
      const edge = other.endOfSide(face, 1, level, along, 1)
      if (next.other.endOfSide(face, 1, level, along, -1) > edge + level) continue
      if (Math.abs(this.#footAlongFace() - edge) > this.#sunk || !this.#slideUnderFoot()) continue
      this.#up.set(face)
      this.#height = height
      this.#same = SAME
      this.isFloor = true
      return true
    }
    return false
  }

  #footAlongFace(): number {
    return this.own.endOfSide(face, -1, this.#level / 100, along, -1)
  }

  /** Sets the slide along the face that brings the face under the body. Returns false if it is there already. */
  #slideUnderFoot(): boolean {
    const edge = this.other.endOfSide(face, 1, this.#level, along, 1)
    const length = edge - this.other.endOfSide(face, 1, this.#level, along, -1)
    const way = this.#footAlongFace() + Math.min(2 * this.#sunk, length / 2) - edge
    for (let axis = 0; axis < 3; axis++) this.slide[axis] = way * (along[axis] ?? 0)
    return way > 0
  }

  /** The floor holds only that part of the body which meets it, and only if no corner of that hangs below the floor. */
  #standsOn(floor: ContactPair): boolean {
    if (!floor.isFloor || floor.own.number !== this.own.number) return false
    return this.own.end(floor.#up, -1) >= floor.#height - this.#sunk
  }

  /** How far the other part can come out of the floor in this step, if one of the two moves. */
  #riseOver(floor: ContactPair): number {
    const { state, part, owner } = this.other
    if (owner === floor.other.owner) return 0
    let speed = dot(floor.#up, state, VELOCITY) - dot(floor.#up, floor.other.state, VELOCITY)
    let farthest = 0
    for (let at = 0; at < part.corners.length; at += 3) farthest = Math.max(farthest, lengthAt(part.corners, at))
    speed += lengthAt(state, SPIN) * farthest
    return Math.max(0, speed) * this.dt
  }
}
