/**
 * The sync test finds game code that is not deterministic: it computes a tick twice from the same state, and names what
 * differs.
 */

import type { CollectionBlockStore } from '../blocks/collection-block-store.ts'
import type { CompiledGame } from '../game/compiled-game.ts'
import type { Simulation } from '../sim/simulation.ts'
import { firstDifference, saveWorld } from '../world/copy-and-compare.ts'
import { describeDifferenceAt, describeEffects, notDeterministic } from './describe-difference.ts'

/**
 * Names the first place where two worlds of a game differ, with both raw values. Undefined if they are equal. `store` has
 * the blocks of both. The integers before `start` are not compared.
 */
export function describeDifference(
  game: CompiledGame,
  a: Int32Array,
  b: Int32Array,
  store?: CollectionBlockStore,
  start = 0,
): string | undefined {
  return describeDifferenceAt(firstDifference(game, a, b, start), game, a, b, store)
}

export class SyncTest {
  private readonly sim: Simulation
  private readonly before: Int32Array
  private readonly first: Int32Array

  constructor(sim: Simulation) {
    this.sim = sim
    this.before = new Int32Array(sim.game.worldInts)
    this.first = new Int32Array(sim.game.worldInts)
  }

  /**
   * Computes a tick like `Simulation.step`, but twice. Throws NON_DETERMINISTIC with the field and the entity if the
   * results differ.
   */
  step(tick: number): void {
    const { sim, before, first } = this
    const { opaque } = sim.game
    sim.settle()
    saveWorld(sim.world, before)
    const saved = opaque?.save(sim.context.opaque)
    sim.step(tick)
    saveWorld(sim.world, first)
    const effects = describeEffects(sim, tick)
    sim.world.load(before)
    if (opaque !== undefined && saved !== undefined) opaque.load(sim.context.opaque, saved)
    sim.step(tick)
    const difference =
      describeDifference(sim.game, first, sim.world.ints, sim.world.blocks) ??
      (describeEffects(sim, tick) === effects ? undefined : 'its events or commands')
    if (difference !== undefined) throw notDeterministic('server', tick, difference)
  }
}
