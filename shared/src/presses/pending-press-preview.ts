/**
 * Keeps on the screen what presses with values have done, while they wait for their ticks on the server.
 *
 * After a stall, the server applies the presses of one input in each tick. If the player presses in each tick, as with a
 * pen, the prediction stays behind by the length of the stall, and the newest points would vanish for that long.
 */
import type { PressCounters, PressPreview, PreviewSimulation, PreviewSteps } from './compiled-press.ts'

/** A display frame simulates at most this many more ticks. The presses after them show later. */
const MAX_TICKS = 64

export class PendingPressPreview implements PressPreview {
  readonly #sim: PreviewSimulation
  readonly #inputs: PressCounters
  readonly #steps: PreviewSteps
  /** The world before and after the waiting presses. Made when they are first needed. */
  #before: Int32Array | undefined
  #after: Int32Array | undefined

  /** `sim` is a simulation whose results are only drawn. */
  constructor(sim: PreviewSimulation, inputs: PressCounters, steps: PreviewSteps) {
    this.#sim = sim
    this.#inputs = inputs
    this.#steps = steps
  }

  /** Returns `present`, the world after `tick`, with all presses up to that tick. */
  shown(present: Int32Array, tick: number): Int32Array {
    const inputs = this.#inputs
    this.#sim.world.load(present)
    this.add(inputs.rows, inputs.rowOffset(inputs.find(tick)))
    return this.#sim.world.ints
  }

  /**
   * Applies the presses that the simulation lacks of the input at `row[at]`, in further ticks. Fields that change
   * gradually keep their values, so nothing moves ahead of its time.
   */
  add(row: Int32Array, at: number): void {
    const sim = this.#sim
    const { game, world } = sim
    if (at < 0 || this.#steps.applyPresses(world.tick + 1, row, at) === 0) return
    this.#before ??= new Int32Array(game.worldInts)
    this.#after ??= new Int32Array(game.worldInts)
    this.#steps.save(this.#before)
    for (let ticks = 0; ticks < MAX_TICKS; ticks++) {
      sim.step(world.tick + 1)
      sim.settle()
      if (this.#steps.applyPresses(world.tick + 1, row, at) === 0) break
    }
    this.#steps.save(this.#after)
    this.#steps.blend(this.#after, this.#before)
  }
}
