/** The part of a scene that is the same in 2D and 3D: Rapier's handles, joints, and which bodies pushed each other. */
import { lengthAt, VELOCITY } from './body-state.ts'
import type { Joint2, Joint3 } from './declarations.ts'
import { DYNAMIC, NORMAL, POINT } from './engine.ts'
import { buffer, type Freed } from './rapier-parts.ts'

const SLIDER_AXIS = 0
/** Rapier looks no further than a body moves in a step, so this is only a limit that is never reached. */
const FAR = 2 ** 30

export interface Joint {
  readonly raw: Freed
  readonly declared: Joint2 | Joint3
}

interface Manifold extends Freed {
  num_contacts(): number
  contact_impulse(index: number): number
  normal(into: Float32Array): void
  num_solver_contacts(): number
  solver_contact_point(bodies: Freed, index: number, into: Float32Array): boolean
}

interface Pair extends Freed {
  collider1(): number
  numContactManifolds(): number
  contactManifold(index: number): Manifold | undefined
}

interface NarrowPhase extends Freed {
  contact_pairs_with(collider: number, visit: (other: number) => void): void
  contact_pair(collider: number, other: number): Pair | undefined
}

interface JointSet extends Freed {
  createJoint(joint: Freed, first: number, second: number, wakes: boolean): number
  jointSetContactsEnabled(joint: number, isEnabled: boolean): void
  jointSetLimits(joint: number, axis: number, least: number, most: number): void
}

/** The objects that make up one of Rapier's worlds. Only those that this file uses are named. */
interface WorldParts extends Record<string, Freed> {
  readonly narrowPhase: NarrowPhase
  readonly bodies: Freed & { rbSetSoftCcdPrediction(body: number, distance: number): void }
  readonly joints: JointSet
}

/** A subclass adds the rest of `Scene`: `add`, `step` and `read`. Rapier's calls for these differ between 2D and 3D. */
export abstract class RapierScene<Parts extends WorldParts> {
  parts: Parts
  /** Rapier's handle of each body, by its number in the scene. It is 0 for scenery. */
  readonly handles: number[] = []
  readonly #colliders: number[] = []
  #count = 0
  readonly #dimensions: number
  readonly #dt: number
  readonly #newParts: () => Parts
  readonly #neighbours: number[] = []
  #found = 0
  /** A handle is a float whose lower 32 bits are the number of the collider. */
  readonly #handle = new Float64Array(1)
  readonly #number = new Uint32Array(this.#handle.buffer)
  readonly #collect = (handle: number): void => {
    this.#handle[0] = handle
    this.#neighbours[this.#found++] = this.#number[0] ?? 0
  }

  constructor(dimensions: number, dt: number, newParts: () => Parts) {
    this.#dimensions = dimensions
    this.#dt = dt
    this.#newParts = newParts
    this.parts = newParts()
  }

  /** Gives the next number of the scene to these handles. */
  protected addHandles(body: number, collider: number): void {
    this.handles[this.#count] = body
    this.#colliders[this.#count++] = collider
  }

  /** Rapier looks this far ahead for contacts, so that the body stops at a surface instead of entering it. */
  protected lookAhead(mode: number, state: Float64Array): number {
    return mode === DYNAMIC ? lengthAt(state, VELOCITY) * this.#dt : 0
  }

  lookFarAhead(body: number): void {
    this.parts.bodies.rbSetSoftCcdPrediction(this.handles[body] ?? 0, FAR)
  }

  /** The other body is the first one of the joint, so angles and distances are those of `body`. */
  join({ raw, declared }: Joint, body: number, other: number): void {
    const { joints } = this.parts
    const joint = joints.createJoint(raw, this.handles[other] ?? 0, this.handles[body] ?? 0, false)
    joints.jointSetContactsEnabled(joint, 'length' in declared)
    const limits = 'limits' in declared ? declared.limits : undefined
    if (limits === undefined) return
    // Rapier numbers a joint's axes from 0: first one to slide along for each dimension, then those to turn around.
    const axis = declared.kind === 'hinge' ? this.#dimensions : SLIDER_AXIS
    joints.jointSetLimits(joint, axis, limits[0], limits[1])
  }

  findNeighbours(body: number): number {
    this.#found = 0
    this.parts.narrowPhase.contact_pairs_with(this.#colliders[body] ?? 0, this.#collect)
    return this.#found
  }

  pushOf(body: number, neighbour: number, touch: Float64Array): number {
    const other = this.#neighbours[neighbour] ?? 0
    const own = this.#colliders[body] ?? 0
    const pair = this.parts.narrowPhase.contact_pair(own, this.#colliders[other] ?? 0)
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
        this.#readPush(manifold, sign, touch)
      }
      manifold.free()
    }
    pair.free()
    return hardest > 0 ? other : -1
  }

  /** The point is the middle of all points of the contact. */
  #readPush(manifold: Manifold, sign: number, touch: Float64Array): void {
    touch.fill(0)
    manifold.normal(buffer)
    for (let axis = 0; axis < this.#dimensions; axis++) touch[NORMAL + axis] = sign * (buffer[axis] ?? 0) + 0
    const points = manifold.num_solver_contacts()
    for (let point = 0; point < points; point++) {
      manifold.solver_contact_point(this.parts.bodies, point, buffer)
      for (let axis = 0; axis < this.#dimensions; axis++)
        touch[POINT + axis] = (touch[POINT + axis] ?? 0) + (buffer[axis] ?? 0) / points
    }
  }

  clear(): void {
    const { parts } = this
    this.parts = this.#newParts()
    this.#count = 0
    for (const part of Object.values(parts)) part.free()
  }
}
