/**
 * Predicts the next snapshot: moves the baseline's entities by their `motion` functions, with the inputs that their
 * owners held. Encoder and decoder must get the same result. So if a motion throws, both keep the changes that it has
 * made.
 */
import { HEADER_COUNTS } from '../../game/compiled-game.ts'
import { World } from '../../world/world.ts'
import type { HeldInputTimeline } from './held-input-timeline.ts'
import { CODING_FLOAT, type SnapshotLayout, type TypePlan } from './snapshot-layout.ts'
import { moveRows } from './snapshot-motion.ts'

export class DeltaPredictor {
  /** 1 for each entity type whose movement is predicted. It can change with every snapshot. */
  readonly byMotion: Uint8Array
  /** The predicted public fields of the entities in the baseline. */
  readonly ints: Int32Array
  readonly #scratch: World
  readonly #layout: SnapshotLayout
  readonly #dt: number

  constructor(layout: SnapshotLayout) {
    this.#layout = layout
    this.#scratch = new World(layout.game)
    this.ints = this.#scratch.ints
    this.byMotion = new Uint8Array(layout.types.length)
    this.#dt = 1 / layout.game.tickRate
  }

  /**
   * Copies the baseline, and moves its entities to the tick of the new snapshot. Types that are 0 in `byMotion` are not
   * moved.
   */
  advance(baseline: Int32Array, timeline: HeldInputTimeline, level: object | undefined, baselineTick = 0): void {
    this.#scratch.level = level
    const { types } = this.#layout
    let any = false
    for (let index = 0; index < types.length; index++) {
      const plan = types[index]
      if (plan === undefined) continue
      this.#copyPublic(plan, baseline)
      if (this.byMotion[index] === 1) any = true
    }
    if (!any) return
    for (let step = 0; step < timeline.steps; step++) {
      timeline.show(step, this.ints)
      // A motion may read timers.
      this.#scratch.tick = baselineTick + step + 1
      for (let index = 0; index < types.length; index++) {
        const plan = types[index]
        if (plan === undefined || this.byMotion[index] !== 1) continue
        moveRows(plan, this.#scratch, this.#dt)
      }
    }
    for (let index = 0; index < types.length; index++) {
      const plan = types[index]
      if (plan !== undefined && this.byMotion[index] === 1) this.#restoreFloats(plan, baseline)
    }
  }

  /** A motion must not see private fields, because encoder and decoder have other values in them. */
  #copyPublic(plan: TypePlan, baseline: Int32Array): void {
    const { ints } = this
    const count = baseline[HEADER_COUNTS + plan.index] ?? 0
    ints[HEADER_COUNTS + plan.index] = count
    for (let row = 0; row < count; row++) {
      ints[plan.ids + row] = baseline[plan.ids + row] ?? 0
      ints[plan.owners + row] = baseline[plan.owners + row] ?? 0
      ints[plan.flags + row] = baseline[plan.flags + row] ?? 0
    }
    for (let i = 0; i < plan.fields.length; i++) {
      const offset = plan.fields[i]?.offset ?? 0
      for (let row = 0; row < count; row++) ints[offset + row] = baseline[offset + row] ?? 0
    }
  }

  #restoreFloats(plan: TypePlan, baseline: Int32Array): void {
    const { ints } = this
    const count = ints[HEADER_COUNTS + plan.index] ?? 0
    for (let i = 0; i < plan.fields.length; i++) {
      const field = plan.fields[i]
      if (field?.coding !== CODING_FLOAT) continue
      for (let row = 0; row < count; row++) ints[field.offset + row] = baseline[field.offset + row] ?? 0
    }
  }
}
