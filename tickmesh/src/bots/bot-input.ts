/** Turns what `play` returns into the input of the next tick, with the rounding and the limits of a client. */
import { InputAccumulator } from '@tickmesh/client/internal'
import { type CompiledGame, InputRing, pressOffset, type Simulation } from '@tickmesh/shared/internal'

const SMALLEST_RING = 16
/** The accumulator's stamps and times matter only to presses that wait for a network. */
const NO_STAMP = { older: -1, newer: -1, fraction: 0 }

export class BotInput {
  readonly #accumulator: InputAccumulator
  /** Stores no ticks, only the press counters and the values of presses. */
  readonly #ring: InputRing
  readonly #row: Int32Array

  constructor(game: CompiledGame) {
    this.#accumulator = new InputAccumulator(game, false)
    this.#ring = new InputRing(game, SMALLEST_RING)
    this.#row = new Int32Array(game.inputWidth)
  }

  take(sample: Readonly<Record<string, unknown>>): void {
    this.#accumulator.take(sample, NO_STAMP, 0)
  }

  apply(sim: Simulation, seat: number): void {
    const accumulator = this.#accumulator
    const ring = this.#ring
    sim.setLevels(seat, accumulator.held, 0)
    if (accumulator.pressStamp() === undefined) return
    for (let press = 0; press < ring.presses; press++) {
      const counter = sim.world.ints[pressOffset(sim.game, press) + seat] ?? 0
      ring.baseCounters[press] = counter
      this.#row[ring.levels + press] = counter + (accumulator.presses[press] ?? 0)
    }
    accumulator.queues?.offer(ring, this.#row)
    sim.applyPresses(seat, this.#row, 0, false, ring.pressLog)
    sim.inputs.lateTicks[seat] = 0
    accumulator.clearPresses()
  }
}
