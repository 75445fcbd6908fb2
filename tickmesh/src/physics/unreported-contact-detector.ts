/**
 * Finds the pushes that Rapier does not report. In 3D, it merges the contacts of two things that meet in several parts, such
 * as a box and two triangles of a mesh, and its bindings then show no impulse. So the push is judged by gap and speed.
 */
import { newState, placeIn, VELOCITY } from './body-state.ts'
import type { Model } from './compiled-bodies.ts'
import { MANIFOLD_LENGTH, MAY_HAVE_PUSHED, NORMAL, type Scene } from './engine-interface.ts'
import { IntList } from './int-list.ts'
import type { SceneColliders } from './scene-colliders.ts'

/** Parts that would end the step at most this far apart have pushed each other. */
const TOUCH_METRES = 0.001

export class UnreportedContactDetector {
  readonly #model: Model
  readonly #scene: Scene<unknown, unknown>
  readonly #things: SceneColliders
  readonly #manifolds = new IntList()
  readonly #own = newState()
  readonly #other = newState()
  readonly #ownPlace = newState()
  readonly #otherPlace = newState()

  constructor(model: Model, scene: Scene<unknown, unknown>, things: SceneColliders) {
    this.#model = model
    this.#scene = scene
    this.#things = things
  }

  /** Call this after a step of `dt` seconds. Returns true if the two pushed each other, and fills `touch` for the hardest push. */
  find(body: number, other: number, dt: number, touch: Float64Array): boolean {
    const { engine, settings } = this.#model
    const own = this.#things.thingOf(body).parts
    const others = this.#things.thingOf(other).parts
    if (engine.dimensions === 2 || !(own.hasSeveral || others.hasSeveral)) return false
    const at = this.#findHardest(body, other, dt)
    if (at < 0) return false
    const { ints, floats } = this.#manifolds
    const a = own.at(own.hasSeveral ? (ints[at + 1] ?? 0) : 0)
    const b = others.at(others.hasSeveral ? (ints[at + 2] ?? 0) : 0)
    this.#ownPlace.set(a.placement)
    this.#otherPlace.set(b.placement)
    placeIn(this.#own, this.#ownPlace)
    placeIn(this.#other, this.#otherPlace)
    const margin = Math.abs(floats[at + 4] ?? 0) + settings.unitsPerMetre
    if (!engine.touches(a.solid.shape, this.#ownPlace, b.solid.shape, this.#otherPlace, margin, touch)) return false
    for (let axis = 0; axis < 3; axis++) touch[NORMAL + axis] = (floats[at + 5 + axis] ?? 0) + 0
    return true
  }

  /** Returns the place of the manifold whose parts would have entered each other the deepest, or -1. */
  #findHardest(body: number, other: number, dt: number): number {
    const manifolds = this.#manifolds
    manifolds.length = 0
    this.#scene.listManifolds(body, other, manifolds)
    this.#things.read(body, this.#own)
    this.#things.read(other, this.#other)
    let hardest = -1
    let minGap = TOUCH_METRES * this.#model.settings.unitsPerMetre
    for (let at = 0; at < manifolds.length; at += MANIFOLD_LENGTH) {
      let gap = manifolds.floats[at + 4] ?? 0
      for (let axis = 0; axis < 3; axis++) {
        const speed = (this.#own[VELOCITY + axis] ?? 0) - (this.#other[VELOCITY + axis] ?? 0)
        gap += speed * (manifolds.floats[at + 5 + axis] ?? 0) * dt
      }
      if (manifolds.ints[at + 3] !== MAY_HAVE_PUSHED || gap >= minGap) continue
      minGap = gap
      hardest = at
    }
    return hardest
  }
}
