/** Editions 1 and 2 round each turn of a child by itself. This warns, in development, where that leaves the child behind. */
import { advise } from '#check-options'
import type { HierarchyType } from './hierarchy-schema.ts'
import { ANGLE, type PoseDelta } from './pose.ts'

/** Rounding may change a move of fewer steps than this by a quarter or more. */
const SLOW_STEPS = 2
/** The warning comes once such moves add up to this many steps. */
const MAX_SLOW_STEPS = 128

export class DriftWarning {
  #slowSteps = 0.5
  readonly #shift = new Float64Array(4)

  /** Call this before the child in `row` follows its parent's `poseDelta`. */
  look(child: HierarchyType, parent: HierarchyType, ints: Int32Array, row: number, poseDelta: PoseDelta): void {
    if (poseDelta.from[ANGLE] === poseDelta.to[ANGLE] || this.#slowSteps > MAX_SLOW_STEPS) return
    const shift = this.#shift.fill(0)
    shift[3] = 1
    child.pose.addShift(parent.pose, ints, row, poseDelta, shift)
    let steps = 0
    for (let n = 0; n < 3; n++) {
      const field = child.pose.axes[n]?.field
      const turned = (shift[n] as number) - (poseDelta.to[n] as number) + (poseDelta.from[n] as number)
      if (field !== undefined && field.kind !== 'float32') steps = Math.max(steps, Math.abs(turned) / field.step)
    }
    if (steps < SLOW_STEPS) this.#slowSteps += steps
    if (this.#slowSteps <= MAX_SLOW_STEPS) return
    advise({
      code: 'CHILD_DRIFTS',
      where: `entities.${child.type.name}`,
      problem: `A "${parent.type.name}" turns so slowly that rounding moves the "${child.type.name}" on it off its place, unless a step sets that place.`,
      remedy: 'Set `edition: 3` in defineGame, or give the position fields a smaller step.',
    })
  }
}
