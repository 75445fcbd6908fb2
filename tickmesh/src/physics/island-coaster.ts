/** On a client, moves the islands that a `CoastingPlan` allows straight on at their speed, so that Rapier skips them. */
import type { World } from '@tickmesh/shared/internal'
import { type BodyList, NO_JOINT, PAIR_LENGTH } from './body-list.ts'
import { lengthAt, newState, POSITION, VELOCITY } from './body-state.ts'
import { type CoastingPlan, coastingPlans } from './coasting-plan.ts'
import { type BodyType, idOf, type Model } from './compiled-bodies.ts'
import { DYNAMIC } from './engine-interface.ts'
import type { IntList } from './int-list.ts'
import type { Islands } from './islands.ts'

/** In radii per second. A faster body is always solved, because a bounce could take it to the player or into a goal. */
const FAST = 16

export class IslandCoaster {
  readonly #model: Model
  readonly #world: World
  readonly #list: BodyList
  readonly #islands: Islands
  /** For the first body of an island, 1 if the island coasts. */
  readonly #coasts: Uint8Array
  readonly #entries: Int32Array
  readonly #state = newState()

  constructor(model: Model, world: World, list: BodyList, islands: Islands) {
    this.#model = model
    this.#world = world
    this.#list = list
    this.#islands = islands
    this.#coasts = new Uint8Array(model.max)
    this.#entries = new Int32Array(model.max)
  }

  /**
   * Adds the number and the raw values of each coasting body to `moves`, and takes its island out of the step. Returns true
   * if the tick is inexact.
   */
  coast(moves: IntList): boolean {
    const plan = coastingPlans.get(this.#world)
    const { count } = this.#list
    const { roots, sizes } = this.#islands
    const { codec, settings } = this.#model
    let moving = 0
    for (let body = 0; body < count; body++) moving += sizes[body] ?? 0
    if (!plan?.appliesTo(this.#world.tick, moving)) return false
    this.#choose(plan)
    for (let body = 0; body < count; body++) {
      if (this.#coasts[roots[body] ?? 0] === 0) continue
      sizes[body] = 0
      plan.noteCoasting(this.#entries[body] ?? 0, this.#world.tick)
      const state = this.#read(body)
      for (let axis = 0; axis < 3; axis++)
        state[POSITION + axis] = (state[POSITION + axis] ?? 0) + (state[VELOCITY + axis] ?? 0) * settings.dt
      moves.push(body)
      const at = moves.extend(codec.width)
      codec.write(state, moves.ints, codec.packed, at, false)
    }
    return plan.isInexact(this.#world.tick)
  }

  /** An island coasts only if all its bodies may. Coasting would tear a joint open. */
  #choose(plan: CoastingPlan): void {
    const { count, types, rows, modes, pairs } = this.#list
    const { roots, sizes } = this.#islands
    const { ints, tick } = this.#world
    const coasts = this.#coasts
    for (let body = 0; body < count; body++) {
      const root = roots[body] ?? 0
      if (root === body) coasts[root] = sizes[root] !== 0 && modes[root] === DYNAMIC ? 1 : 0
      if (coasts[root] === 0) continue
      const type = types[body] as BodyType
      const entry = plan.entryOf(idOf(type, ints, rows[body] ?? 0))
      this.#entries[body] = entry
      if (!plan.mayCoast(entry, tick) || lengthAt(this.#read(body), VELOCITY) > FAST * type.radius) coasts[root] = 0
    }
    for (let at = 0; at < pairs.length; at += PAIR_LENGTH) {
      if (pairs.ints[at + 2] === NO_JOINT) continue
      coasts[roots[pairs.ints[at] ?? 0] ?? 0] = 0
      coasts[roots[pairs.ints[at + 1] ?? 0] ?? 0] = 0
    }
  }

  #read(body: number): Float64Array {
    const { types, rows } = this.#list
    this.#model.codec.read(this.#world.ints, (types[body] as BodyType).offsets, rows[body] ?? 0, this.#state)
    return this.#state
  }
}
