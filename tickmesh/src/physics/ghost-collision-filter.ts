/**
 * Lets bodies pass the seams of a floor, a wall or a ceiling that is made of several parts.
 *
 * Rapier looks at each part alone. So a body that slides along hits the side of the next tile, although that side is
 * covered: a ghost collision. This file finds such hits after a step. The solver then computes the step again, without them
 * (docs/decisions/028).
 */
import { lengthAt, newState, POSITION, placeIn, rotate, SPIN, VELOCITY } from './body-state.ts'
import type { Model } from './compiled-bodies.ts'
import { type ContactPair, dot } from './contact-pair.ts'
import { ContactPairs } from './contact-pairs.ts'
import {
  ATTACHED,
  KINEMATIC,
  MANIFOLD_LENGTH,
  MAY_HAVE_PUSHED,
  PUSHED,
  SCENERY,
  type Scene,
} from './engine-interface.ts'
import { IntList } from './int-list.ts'
import type { SceneColliders } from './scene-colliders.ts'

/** Rapier finds the contacts of a body this far beyond its way in the step. */
const FORESIGHT_METRES = 0.02
/** A way that is shorter than the speed says by more than this was cut short. */
const SHORTFALL_METRES = 0.001

export class GhostCollisionFilter {
  readonly #settings: Model['settings']
  readonly #scene: Scene<unknown, unknown>
  readonly #things: SceneColliders
  /** The contact pairs of the bodies that have hit a seam. */
  readonly #contactPairs: ContactPairs
  readonly #manifolds = new IntList()
  /** Two numbers for each: a body, and a thing that it grazed. */
  readonly #grazes = new IntList()
  readonly #before = newState()
  readonly #after = newState()
  readonly #placement = newState()
  readonly #way = new Float64Array(3)
  readonly #heading = new Float64Array(3)
  readonly #gravity: number
  #dt = 0

  constructor({ settings }: Model, scene: Scene<unknown, unknown>, things: SceneColliders) {
    const { x, y, z = 0 } = settings.gravity
    this.#settings = settings
    this.#scene = scene
    this.#things = things
    this.#contactPairs = new ContactPairs(settings.unitsPerMetre)
    this.#gravity = lengthAt(Float64Array.of(x, y, z), 0)
  }

  /** Call this after a step of `dt` seconds. Returns true if a body has hit a seam. */
  wereHit(dt: number): boolean {
    const things = this.#things
    this.#dt = dt
    this.#contactPairs.count = 0
    this.#grazes.length = 0
    for (let body = 0; things.isBody(body); body++) this.#inspect(body, things.obstaclesNear(body))
    return this.#contactPairs.count > 0 || this.#grazes.length > 0
  }

  #inspect(body: number, near: IntList): void {
    if (near.length === 0) return
    if (near.length === 1 && !this.#things.thingOf(near.ints[0] ?? 0).parts.hasSeveral) return
    const manifolds = this.#manifolds
    manifolds.length = 0
    this.#things.read(body, this.#before)
    this.#scene.read(body, this.#after)
    if (this.#wasKicked(body)) return
    const wasCutShort = this.#wasCutShort()
    for (let at = 0; at < near.length; at++) {
      const listed = manifolds.length
      this.#scene.listManifolds(body, near.ints[at] ?? 0, manifolds)
      if (wasCutShort && manifolds.length === listed) this.#noteGraze(body, near.ints[at] ?? 0)
    }
    if (manifolds.length <= MANIFOLD_LENGTH) return
    let hasPush = false
    for (let at = 0; at < manifolds.length; at += MANIFOLD_LENGTH) hasPush ||= (manifolds.ints[at + 3] ?? 0) >= PUSHED
    if (!hasPush && !wasCutShort) return
    const meetings = this.#contactPairs
    const first = meetings.count
    for (let at = 0; at < manifolds.length; at += MANIFOLD_LENGTH) this.#addMeeting(body, at)
    meetings.judge(first)
    for (let at = first; at < meetings.count; at++) {
      const { fate, hasPushed } = meetings.at(at)
      if (fate !== 'kept' && (wasCutShort || (hasPushed && fate !== 'level'))) return
    }
    meetings.count = first
  }

  /**
   * Rapier makes no contact with a floor that a fast body flies along, however close it is. Gravity then dips the body into
   * the floor, and the sweep hits a seam. If the body kept its course, it can only have grazed the thing.
   */
  #noteGraze(body: number, other: number): void {
    for (let axis = 0; axis < 3; axis++)
      this.#way[axis] = (this.#after[VELOCITY + axis] ?? 0) - (this.#before[VELOCITY + axis] ?? 0)
    const bySpin = lengthAt(this.#after, SPIN) * this.#things.thingOf(body).extent.radius
    if ((lengthAt(this.#way, 0) + bySpin) * this.#dt > FORESIGHT_METRES * this.#settings.unitsPerMetre) return
    this.#grazes.push(body)
    this.#grazes.push(other)
  }

  /** Rapier sweeps a fast body against all that is fixed, and ends its way at the first hit. Its speed stays. */
  #wasCutShort(): boolean {
    const { unitsPerMetre } = this.#settings
    const dt = this.#dt
    for (let axis = 0; axis < 3; axis++)
      this.#way[axis] = (this.#after[POSITION + axis] ?? 0) - (this.#before[POSITION + axis] ?? 0)
    const speed = lengthAt(this.#before, VELOCITY)
    // Only what goes in the first direction counts, so a bounce is no cut.
    for (let axis = 0; axis < 3; axis++) this.#heading[axis] = (this.#before[VELOCITY + axis] ?? 0) / speed || 0
    const minSpeed = Math.min(speed, dot(this.#heading, this.#after, VELOCITY))
    return dot(this.#heading, this.#way) < minSpeed * dt - SHORTFALL_METRES * unitsPerMetre
  }

  /** A body that got much faster in the step can reach parts without a contact. Only the sweep stops it at these parts. */
  #wasKicked(body: number): boolean {
    const { unitsPerMetre } = this.#settings
    const dt = this.#dt
    const byGravity = this.#gravity * Math.abs(this.#things.thingOf(body).solid.gravity) * dt
    const gained = lengthAt(this.#after, VELOCITY) - lengthAt(this.#before, VELOCITY) - byGravity
    return gained * dt > FORESIGHT_METRES * unitsPerMetre
  }

  #addMeeting(body: number, at: number): void {
    const { ints, floats } = this.#manifolds
    const meeting = this.#contactPairs.add()
    meeting.dt = this.#dt
    this.#place(meeting.own, body, ints[at + 1] ?? 0)
    this.#place(meeting.other, ints[at] ?? 0, ints[at + 2] ?? 0)
    for (let axis = 0; axis < 3; axis++) meeting.normal[axis] = floats[at + 5 + axis] ?? 0
    const effect = ints[at + 3]
    meeting.hasPushed = effect === PUSHED || (effect === MAY_HAVE_PUSHED && meeting.wouldClose(floats[at + 4] ?? 0))
  }

  #place(placed: ContactPair['own'], owner: number, number: number): void {
    const { parts } = this.#things.thingOf(owner)
    placed.owner = owner
    placed.isOneOfSeveral = parts.hasSeveral
    placed.number = parts.hasSeveral ? number : 0
    placed.part = parts.at(placed.number)
    this.#things.read(owner, placed.state)
  }

  /**
   * Call this when the scene is filled again. Rapier can only separate two whole things. So a body that must miss one part
   * of a thing misses the whole thing, and meets copies of the other parts.
   */
  mend(): void {
    const meetings = this.#contactPairs
    const { ints, length } = this.#grazes
    for (let at = 0; at < length; at += 2) this.#scene.separate(ints[at] ?? 0, ints[at + 1] ?? 0)
    for (let at = 0; at < meetings.count; at++) {
      const { own, other, fate } = meetings.at(at)
      if (fate !== 'kept') this.#scene.separate(own.owner, other.owner)
    }
    for (let at = 0; at < meetings.count; at++) {
      const { own, other, fate, slide } = meetings.at(at)
      if (fate === 'hidden' || !this.#scene.areSeparate(own.owner, other.owner)) continue
      const ownCopy = own.isOneOfSeveral ? this.#addCopy(own, 'kept', slide) : own.owner
      this.#scene.pair(ownCopy, this.#addCopy(other, fate, slide))
    }
  }

  /** Returns the number of the copy in the scene. */
  #addCopy({ owner, part, state }: ContactPair['own'], fate: ContactPair['fate'], slide: Float64Array): number {
    const placement = this.#placement
    placement.set(part.placement)
    if (fate === 'slope' || fate === 'bridge') {
      this.#way.set(slide)
      rotate(state, this.#way, -1)
      for (let axis = 0; axis < 3; axis++)
        placement[POSITION + axis] = (placement[POSITION + axis] ?? 0) + (this.#way[axis] ?? 0)
    }
    const groups = this.#things.groupsOf(owner)
    if (this.#things.moves(owner)) return this.#scene.add(part.solid, groups, ATTACHED, placement, owner)
    placeIn(state, placement)
    // Rapier sweeps no body against a kinematic body.
    return this.#scene.add(part.solid, groups, fate === 'kept' ? SCENERY : KINEMATIC, placement, owner)
  }
}
