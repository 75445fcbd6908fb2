/** A `SeenFrame` with the same results, in which all seats share one search for owned entities. */
import { type CompiledEntity, HEADER_TICK } from '../game/compiled-game.ts'
import type { DrawnPresent } from '../sim/lag-compensation/drawn-present.ts'
import type { SnapshotSource } from '../sim/lag-compensation/rewound-world.ts'
import { hasOwner, SeenFrame } from '../sim/lag-compensation/seen-frame.ts'
import type { Simulation } from '../sim/simulation.ts'

const UNKNOWN = -1

export class ServerSeenFrame extends SeenFrame {
  readonly #sim: Simulation
  /** For each type: 1 if a player owns an entity in the tick that a replay takes for every frame's present. */
  readonly #isOwned: Int8Array

  constructor(sim: Simulation, history: SnapshotSource) {
    super(sim.world, sim.inputs, history, sim.gate?.predictedTicks)
    this.#sim = sim
    this.#isOwned = new Int8Array(sim.game.entities.length).fill(UNKNOWN)
  }

  override forget(): void {
    super.forget()
    // Game code may still read a `seen.world` that it has kept. Asking for its ticks keeps their memory from being reused.
    if (this.present !== undefined) {
      this.ticks.find(this.present.after[HEADER_TICK] as number)
      this.ticks.find(this.present.before[HEADER_TICK] as number)
    }
    for (let index = 0; index < this.#isOwned.length; index++) this.#isOwned[index] = UNKNOWN
  }

  /** The tick of a replay counts at any lag, because the journal needs this tick's result if the two differ. */
  protected override hasOwned(type: CompiledEntity, present: DrawnPresent): boolean {
    const { world, game } = this.#sim
    const usual = this.ticks.find(world.tick - 1 - game.inputDelayTicks)
    if (this.#isOwned[type.index] === UNKNOWN) this.#isOwned[type.index] = usual && hasOwner(type, usual) ? 1 : 0
    if (this.#isOwned[type.index] === 1) return true
    return (present.after !== usual || present.before !== usual) && super.hasOwned(type, present)
  }
}
