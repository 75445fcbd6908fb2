/**
 * Improves the values that the snapshot codec expects, because it sends only the differences from them. Some values,
 * such as the direction of an aim, often continue to change as fast as before. So none, half or all of a field's
 * earlier change is added to its expected value.
 */
import { HEADER_COUNTS, TELEPORT_MASK } from '../../game/compiled-game.ts'
import { residualOf } from './field-residuals.ts'
import { CODING_WRAP, type FieldPlan, type TypePlan } from './snapshot-layout.ts'

export const TREND_MODES = 3

export class TrendPredictor {
  #baseline: Int32Array = new Int32Array(0)
  #earlier: Int32Array = new Int32Array(0)
  /**
   * For each entity of the baseline, its row in `#earlier`. -1 if the entity is not in that snapshot, or has teleported
   * since.
   */
  readonly #rows: Int32Array
  #count = 0
  #steps = 0
  #span = 1

  constructor(maxRows: number) {
    this.#rows = new Int32Array(maxRows)
  }

  /**
   * Finds the entities of a type that are in both the earlier snapshot and the baseline. `span` is the number of ticks
   * between these two, and `steps` the number from the baseline to the new snapshot.
   */
  begin(plan: TypePlan, baseline: Int32Array, earlier: Int32Array, steps: number, span: number): void {
    this.#baseline = baseline
    this.#earlier = earlier
    this.#steps = steps
    this.#span = span
    const count = baseline[HEADER_COUNTS + plan.index] ?? 0
    const known = earlier[HEADER_COUNTS + plan.index] ?? 0
    this.#count = count
    let at = 0
    for (let row = 0; row < count; row++) {
      const id = baseline[plan.ids + row] ?? 0
      while (at < known && (earlier[plan.ids + at] ?? 0) < id) at++
      const same = at < known && earlier[plan.ids + at] === id
      const jumped = (((baseline[plan.flags + row] ?? 0) ^ (earlier[plan.flags + at] ?? 0)) & TELEPORT_MASK) !== 0
      this.#rows[row] = same && !jumped ? at : -1
    }
  }

  /**
   * Returns whether a field's expected value can be improved. A position that is predicted from its velocity needs no
   * improvement.
   */
  static has(field: FieldPlan, byMotion: boolean): boolean {
    return field.trend >= 0 && !(byMotion && field.velocity >= 0)
  }

  applyAll(field: FieldPlan, expected: Int32Array, halves: number): void {
    const count = halves === 0 ? 0 : this.#count
    for (let row = 0; row < count; row++) {
      const at = field.offset + row
      expected[at] = this.apply(field, row, expected[at] ?? 0, halves)
    }
  }

  /**
   * Corrects `expected`, the predicted value of a field that has changed recently. `halves` says how much of that
   * change continues: 0 for none, 1 for half, and 2 for all of it.
   */
  apply(field: FieldPlan, row: number, expected: number, halves: number): number {
    const at = this.#rows[row] ?? -1
    if (at < 0 || halves === 0) return expected
    const rate = residualOf(field, this.#baseline[field.offset + row] ?? 0, this.#earlier[field.offset + at] ?? 0)
    const value = expected + Math.floor((rate * this.#steps * halves) / (this.#span * 2) + 0.5)
    if (field.coding === CODING_WRAP) return (value << field.shift) >> field.shift
    return Math.min(field.rawMax, Math.max(field.rawMin, value))
  }
}
