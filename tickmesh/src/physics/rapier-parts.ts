/** What Rapier's 2D and 3D builds have in common. */
import type { AnyVector } from './declarations.ts'
import { DISTANCE, NORMAL, POINT, type Settings } from './engine.ts'

export const BY_MASS = 1
export const LOWER_COUNTS = 1
export const HIGHER_COUNTS = 3
/** Dynamic bodies collide with all kinds of bodies, and the other kinds not with each other. */
export const WITH_DYNAMIC = 15

/** Rapier's results are copied through this. */
export const buffer = new Float32Array(16)

interface Parameters {
  dt: number
  lengthUnit: number
  numSolverIterations: number
  contact_natural_frequency: number
}

export function configure(parameters: Parameters, { dt, unitsPerMetre, substeps }: Settings): void {
  parameters.dt = dt
  parameters.lengthUnit = unitsPerMetre
  parameters.numSolverIterations = substeps
  // Contacts are springs. They are as stiff as the solver's steps allow, because no step knows the forces of the last one.
  parameters.contact_natural_frequency = substeps / dt / 8
}

/** Copies a vector out of `buffer`. In 2D, its third number becomes 0. */
export function copyVector(dimensions: number, from: number, to: Float64Array, at: number): void {
  to[at] = buffer[from] ?? 0
  to[at + 1] = buffer[from + 1] ?? 0
  to[at + 2] = dimensions === 3 ? (buffer[from + 2] ?? 0) : 0
}

export function flat(dimensions: number, points: readonly AnyVector[]): Float32Array {
  return Float32Array.from(points.flatMap(({ x, y, z = 0 }) => (dimensions === 3 ? [x, y, z] : [x, y])))
}

/** Rapier's objects live in the memory of its WebAssembly, and must be freed. */
interface Freed {
  free(): void
}

export function readContact(
  dimensions: number,
  contact: (Freed & { getComponents(into: Float32Array): void }) | undefined,
  touch: Float64Array,
): boolean {
  if (contact === undefined) return false
  contact.getComponents(buffer)
  contact.free()
  touch[DISTANCE] = buffer[0] ?? 0
  copyVector(dimensions, 1 + dimensions, touch, POINT)
  copyVector(dimensions, 1 + 3 * dimensions, touch, NORMAL)
  return true
}

export function readRayHit(
  dimensions: number,
  found: (Freed & { time_of_impact(): number; normal(into: Float32Array): void }) | undefined,
  ray: Float64Array,
  hit: Float64Array,
): boolean {
  if (found === undefined) return false
  const distance = found.time_of_impact()
  found.normal(buffer)
  found.free()
  copyVector(dimensions, 0, hit, NORMAL)
  // For a ray that starts inside a shape, Rapier's normal may be 0 or NaN. It then points back along the ray.
  if (distance === 0) for (let axis = 0; axis < 3; axis++) hit[NORMAL + axis] = 0 - (ray[NORMAL + axis] ?? 0)
  hit[DISTANCE] = distance
  for (let axis = 0; axis < 3; axis++)
    hit[POINT + axis] = (ray[POINT + axis] ?? 0) + distance * (ray[NORMAL + axis] ?? 0)
  return true
}

interface Manifold<Bodies> extends Freed {
  num_contacts(): number
  contact_impulse(index: number): number
  normal(into: Float32Array): void
  num_solver_contacts(): number
  solver_contact_point(bodies: Bodies, index: number, into: Float32Array): boolean
}

interface Pair<Bodies> extends Freed {
  collider1(): number
  numContactManifolds(): number
  contactManifold(index: number): Manifold<Bodies> | undefined
}

interface NarrowPhase<Bodies> {
  contact_pairs_with(collider: number, visit: (other: number) => void): void
  contact_pair(collider: number, other: number): Pair<Bodies> | undefined
}

/** Rapier's handles of what is in a scene, and who pushed whom. */
export class Members<Bodies> {
  count = 0
  readonly bodies: number[] = []
  readonly colliders: number[] = []
  readonly #dimensions: number
  readonly #neighbours: number[] = []
  #found = 0
  /** A handle is a float whose lower 32 bits are the number of the collider. */
  readonly #handle = new Float64Array(1)
  readonly #number = new Uint32Array(this.#handle.buffer)
  readonly #collect = (handle: number): void => {
    this.#handle[0] = handle
    this.#neighbours[this.#found++] = this.#number[0] ?? 0
  }

  constructor(dimensions: number) {
    this.#dimensions = dimensions
  }

  add(body: number, collider: number): void {
    this.bodies[this.count] = body
    this.colliders[this.count++] = collider
  }

  findNeighbours(phase: NarrowPhase<Bodies>, body: number): number {
    this.#found = 0
    phase.contact_pairs_with(this.colliders[body] ?? 0, this.#collect)
    return this.#found
  }

  pushOf(phase: NarrowPhase<Bodies>, bodies: Bodies, body: number, neighbour: number, touch: Float64Array): number {
    const other = this.#neighbours[neighbour] ?? 0
    const own = this.colliders[body] ?? 0
    const pair = phase.contact_pair(own, this.colliders[other] ?? 0)
    if (pair === undefined) return -1
    // Rapier's normal points from the first collider of the pair to the second.
    const sign = pair.collider1() === own ? -1 : 1
    let hardest = 0
    for (let index = 0; index < pair.numContactManifolds(); index++) {
      const manifold = pair.contactManifold(index)
      if (manifold === undefined) continue
      let impulse = 0
      for (let point = manifold.num_contacts() - 1; point >= 0; point--) impulse += manifold.contact_impulse(point)
      if (impulse > hardest) {
        hardest = impulse
        this.#read(manifold, bodies, sign, touch)
      }
      manifold.free()
    }
    pair.free()
    return hardest > 0 ? other : -1
  }

  /** The point is the middle of all points of the contact. */
  #read(manifold: Manifold<Bodies>, bodies: Bodies, sign: number, touch: Float64Array): void {
    touch.fill(0)
    manifold.normal(buffer)
    for (let axis = 0; axis < this.#dimensions; axis++) touch[NORMAL + axis] = sign * (buffer[axis] ?? 0) + 0
    const points = manifold.num_solver_contacts()
    for (let point = 0; point < points; point++) {
      manifold.solver_contact_point(bodies, point, buffer)
      for (let axis = 0; axis < this.#dimensions; axis++)
        touch[POINT + axis] = (touch[POINT + axis] ?? 0) + (buffer[axis] ?? 0) / points
    }
  }
}
