/**
 * Decides into how many steps of Rapier, or substeps, the tick of a body is cut. Rapier looks for contacts once in a step,
 * and only along straight ways. So in a whole tick, a bat that turns passes through a ball, and a struck ball passes
 * through what is behind it.
 */
import { isZeroAt, lengthAt, SPIN, VELOCITY } from './body-state.ts'
import type { BodyType, Model } from './compiled-bodies.ts'
import { DYNAMIC, FIXED, KINEMATIC, type Settings } from './engine-interface.ts'

/** This bounds the cost. At the bound, a bat whose tip does 60 m/s moves 3 cm in a substep. */
const MAX_PER_SECOND = 1920
/** In radians. Rapier turns a body too little in a large step, and cuts a spin down to an eighth of a turn in a step. */
const MAX_TURN = 0.25
/** A ball leaves a bat at most this many times as fast as the bat is. */
const REBOUND = 2

/** A quick test. While it is false for all bodies, none needs substeps. */
export function mayNeedSubsteps(type: BodyType, state: Float64Array, settings: Settings): boolean {
  if (isZeroAt(state, SPIN)) return type.mode === KINEMATIC && !isZeroAt(state, VELOCITY)
  if (type.mode === KINEMATIC) return true
  return !type.isRound && lengthAt(state, SPIN) * settings.dt * type.radius > type.extent.core
}

export class SubstepPlanner {
  /** For each body, the number of substeps that it needs. */
  readonly counts: Int32Array
  /** For each body, how far a hit in this tick may send it. */
  readonly flights: Float64Array
  readonly #dt: number
  readonly #max: number
  readonly #modes: Int8Array
  readonly #cores: Float64Array
  /** For each body, its straight way in this tick: three numbers. */
  readonly #ways: Float64Array
  /** For each body, how far its turn moves its outline in this tick. */
  readonly #swings: Float64Array

  constructor({ max, settings }: Model) {
    this.#dt = settings.dt
    this.#max = Math.ceil(MAX_PER_SECOND * settings.dt)
    this.counts = new Int32Array(max)
    this.flights = new Float64Array(max)
    this.#modes = new Int8Array(max)
    this.#cores = new Float64Array(max)
    this.#ways = new Float64Array(3 * max)
    this.#swings = new Float64Array(max)
  }

  /** A body that a client does not predict has another `mode` than its type. Its way is a guess, and it hits nothing. */
  add(body: number, type: BodyType, mode: number, state: Float64Array): void {
    const ownMode = mode === type.mode ? mode : FIXED
    const turn = lengthAt(state, SPIN) * this.#dt
    this.#modes[body] = ownMode
    this.#cores[body] = type.extent.core
    this.#swings[body] = type.isRound ? 0 : turn * type.radius
    for (let axis = 0; axis < 3; axis++) this.#ways[3 * body + axis] = (state[VELOCITY + axis] ?? 0) * this.#dt
    this.counts[body] = ownMode === KINEMATIC ? Math.max(1, Math.ceil(turn / MAX_TURN)) : 1
    this.flights[body] = 0
  }

  /** Takes two neighbours. Returns true if one of them may be hit so fast that it needs substeps. */
  meet(a: number, b: number): boolean {
    const modes = this.#modes
    if (modes[a] === FIXED || modes[b] === FIXED) return false
    if (modes[a] === DYNAMIC && modes[b] === DYNAMIC) return this.#meetDynamic(a, b)
    return modes[a] === KINEMATIC ? this.#meetKinematic(a, b) : this.#meetKinematic(b, a)
  }

  /** In a substep, the bat may move by the ball's core along a straight way, which Rapier foresees, or by half of it in a turn. */
  #meetKinematic(bat: number, ball: number): boolean {
    const ways = this.#ways
    let square = 0
    for (let axis = 0; axis < 3; axis++) {
      const apart = (ways[3 * bat + axis] ?? 0) - (ways[3 * ball + axis] ?? 0)
      square += apart * apart
    }
    // The first is small for a lift and its load, the second for a slow bat and a fast ball.
    const way = Math.min(Math.sqrt(square), lengthAt(ways, 3 * bat))
    const needed = Math.ceil((way + 2 * (this.#swings[bat] ?? 0)) / (this.#cores[ball] ?? 0))
    const count = Math.max(needed, this.counts[bat] ?? 0)
    if (!(count > 1)) return false
    this.#mayHit(bat, ball, count)
    return true
  }

  /** Bodies that tumble in a pile are common, so they get substeps only if they could pass through each other. */
  #meetDynamic(a: number, b: number): boolean {
    const swing = (this.#swings[a] ?? 0) + (this.#swings[b] ?? 0)
    const coreA = this.#cores[a] ?? 0
    const coreB = this.#cores[b] ?? 0
    if (swing <= coreA + coreB) return false
    const count = Math.ceil((2 * swing) / Math.max(coreA, coreB))
    this.#mayHit(a, b, count)
    this.#mayHit(b, a, count)
    return true
  }

  #mayHit(bat: number, ball: number, count: number): void {
    const flight = REBOUND * (lengthAt(this.#ways, 3 * bat) + (this.#swings[bat] ?? 0))
    this.counts[ball] = Math.max(this.counts[ball] ?? 0, Math.min(count, this.#max))
    this.flights[ball] = Math.max(this.flights[ball] ?? 0, flight)
  }
}
