/**
 * The buttons and directions that each player held in each tick between the baseline and the new snapshot. Encoder and
 * decoder need them to predict how entities move.
 */
import { SEAT_PRESENT } from '../../game/compiled-game.ts'
import { MAX_WINDOW_TICKS, type SnapshotLayout } from './snapshot-layout.ts'

export class HeldInputTimeline {
  /** 1 for each seat whose held inputs changed. */
  readonly stirred: Uint8Array
  /** Number of ticks from the baseline to the new snapshot; 1 for a full snapshot. */
  steps = 0
  /** The buttons and directions that players held in the baseline, and in each tick after it. */
  readonly #values: Int32Array
  readonly #layout: SnapshotLayout
  readonly #seatRows: number
  readonly #heldInputCount: number

  constructor(layout: SnapshotLayout) {
    this.#layout = layout
    this.#seatRows = layout.game.seatRows
    this.#heldInputCount = layout.levels.length
    this.stirred = new Uint8Array(this.#seatRows)
    this.#values = new Int32Array((1 + MAX_WINDOW_TICKS) * this.#heldInputCount * this.#seatRows)
  }

  /**
   * Sets the inputs that players held in the baseline. Seats that are empty in the new snapshot (`current`) get neutral
   * inputs.
   */
  begin(baseline: Int32Array | undefined, current: Int32Array, steps: number): void {
    const { levels, game } = this.#layout
    const present = game.seatBase + SEAT_PRESENT * game.seatRows
    this.steps = steps
    this.stirred.fill(0)
    for (let l = 0; l < levels.length; l++) {
      const heldInput = levels[l]
      if (heldInput === undefined) continue
      for (let seat = 0; seat < this.#seatRows; seat++) {
        const known = baseline !== undefined && current[present + seat] !== 0 && baseline[present + seat] !== 0
        this.set(-1, l, seat, known ? (baseline[heldInput.offset + seat] ?? 0) : heldInput.initial)
      }
    }
  }

  value(step: number, heldInput: number, seat: number): number {
    return this.#values[this.#rowOf(step, heldInput) + seat] ?? 0
  }

  /** Sets one input of a player. `step` -1 is the baseline, 0 the first tick after it, and so on. */
  set(step: number, heldInput: number, seat: number, value: number): void {
    this.#values[this.#rowOf(step, heldInput) + seat] = value
  }

  repeat(step: number, seat: number): void {
    for (let l = 0; l < this.#heldInputCount; l++) this.set(step, l, seat, this.value(step - 1, l, seat))
  }

  show(step: number, ints: Int32Array): void {
    const { levels } = this.#layout
    for (let l = 0; l < levels.length; l++) {
      const to = levels[l]?.offset ?? 0
      const from = this.#rowOf(step, l)
      for (let seat = 0; seat < this.#seatRows; seat++) ints[to + seat] = this.#values[from + seat] ?? 0
    }
  }

  /** Where the values of all seats begin in `#values`. */
  #rowOf(step: number, heldInput: number): number {
    return ((1 + step) * this.#heldInputCount + heldInput) * this.#seatRows
  }
}
