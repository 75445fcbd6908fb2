/** Predicts in which tick the server applies a press: if it reaches the server late, in a later one. */
import { type CompiledGame, type InputRing, SEAT_LEVELS, TICK_STAMP } from '@tickmesh/shared/internal'

export class PressOrder {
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
      if (!this.#grows(slot, world)) break
      first = at
    }
    return inputs.find(first)
  }

  /** True if a press counter is higher in this input than in `world`: then a press is still to be applied. */
  #grows(slot: number, world: Int32Array): boolean {
    const { rows, levels, presses, width } = this.#inputs
    for (let press = 0; press < presses; press++) {
      if ((rows[slot * width + levels + press] ?? 0) > this.#applied(press, world)) return true
    }
    return false
  }

  #applied(press: number, world: Int32Array): number {
    const game = this.#game
    return world[game.seatBase + (SEAT_LEVELS + game.levels.length + press) * game.seatRows + this.#seat] ?? 0
  }

  /** Returns the index in `inputs.stamps` of what the screen showed at the first press that is not applied yet. */
  stampOf(slot: number, world: Int32Array): number {
    const inputs = this.#inputs
    const row = inputs.rowOffset(slot) + inputs.levels
    for (let press = 0; press < inputs.presses; press++) {
      const at = inputs.stampOffset(slot, 1 + press)
      if ((inputs.rows[row + press] ?? 0) > this.#applied(press, world) && (inputs.stamps[at] ?? -1) >= 0) return at
    }
    return inputs.stampOffset(slot, TICK_STAMP)
  }
}
