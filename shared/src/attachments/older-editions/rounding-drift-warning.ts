/** Editions 1 and 2 round each turn of a child by itself. This warns, in development, where that leaves the child behind. */
import { advise } from '#check-options'
import type { HierarchyType } from '../hierarchy-schema.ts'
import type { PoseDelta } from '../pose.ts'

/** Rounding may change a move of fewer steps than this by a quarter or more. */
const SLOW_STEPS = 2
/** The warning comes once such moves add up to this many steps. */
const MAX_SLOW_STEPS = 128

export class RoundingDriftWarning {
  /** By an entity's index. */
  readonly #slowSteps: Float64Array
  readonly #shift = new Float64Array(3)
  #hasWarned = false

  constructor(entities: number) {
    this.#slowSteps = new Float64Array(entities)
  }

  /** Call this when game code has set the position of the child in `row`, which replaces any drift. */
  reset(child: HierarchyType, row: number): void {
    this.#slowSteps[child.first + row] = 0
  }

  /** Call this before the child in `row` follows its parent's `poseDelta`. */
  look(child: HierarchyType, parent: HierarchyType, ints: Int32Array, row: number, poseDelta: PoseDelta): void {
    if (this.#hasWarned) return
    const shift = this.#shift
    child.pose.readShift(parent.pose, ints, row, poseDelta, shift)
    let steps = 0
    for (let n = 0; n < 3; n++) {
      const field = child.pose.axes[n]?.field
      const turned = (shift[n] as number) - (poseDelta.to[n] as number) + (poseDelta.from[n] as number)
      if (field !== undefined && field.kind !== 'float32') steps = Math.max(steps, Math.abs(turned) / field.step)
    }
    const slowSteps = (this.#slowSteps[child.first + row] as number) + (steps < SLOW_STEPS ? steps : 0)
    this.#slowSteps[child.first + row] = slowSteps
    if (slowSteps <= MAX_SLOW_STEPS) return
    this.#hasWarned = true
    advise({
      code: 'CHILD_DRIFTS',
      where: `entities.${child.type.name}`,
      problem: `A "${parent.type.name}" turns so slowly that rounding moves the "${child.type.name}" on it off its place.`,
      remedy: 'Set `edition: 5` in defineGame, or give the position fields a smaller step.',
    })
  }
}
