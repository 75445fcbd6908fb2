/** Decides whether a body is slow enough to come to rest. Its island rests if all bodies were, from one check to the next. */
import type { World } from '@tickmesh/shared/internal'
import type { BodyList } from './body-list.ts'
import { ROTATION, SPIN } from './body-state.ts'
import type { BodyType, Model } from './model.ts'
import { isMended } from './revision.ts'

export const CHECKS_PER_SECOND = 3
/** In metres per second. */
const SLOW_SPEED = 0.1
/** Without gravity, a body is slow only if its drag would stop it within this way. */
const LOST_METRES = 0.25

export class Slowness {
  readonly #model: Model
  readonly #list: BodyList
  readonly #world: World

  constructor(model: Model, list: BodyList, world: World) {
    this.#model = model
    this.#list = list
    this.#world = world
  }

  /** Where gravity or drag is weak, a body at SLOW_SPEED may still be falling or drifting, so it must be slower. */
  isSlow(body: number): boolean {
    const { unitsPerMetre } = this.#model.settings
    const speed = this.#list.speeds[body] ?? 0
    if (speed >= SLOW_SPEED * unitsPerMetre) return false
    if (speed === 0 || !isMended(this.#world)) return true
    const { gravity, solid } = this.#list.types[body] as BodyType
    // A falling body exceeds this speed between two checks, or on its way to the speed that its drag allows.
    if (gravity > 0) return speed < gravity / Math.max(4 * CHECKS_PER_SECOND, 2 * solid.drag)
    return speed < Math.min(solid.drag, this.#spins(body) ? solid.spinDrag : Infinity) * LOST_METRES * unitsPerMetre
  }

  #spins(body: number): boolean {
    const { places } = this.#model.codec
    const { offsets } = this.#list.types[body] as BodyType
    const row = this.#list.rows[body] ?? 0
    for (let i = 0; i < places.length; i++) {
      const place = places[i] ?? 0
      if (place >= SPIN && place < ROTATION && this.#world.ints[(offsets[i] ?? 0) + row] !== 0) return true
    }
    return false
  }
}
