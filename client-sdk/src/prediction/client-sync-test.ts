/**
 * The client's sync test: simulates the newest ticks a second time, from a kept snapshot and with the same inputs, and
 * compares the results. If they differ, client and server would differ too, and players would see corrections without a
 * visible cause. Afterwards the simulation is restored.
 */
import type { NetError } from '@tickmesh/shared'
import {
  describeDifferenceAt,
  describeEffects,
  explainDifference,
  FunctionGuard,
  type firstDifference,
  type Simulation,
  type SnapshotRing,
  type saveWorld,
} from '@tickmesh/shared/internal'

/** This file is loaded on demand. If it imported these, every page would download them as a chunk of their own. */
interface ClientParts {
  readonly NetError: typeof NetError
  readonly saveWorld: typeof saveWorld
  readonly firstDifference: typeof firstDifference
}

export class ClientSyncTest {
  static readonly Guard = FunctionGuard
  readonly #sim: Simulation
  readonly #history: SnapshotRing
  readonly #depth: number
  readonly #parts: ClientParts
  readonly #present: Int32Array
  readonly #effects: string[] = []

  /** `history` has the world after each tick. `depth` is how many of the newest ticks are simulated again. */
  constructor(sim: Simulation, history: SnapshotRing, depth: number, parts: ClientParts) {
    this.#parts = parts
    this.#sim = sim
    this.#history = history
    this.#depth = depth
    this.#present = new Int32Array(sim.game.worldInts)
  }

  /**
   * Simulates the newest ticks up to `tick` again and compares the results. Throws NON_DETERMINISTIC with the tick,
   * field and entity that differ. Does nothing for games that have state outside of entities (the option `opaque`),
   * because clients cannot roll that back.
   */
  run(tick: number, firstTick: number, simulate: (tick: number) => void): void {
    const sim = this.#sim
    const { game, ints, blocks } = sim.world
    const { NetError, saveWorld, firstDifference } = this.#parts
    const history = this.#history
    const present = this.#present
    const effects = this.#effects
    const from = Math.max(firstTick, tick - this.#depth)
    const start = history.find(from)
    if (start === undefined || from >= tick || from < 0 || sim.game.opaque !== undefined) return
    saveWorld(sim.world, present)
    for (let next = from + 1; next <= tick; next++) effects[next - from] = describeEffects(sim, next)
    sim.world.load(start)
    let difference: string | undefined
    let next = from
    while (next < tick && difference === undefined) {
      next++
      simulate(next)
      const first = history.find(next)
      difference = first && describeDifferenceAt(firstDifference(game, first, ints), game, first, ints, blocks)
      if (describeEffects(sim, next) !== effects[next - from]) difference ??= 'its events'
    }
    sim.world.load(present)
    if (difference !== undefined)
      throw new NetError('NON_DETERMINISTIC', ...explainDifference('client', next, difference))
  }
}
