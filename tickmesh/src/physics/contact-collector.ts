/** Adds to the result of a job which bodies pushed each other: each pair once, however many substeps the tick has. */

import { closingSpeed } from './contact-record.ts'
import { DISTANCE, type Scene, TOUCH_LENGTH } from './engine-interface.ts'
import { IntList } from './int-list.ts'
import { CONTACT_HEAD, CONTACT_LENGTH } from './solver-job.ts'
import type { UnreportedContactDetector } from './unreported-contact-detector.ts'

const NONE = -1

export class ContactCollector {
  /** As in the result of a job. */
  readonly found = new IntList()
  readonly #scene: Scene<unknown, unknown>
  readonly #pieces: IntList
  readonly #clustered: UnreportedContactDetector
  /** For each body, the number of its last contact. */
  readonly #last: Int32Array
  /** For each contact, the number of the previous contact of the same body. */
  readonly #before = new IntList()
  readonly #touch = new Float64Array(TOUCH_LENGTH)
  #bodies = 0

  /** `pieces` has the numbers of the pieces of scenery in the scene. */
  constructor(scene: Scene<unknown, unknown>, pieces: IntList, max: number, clustered: UnreportedContactDetector) {
    this.#clustered = clustered
    this.#scene = scene
    this.#pieces = pieces
    this.#last = new Int32Array(max)
  }

  begin(bodies: number): void {
    this.#bodies = bodies
    this.found.length = 0
    this.#before.length = 0
    this.#last.fill(NONE, 0, bodies)
  }

  /** Call this after a step of `dt` seconds. `states` are those of all bodies before that step. */
  add(body: number, states: readonly Float64Array[], dt: number, isMended: boolean): void {
    const { found } = this
    const bodies = this.#bodies
    const touch = this.#touch
    const neighbours = this.#scene.findNeighbours(body)
    for (let neighbour = 0; neighbour < neighbours; neighbour++) {
      const pushed = this.#scene.neighbourAt(neighbour)
      if (!this.#scene.pushOf(body, pushed, touch) && !(isMended && this.#clustered.find(body, pushed, dt, touch)))
        continue
      const other = pushed < bodies ? pushed : -1 - (this.#pieces.ints[pushed - bodies] ?? 0)
      touch[DISTANCE] = closingSpeed(touch, states[body] as Float64Array, other < 0 ? undefined : states[other])
      let at = this.#placeOf(body, other)
      // The fastest contact pair counts, so a ball that lies on a flipper tells of the hit.
      if (at !== NONE && (found.floats[at + CONTACT_HEAD + DISTANCE] ?? 0) >= (touch[DISTANCE] ?? 0)) continue
      if (at === NONE) at = this.#append(body, other)
      found.floats.set(touch, at + CONTACT_HEAD)
    }
  }

  #placeOf(body: number, other: number): number {
    for (let contact = this.#last[body] ?? NONE; contact !== NONE; contact = this.#before.ints[contact] ?? NONE)
      if (this.found.ints[contact * CONTACT_LENGTH + 1] === other) return contact * CONTACT_LENGTH
    return NONE
  }

  #append(body: number, other: number): number {
    const at = this.found.extend(CONTACT_LENGTH)
    this.found.ints[at] = body
    this.found.ints[at + 1] = other
    this.#before.push(this.#last[body] ?? NONE)
    this.#last[body] = at / CONTACT_LENGTH
    return at
  }
}
