/**
 * Finds the islands, the sets of bodies that may push each other in this tick, and decides which of them rest. Bodies
 * that rest are not given to Rapier, and their fields do not change, so they cost neither time nor bytes.
 *
 * A resting body keeps a hash of itself, its neighbours and the model in its field `calm`. It wakes when the hash no
 * longer fits: when a neighbour comes or is despawned, when game code moves one of them, or when the match goes on with
 * other scenery, gravity or shapes.
 */
import { hashStep, type World } from '@tickmesh/shared/internal'
import { checksSupport } from './behaviour-revisions.ts'
import { type BodyList, PAIR_LENGTH } from './body-list.ts'
import { MOVING, REST_HASHES, RESTING, SLOW } from './body-state.ts'
import type { BodyType, Model } from './compiled-bodies.ts'
import { DYNAMIC, KINEMATIC } from './engine-interface.ts'
import type { SleepThreshold } from './sleep-threshold.ts'

/** What an island does, from the calmest to the most active. It does what its most active body does. */
const RESTS = 0
const MAY_REST = 1
const MOVES = 2

export class Islands {
  /** For each body, the first body of its island. */
  readonly roots: Int32Array
  /** For the first body of an island, the number of its bodies if it takes a step, else 0. */
  readonly sizes: Int32Array
  readonly #model: Model
  readonly #list: BodyList
  readonly #activity: Uint8Array
  readonly #surroundings: Int32Array
  readonly #sleepThreshold: SleepThreshold

  constructor(model: Model, list: BodyList, sleepThreshold: SleepThreshold) {
    this.#sleepThreshold = sleepThreshold
    this.#model = model
    this.#list = list
    this.roots = new Int32Array(model.max)
    this.sizes = new Int32Array(model.max)
    this.#activity = new Uint8Array(model.max)
    this.#surroundings = new Int32Array(model.max)
  }

  /** Also writes `calm`, and stops the bodies that come to rest. */
  find(world: World): void {
    const { ints, tick } = world
    const { count } = this.#list
    const { roots, sizes } = this
    const activity = this.#activity
    const isCheck = this.#sleepThreshold.isCheck(tick)
    // An island that comes to rest takes one more step, which shows whether something still holds its bodies.
    const leastStepped = checksSupport(world) ? MAY_REST : MOVES
    this.#link(checksSupport(world) ? this.#model.hash : 0)
    for (let body = 0; body < count; body++) {
      const root = this.#rootOf(body)
      roots[body] = root
      activity[root] = Math.max(activity[root] ?? 0, activity[body] ?? 0, this.#activityOf(body, ints, isCheck))
    }
    for (let body = 0; body < count; body++) {
      const root = roots[body] ?? 0
      if ((activity[root] ?? 0) >= leastStepped) sizes[root] = (sizes[root] ?? 0) + 1
      if (activity[root] !== RESTS && this.#list.modes[body] === DYNAMIC)
        this.#note(body, ints, activity[root] === MAY_REST, isCheck)
    }
  }

  /** Only dynamic bodies pass a push on. So the ground does not make one island of all that stands on it. */
  #link(modelHash: number): void {
    const { count, pairs, modes, hashes, speeds } = this.#list
    const surroundings = this.#surroundings
    for (let body = 0; body < count; body++) {
      this.roots[body] = body
      this.sizes[body] = 0
      this.#activity[body] = RESTS
      surroundings[body] = hashStep(hashes[body] ?? 0, modelHash)
    }
    for (let at = 0; at < pairs.length; at += PAIR_LENGTH) {
      const a = pairs.ints[at] ?? 0
      const b = pairs.ints[at + 1] ?? 0
      const joint = pairs.ints[at + 2] ?? 0
      surroundings[a] = (surroundings[a] ?? 0) + hashStep(hashes[b] ?? 0, joint)
      surroundings[b] = (surroundings[b] ?? 0) + hashStep(hashes[a] ?? 0, joint)
      if (modes[a] === DYNAMIC && modes[b] === DYNAMIC) {
        const rootA = this.#rootOf(a)
        const rootB = this.#rootOf(b)
        this.roots[Math.max(rootA, rootB)] = Math.min(rootA, rootB)
      } else if (speeds[modes[a] === DYNAMIC ? b : a] !== 0) this.#activity[modes[a] === DYNAMIC ? a : b] = MOVES
    }
  }

  #rootOf(body: number): number {
    const { roots } = this
    let root = body
    while (roots[root] !== root) {
      roots[root] = roots[roots[root] ?? 0] ?? 0
      root = roots[root] ?? 0
    }
    return root
  }

  #activityOf(body: number, ints: Int32Array, isCheck: boolean): number {
    const { types, rows, modes, speeds } = this.#list
    if (modes[body] !== DYNAMIC) return modes[body] === KINEMATIC && speeds[body] !== 0 ? MOVES : RESTS
    const type = types[body] as BodyType
    const calm = ints[type.calm.offset + (rows[body] ?? 0)]
    if (calm === this.#restValue(body) && speeds[body] === 0) return RESTS
    return isCheck && calm === SLOW && type.sleeps && this.#sleepThreshold.isSlow(body) ? MAY_REST : MOVES
  }

  #note(body: number, ints: Int32Array, comesToRest: boolean, isCheck: boolean): void {
    const { codec } = this.#model
    const { calm, offsets } = this.#list.types[body] as BodyType
    const row = this.#list.rows[body] ?? 0
    if (comesToRest) {
      ints[calm.offset + row] = this.#restValue(body)
      for (let i = 0; i < codec.width; i++) if (codec.isSpeed(i)) ints[(offsets[i] ?? 0) + row] = 0
    } else
      ints[calm.offset + row] =
        this.#sleepThreshold.isSlow(body) && (isCheck || ints[calm.offset + row] === SLOW) ? SLOW : MOVING
  }

  #restValue(body: number): number {
    const hash = this.#surroundings[body] ?? 0
    return RESTING + ((hash ^ (hash >>> 16)) & (REST_HASHES - 1))
  }
}
