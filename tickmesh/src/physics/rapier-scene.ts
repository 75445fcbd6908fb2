/** The part of a scene that is the same in 2D and 3D: Rapier's handles, joints, and which bodies pushed each other. */

import type { Joint2, Joint3 } from './body-declarations.ts'
import { lengthAt, VELOCITY } from './body-state.ts'
import { CollisionPairFilter, numberOf } from './collision-pair-filter.ts'
import {
  DYNAMIC,
  MANIFOLD_LENGTH,
  MAY_HAVE_PUSHED,
  NORMAL,
  POINT,
  PUSHED,
  TOO_FAR,
  WATCHED,
} from './engine-interface.ts'
import type { IntList } from './int-list.ts'
import { buffer, type Freed } from './rapier-conversions.ts'
import { RapierFinalizerBypass } from './rapier-finalizer-bypass.ts'

const SLIDER_AXIS = 0
/** Rapier looks no further than a body moves in a step, so this is only a limit that is never reached. */
const FAR = 2 ** 30
const FILTER_CONTACTS = 1
const NO_COPY = -1

export interface Joint {
  readonly raw: Freed
  readonly declared: Joint2 | Joint3
}

interface Manifold extends Freed {
  subshape1(): number
  subshape2(): number
  num_contacts(): number
  contact_dist(index: number): number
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
  jointSetLimits(joint: number, axis: number, min: number, max: number): void
}

/** The objects that make up one of Rapier's worlds. Only those that this file uses are named. */
interface WorldParts extends Record<string, Freed> {
  readonly narrowPhase: NarrowPhase
  readonly bodies: Freed & { rbSetSoftCcdPrediction(body: number, distance: number): void }
  readonly colliders: Freed & { coSetActiveHooks(collider: number, hooks: number): void }
  readonly joints: JointSet
}

function impulseOf(manifold: Manifold): number {
  let impulse = 0
  for (let point = manifold.num_contacts() - 1; point >= 0; point--) impulse += manifold.contact_impulse(point)
  return impulse
}

function gapOf(manifold: Manifold): number {
  let gap = Number.POSITIVE_INFINITY
  for (let point = manifold.num_contacts() - 1; point >= 0; point--) gap = Math.min(gap, manifold.contact_dist(point))
  return gap
}

/** `isClustered`: Rapier has solved merged copies of the manifolds, which its bindings do not show. */
function effectOf(manifold: Manifold, isClustered: boolean): number {
  if (isClustered) return manifold.num_contacts() > 0 ? MAY_HAVE_PUSHED : TOO_FAR
  if (manifold.num_solver_contacts() === 0) return TOO_FAR
  return impulseOf(manifold) > 0 ? PUSHED : WATCHED
}

/** A subclass adds the rest of `Scene`: `add`, `step` and `read`. Rapier's calls for these differ between 2D and 3D. */
export abstract class RapierScene<Parts extends WorldParts> {
  readonly #parts: Parts
  readonly #kinds: readonly { readonly name: string; readonly objects: RapierFinalizerBypass<Freed> }[]
  /** A cleared scene holds no parts, because they have no finalizers, and the scene may be dropped. */
  #isCleared = false
  readonly #pairs = new RapierFinalizerBypass((a: number, b: number) =>
    this.parts.narrowPhase.contact_pair(this.#colliders[a] ?? 0, this.#colliders[b] ?? 0),
  )
  readonly #manifolds = new RapierFinalizerBypass((pair: Pair, index: number) => pair.contactManifold(index))
  /** Rapier's handle of each body, by its number in the scene. It is 0 for scenery. */
  readonly handles: number[] = []
  readonly #colliders: number[] = []
  protected readonly filter = new CollisionPairFilter()
  /** For each copy its owner. All else is its own owner. */
  readonly #owners: number[] = []
  /** Leads from an owner through all its copies. */
  readonly #nextCopies: number[] = []
  #count = 0
  readonly #dimensions: number
  readonly #dt: number
  readonly #neighbours: number[] = []
  #found = 0
  readonly #collect = (handle: number): void => {
    const other = this.#owners[numberOf(handle)] ?? 0
    if (this.filter.isUsed) for (let at = 0; at < this.#found; at++) if (this.#neighbours[at] === other) return
    this.#neighbours[this.#found++] = other
  }

  constructor(dimensions: number, dt: number, parts: Parts) {
    this.#dimensions = dimensions
    this.#dt = dt
    this.#parts = parts
    this.#kinds = Object.entries(parts).map(([name, part]) => {
      const Raw = part.constructor as new () => Freed
      return { name, objects: new RapierFinalizerBypass(() => new Raw()) }
    })
  }

  get parts(): Parts {
    if (this.#isCleared) this.#makeParts()
    return this.#parts
  }

  #makeParts(): void {
    const parts: Record<string, Freed> = this.#parts
    for (const { name, objects } of this.#kinds) parts[name] = objects.make()
    this.#isCleared = false
  }

  /** Gives the next number of the scene to these handles. */
  protected addHandles(body: number, collider: number, owner = this.#count): number {
    const number = this.#count++
    this.handles[number] = body
    this.#colliders[number] = collider
    this.#owners[number] = owner
    this.#nextCopies[number] = NO_COPY
    if (owner === number) return number
    this.#nextCopies[number] = this.#nextCopies[owner] ?? NO_COPY
    this.#nextCopies[owner] = number
    this.parts.colliders.coSetActiveHooks(collider, FILTER_CONTACTS)
    return number
  }

  protected handleOf(owner: number | undefined): number {
    return owner === undefined ? 0 : (this.handles[owner] ?? 0)
  }

  separate(body: number, other: number): void {
    this.parts.colliders.coSetActiveHooks(this.#colliders[body] ?? 0, FILTER_CONTACTS)
    this.filter.separate(body, other, this.#count)
  }

  areSeparate(body: number, other: number): boolean {
    return this.filter.areSeparate(body, other)
  }

  pair(first: number, copy: number): void {
    this.filter.pair(first, copy)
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
    for (let own = body; own !== NO_COPY; own = this.#nextCopies[own] ?? NO_COPY)
      this.parts.narrowPhase.contact_pairs_with(this.#colliders[own] ?? 0, this.#collect)
    return this.#found
  }

  neighbourAt(index: number): number {
    return this.#neighbours[index] ?? 0
  }

  pushOf(body: number, other: number, touch: Float64Array): boolean {
    const next = this.#nextCopies
    let hardest = 0
    for (let a = body; a !== NO_COPY; a = next[a] ?? NO_COPY)
      for (let b = other; b !== NO_COPY; b = next[b] ?? NO_COPY) hardest = this.#readHarderPush(a, b, hardest, touch)
    return hardest > 0
  }

  /** Fills `touch` if the two pushed harder than the impulse `min`. Returns the greater impulse. */
  #readHarderPush(body: number, other: number, min: number, touch: Float64Array): number {
    const own = this.#colliders[body] ?? 0
    const pair = this.#pairs.make(body, other)
    if (pair === undefined) return min
    // Rapier's normal points from the first collider of the pair to the second.
    const sign = pair.collider1() === own ? -1 : 1
    let hardest = min
    for (let index = 0; index < pair.numContactManifolds(); index++) {
      const manifold = this.#manifolds.make(pair, index)
      if (manifold === undefined) continue
      const impulse = impulseOf(manifold)
      if (impulse > hardest) {
        hardest = impulse
        this.#readPush(manifold, sign, touch)
      }
      this.#manifolds.free(manifold)
    }
    this.#pairs.free(pair)
    return hardest
  }

  listManifolds(body: number, other: number, manifolds: IntList): void {
    const own = this.#colliders[body] ?? 0
    const pair = this.#pairs.make(body, other)
    if (pair === undefined) return
    const isFirst = pair.collider1() === own
    const count = pair.numContactManifolds()
    for (let index = 0; index < count; index++) {
      const manifold = this.#manifolds.make(pair, index)
      if (manifold === undefined) continue
      const at = manifolds.extend(MANIFOLD_LENGTH)
      const { ints, floats } = manifolds
      const effect = effectOf(manifold, this.#dimensions === 3 && count > 1)
      ints[at] = other
      ints[at + (isFirst ? 1 : 2)] = manifold.subshape1()
      ints[at + (isFirst ? 2 : 1)] = manifold.subshape2()
      ints[at + 3] = effect
      floats.fill(0, at + 4, at + MANIFOLD_LENGTH)
      if (effect === MAY_HAVE_PUSHED) floats[at + 4] = gapOf(manifold)
      if (effect !== TOO_FAR) {
        manifold.normal(buffer)
        for (let axis = 0; axis < this.#dimensions; axis++)
          floats[at + 5 + axis] = (isFirst ? -1 : 1) * (buffer[axis] ?? 0)
      }
      this.#manifolds.free(manifold)
    }
    this.#pairs.free(pair)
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
    if (this.#isCleared) return
    this.#isCleared = true
    this.#count = 0
    this.filter.clear()
    for (const { name, objects } of this.#kinds) objects.free(this.#parts[name] as Freed)
  }
}
