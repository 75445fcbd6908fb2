/**
 * Works out once per snapshot what has to be encoded for an entity that differs from its prediction, and records it
 * (see bit-script.ts). All clients that see the entity, and have the same baseline, are then sent this recording.
 */
import { BitScript } from '../bytes/bit-script.ts'
import type { BodyInput } from './body-input.ts'
import type { SnapshotLayout, TypePlan } from './snapshot-layout.ts'
import { encodeFields, encodeMeta, packFlags } from './snapshot-rows.ts'
import { bentPosition, residualOf } from './snapshot-values.ts'

/** Recordings are kept for this many baselines at once. Others replace them, which only costs time. */
const BASELINES = 5
/** When the recordings have this many steps together, all are forgotten, and made again if they are needed. */
const MOST_STEPS = 32_768
/** Neither a field nor the flags of an entity take more steps than this. */
const STEPS_PER_FIELD = 48
const NO_MODELS = new Uint32Array(0)

export class RowScripts {
  readonly script: BitScript
  /** Where the recording that was asked for last begins and ends in `script`. It is empty if nothing differs. */
  start = 0
  end = 0
  /** For each baseline and entity: says for which baseline and `stirred` its recording is. 0: there is none. */
  private readonly keys: Uint8Array
  /** For each baseline and entity: the start and the end of its recording. */
  private readonly bounds: Int32Array
  private readonly residuals: Int32Array
  private readonly layout: SnapshotLayout

  constructor(layout: SnapshotLayout) {
    const entities = layout.types.reduce((sum, { max }) => sum + max, 0)
    const mostFields = Math.max(0, ...layout.types.map(({ fields }) => fields.length))
    this.layout = layout
    this.script = new BitScript(MOST_STEPS + (mostFields + 1) * STEPS_PER_FIELD)
    this.keys = new Uint8Array(BASELINES * entities)
    this.bounds = new Int32Array(2 * BASELINES * entities)
    this.residuals = new Int32Array(mostFields)
  }

  /** Call this once per snapshot. */
  forget(): void {
    this.keys.fill(0)
    this.script.length = 0
  }

  /** Sets `start` and `end` to the recording of an entity, by its index among all types. False if there is none yet. */
  find(entity: number, { tick, baselineTick }: BodyInput, stirred: number): boolean {
    const slot = entity * BASELINES + (baselineTick % BASELINES)
    this.start = this.bounds[2 * slot] ?? 0
    this.end = this.bounds[2 * slot + 1] ?? 0
    return this.keys[slot] === keyOf(tick - baselineTick, stirred)
  }

  /**
   * Records the entity in `row` of the snapshot, which is in row `from` of the baseline, and sets `start` and `end`. It
   * must have the same owner in both.
   */
  record(entity: number, input: BodyInput, stirred: number, age: number, plan: TypePlan, row: number, from: number) {
    const { script } = this
    const { baseline, current, tick, baselineTick } = input
    if (script.length > MOST_STEPS) this.forget()
    this.start = script.length
    const flagsMove = packFlags(current[plan.flags + row] ?? 0) ^ packFlags(baseline?.[plan.flags + from] ?? 0)
    if (this.formResiduals(input, plan, row, from) || flagsMove !== 0) {
      encodeMeta(script, NO_MODELS, age, plan, 0, flagsMove)
      encodeFields(script, NO_MODELS, age, plan, stirred, this.residuals, 0)
    }
    this.end = script.length
    const slot = entity * BASELINES + (baselineTick % BASELINES)
    this.keys[slot] = keyOf(tick - baselineTick, stirred)
    this.bounds[2 * slot] = this.start
    this.bounds[2 * slot + 1] = this.end
  }

  /** Computes the difference of each field from its prediction. Returns whether any is not 0. */
  private formResiduals(input: BodyInput, { fields, index }: TypePlan, row: number, from: number): boolean {
    const { baseline, current } = input
    const moved = input.part?.expected
    if (baseline === undefined || moved === undefined) return false
    let any = 0
    for (let i = 0; i < fields.length; i++) {
      const field = fields[i]
      if (field === undefined) continue
      let expected = moved[field.offset + from] ?? 0
      const velocity = field.velocity >= 0 && input.plainTypes[index] !== 1 ? fields[field.velocity] : undefined
      if (velocity !== undefined) {
        const before = baseline[velocity.offset + from] ?? 0
        const speed = current[velocity.offset + row] ?? 0
        const start = baseline[field.offset + from] ?? 0
        const ticks = input.tick - input.baselineTick
        if (speed !== before)
          expected = bentPosition(field, velocity, start, before, speed, ticks, 1 / this.layout.game.tickRate)
      }
      const residual = residualOf(field, current[field.offset + row] ?? 0, expected)
      this.residuals[i] = residual
      any |= residual
    }
    return any !== 0
  }
}

/** A baseline is 1 to 64 ticks old, and `stirred` is 0 or 2. So the key fits into a byte, and is never 0. */
function keyOf(windowTicks: number, stirred: number): number {
  return 2 * windowTicks + (stirred >> 1)
}
