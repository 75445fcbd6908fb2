/** Predicts in which tick the server applies a press: if it reaches the server late, in a later one. */
import { type CompiledGame, type InputRing, pressOffset, type Simulation, TICK_STAMP } from '@tickmesh/shared/internal'

export class PressTickPredictor {
  readonly #game: CompiledGame
  readonly #inputs: InputRing
  readonly #seat: number

  constructor(game: CompiledGame, inputs: InputRing, seat: number) {
    this.#game = game
    this.#inputs = inputs
    this.#seat = seat
  }

  /** The index of the oldest input whose presses `world`, the state before `tick`, does not have yet; -1 if none. */
  slotFor(tick: number, world: Int32Array): number {
    const inputs = this.#inputs
    let first = -1
    for (let at = tick; at > tick - inputs.capacity && at >= 0; at--) {
      const slot = inputs.find(at)
      if (slot < 0) continue
      if (this.#firstNew(slot, world) < 0) break
      first = at
    }
    return inputs.find(first)
  }

  /**
   * Applies the new presses of the input at `row[at]` for `tick`, and returns their number. A tick that is only drawn may
   * apply those of several inputs. It takes the age of the last press, and so shows that press's random numbers.
   */
  apply(sim: Simulation, tick: number, row: Int32Array, at: number): number {
    const inputs = this.#inputs
    let pressTick = inputs.ticks[this.slotFor(tick, sim.world.ints)] ?? tick
    const count = sim.applyPresses(this.#seat, row, at, false, inputs.pressLog)
    while (pressTick < tick && this.#totalAt(pressTick) < (sim.inputs.pressTotals[this.#seat] ?? 0)) pressTick++
    sim.inputs.lateTicks[this.#seat] = tick - pressTick
    return count
  }

  /** The sum of the press counters in the input of `tick`, or 0 if there is none. */
  #totalAt(tick: number): number {
    const inputs = this.#inputs
    const slot = inputs.find(tick)
    let total = 0
    for (let press = 0; slot >= 0 && press < inputs.presses; press++)
      total += inputs.rows[inputs.rowOffset(slot) + inputs.levels + press] ?? 0
    return total
  }

  /** Returns the first kind of press whose counter is higher in this input than in `world`, or -1. */
  #firstNew(slot: number, world: Int32Array): number {
    const { rows, levels, presses, width } = this.#inputs
    for (let press = 0; press < presses; press++) {
      const applied = world[pressOffset(this.#game, press) + this.#seat] ?? 0
      if ((rows[slot * width + levels + press] ?? 0) > applied) return press
    }
    return -1
  }

  /** Returns the index in `inputs.stamps` of what the screen showed at the first press that is not applied yet. */
  stampOf(slot: number, world: Int32Array): number {
    const inputs = this.#inputs
    const at = inputs.stampOffset(slot, 1 + this.#firstNew(slot, world))
    return inputs.stamps[at] === -1 ? inputs.stampOffset(slot, TICK_STAMP) : at
  }
}
