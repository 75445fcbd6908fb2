/** Reports what the rules write to fields and grids. While it is on, each write takes the slow path of a locked entity. */
import { UNLOCKED, WATCHED } from '@tickmesh/shared/internal'
import type { Match } from '../match/match.ts'

type World = Match['sim']['world']

export class WorldWriteWatch {
  readonly #world: World
  readonly #report: World['onEffect']
  /** The steps have their own use for `onEffect`. */
  #ofSteps: World['onEffect']

  /** `onWrite` gets the seat that owns the written entity, or 0. */
  constructor(world: World, onWrite: (seat: number) => void) {
    this.#world = world
    this.#report = (entity) => onWrite(entity === undefined ? 0 : Reflect.get(entity, 'owner'))
  }

  get isOn(): boolean {
    return this.#world.onEffect === this.#report
  }

  /** Does nothing in an idle room, which has locked its entities. */
  start(): void {
    const world = this.#world
    if (this.isOn || world.viewsLocked !== UNLOCKED) return
    this.#ofSteps = world.onEffect
    world.onEffect = this.#report
    this.#relock(UNLOCKED, WATCHED)
  }

  stop(): void {
    if (!this.isOn) return
    this.#world.onEffect = this.#ofSteps
    this.#relock(WATCHED, UNLOCKED)
  }

  #relock(from: number, to: number): void {
    const world = this.#world
    if (world.viewsLocked === from) world.viewsLocked = to
    for (let index = 0; index < world.tables.length; index++) {
      const { views } = world.table(index)
      for (let row = 0; row < views.length; row++) {
        const view = views[row]
        if (view?.locked === from) view.locked = to
      }
    }
  }
}
