/**
 * Writes the public part (the body) of a snapshot message: the difference between a snapshot and a baseline. Section 11
 * of PROTOCOL.md describes the format.
 */

import type { BitSink, ModelTable } from '../../bytes/bit-model.ts'
import { hashStep } from '../../bytes/hash.ts'
import { encodeResidual, encodeSymbol } from '../../bytes/residual-coder.ts'
import { assert, NetError } from '../../errors/error.ts'
import { HEADER_COUNTS, HEADER_SEED, HEADER_TICK } from '../../game/compiled-game.ts'
import { tablesBase } from '../../world/copy-and-compare.ts'
import { FIRST_KEYED_ID } from '../../world/world.ts'
import { encodePublicBlocks } from '../blocks/encode-blocks.ts'
import {
  beginAllInputs,
  beginVisibleInputs,
  collectAllInputs,
  collectVisibleInputs,
  publicValue,
} from './collect-held-inputs.ts'
import { DeltaPredictor } from './delta-predictor.ts'
import type { BodyInput, BodyPart } from './encoder-input.ts'
import { encodeFields, encodeMeta, encodeNewEntity, packFlags } from './entity-encoder.ts'
import { EntropyModels } from './entropy-models.ts'
import { acceleratedPosition, residualOf } from './field-residuals.ts'
import { HeldInputTimeline } from './held-input-timeline.ts'
import { publicHash } from './snapshot-checksum.ts'
import { encodeEvents } from './snapshot-events.ts'
import {
  ageClass,
  CODING_TOGGLE,
  CODING_XOR,
  type FieldPlan,
  type HeldInputPlan,
  MAX_WINDOW_TICKS,
  type SnapshotLayout,
  TREND_BITS,
  type TypePlan,
} from './snapshot-layout.ts'
import { encodeHeldInputs, encodePresence } from './snapshot-seats-codec.ts'
import { encodeKey } from './spawn-key-codec.ts'
import { TREND_MODES, TrendPredictor } from './trend-predictor.ts'

export class SnapshotWriter {
  readonly models: EntropyModels
  private readonly layout: SnapshotLayout
  private readonly table: ModelTable
  private readonly timeline: HeldInputTimeline
  private readonly expectation: DeltaPredictor
  private expected: Int32Array
  /** For each entity of the type that is being encoded: its row in the baseline, or -1 if it is new. */
  private readonly source: Int32Array
  private readonly trend: TrendPredictor
  private trendSpan = 0
  /** The difference of each field from its prediction. It begins with a 0 for each field; the entities follow. */
  private readonly residuals: Int32Array
  /** For each entity: 0 if all of its fields are as predicted. Its `residuals` are then not valid. */
  private readonly deviates: Int32Array
  /** The rows of the entities that are in the baseline, and may differ from their prediction. */
  private readonly compared: Int32Array
  private comparedCount = 0
  /** The hash of the tick and the events of the body that is being written. */
  private startHash = 0
  /** The players' inputs as clients get them. Undefined if no input is withheld. */
  private readonly publicInputs: Int32Array | undefined

  constructor(layout: SnapshotLayout) {
    this.layout = layout
    this.models = new EntropyModels(layout)
    this.table = this.models.table
    this.timeline = new HeldInputTimeline(layout)
    this.expectation = new DeltaPredictor(layout)
    this.expected = this.expectation.ints
    const max = Math.max(0, ...layout.types.map(({ max }) => max))
    this.source = new Int32Array(max)
    this.compared = new Int32Array(max)
    this.deviates = new Int32Array(max)
    this.residuals = new Int32Array((max + 1) * Math.max(0, ...layout.types.map(({ fields }) => fields.length)))
    this.trend = new TrendPredictor(max)
    if (layout.levels.some(({ isWithheld }) => isWithheld)) this.publicInputs = new Int32Array(tablesBase(layout.game))
  }

  /** Throws BAD_ARGUMENT if the baseline is too old, or is not older than the snapshot. */
  writeBody(sink: BitSink, input: BodyInput, prior?: Uint8Array): void {
    const { layout } = this
    const { baseline, current } = input
    const age = this.writeStart(sink, input, prior)
    const known = input.part?.expected
    this.expected = known ?? this.expectation.ints
    if (baseline !== undefined && known === undefined)
      this.expectation.advance(baseline, this.timeline, input.level, input.baselineTick)
    for (let index = 0; index < layout.types.length; index++) this.writeTable(sink, age, index, input)
    const { blocks } = layout.game
    if (blocks !== undefined) {
      assert(input.blocks !== undefined, 'a snapshot with blocks comes with their store')
      encodePublicBlocks(sink, this.table, layout.blocks, blocks, input.blocks, input)
      this.startHash = blocks.hashPublic(this.startHash, input.blocks, current)
    }
    sink.encodeDirect(publicHash(layout, current, this.startHash, this.hashedInputs(current)), 32)
  }

  private hashedInputs(current: Int32Array): Int32Array {
    const { publicInputs } = this
    if (publicInputs === undefined) return current
    const { levels, game } = this.layout
    for (let l = 0; l < levels.length; l++) {
      const level = levels[l] as HeldInputPlan
      for (let seat = 1; seat < game.seatRows; seat++)
        publicInputs[level.offset + seat] = publicValue(level, current, seat)
    }
    return publicInputs
  }

  /** Writes all that comes before the entities. Returns what must be added to indexes of bit models that have an age. */
  private writeStart(sink: BitSink, input: BodyInput, prior: Uint8Array | undefined): number {
    const { layout, table, timeline } = this
    const { baseline, baselineTick, current, tick } = input
    const windowTicks = tick - baselineTick
    checkWindow(windowTicks, baseline === undefined ? 0 : 1)
    const age = this.models.beginBody(ageClass(layout.game, windowTicks), prior)
    encodeResidual(sink, table, layout.seed, (current[HEADER_SEED] ?? 0) - (baseline?.[HEADER_SEED] ?? 0))
    this.writeTrends(sink, age, input)
    if (input.part?.hasSamePlayers === true) sink.encodeBit(table, layout.anyPresence, 0)
    else encodePresence(sink, table, layout, baseline, current)
    this.fillTimeline(input)
    encodeHeldInputs(sink, table, age, layout, timeline, current, input.part)
    const eventHash = encodeEvents(sink, table, age, layout, input.events, baseline, baselineTick, tick)
    for (let index = 0; index < layout.types.length; index++) this.writePlain(sink, index, input)
    this.startHash = hashStep(eventHash, tick)
    return age
  }

  private fillTimeline(input: BodyInput): void {
    const { timeline } = this
    const { baseline, baselineTick, current, tick } = input
    const steps = baseline === undefined ? 1 : tick - baselineTick
    if (input.part !== undefined) return this.fillPart(input, input.part, steps)
    beginAllInputs(timeline, this.layout, baseline, current, steps)
    if (this.layout.levels.length === 0) return
    let known = baseline
    for (let step = 0; step < steps - 1; step++) {
      known = input.heldAt(baselineTick + 1 + step) ?? known
      if (known !== undefined) collectAllInputs(timeline, this.layout, step, known, current)
    }
    collectAllInputs(timeline, this.layout, steps - 1, current, current)
  }

  private fillPart(input: BodyInput, part: BodyPart, steps: number): void {
    const { timeline, layout } = this
    const { baseline, baselineTick, current, tick } = input
    beginVisibleInputs(timeline, layout, part, baseline, current, steps)
    if (layout.levels.length === 0) return
    let memory = baseline
    for (let step = 0; step < steps; step++) {
      const at = step === steps - 1 ? tick : baselineTick + 1 + step
      memory = at === tick ? current : (input.heldAt(at) ?? memory)
      if (memory !== undefined) collectVisibleInputs(timeline, layout, part, step, at, memory, current)
    }
  }

  private writeTrends(sink: BitSink, age: number, input: BodyInput): void {
    const { baseline, earlier, baselineTick } = input
    this.trendSpan = 0
    if (baseline === undefined) return
    const span = earlier === undefined ? 0 : baselineTick - (earlier[HEADER_TICK] ?? 0)
    if (span >= 1 && span <= MAX_WINDOW_TICKS) this.trendSpan = span
    sink.encodeBit(this.table, age + this.layout.trends, this.trendSpan > 0 ? 1 : 0)
  }

  private writePlain(sink: BitSink, index: number, input: BodyInput): void {
    const plan = this.layout.types[index]
    const moves = plan?.moves === true && input.baseline !== undefined
    const plain = input.plainTypes[index] === 1 ? 1 : 0
    if (plan !== undefined && moves) sink.encodeBit(this.table, plan.plain, plain)
    this.expectation.byMotion[index] = moves && plain === 0 ? 1 : 0
  }

  private writeTable(sink: BitSink, age: number, index: number, input: BodyInput): void {
    const plan = this.layout.types[index]
    if (plan === undefined) return
    const { baseline, current, tick } = input
    const count = current[HEADER_COUNTS + index] ?? 0
    const kept = this.matchRows(plan, input)
    this.writeRemoved(sink, age, plan, baseline?.[HEADER_COUNTS + index] ?? 0, kept, count)
    encodeResidual(sink, this.table, age + plan.entered, count - kept)
    if (kept < count) this.writeIds(sink, plan, current, count, tick)
    if (this.trendSpan > 0) this.writeModes(sink, age, plan, input, count)
    if (baseline !== undefined) this.formResiduals(plan, baseline, current, this.comparedCount)
    let previousOwner = 0
    let previousDiffers = 0
    for (let row = 0; row < count; row++) {
      if (previousDiffers === 0 && baseline !== undefined)
        row = this.writeQuietRows(sink, age, plan, baseline, current, row)
      if (row === count) return
      const from = this.source[row] ?? -1
      if (from >= 0 && baseline !== undefined) {
        previousDiffers = this.writeRow(sink, age, plan, baseline, from, current, row, previousDiffers)
      } else {
        encodeNewEntity(sink, this.table, plan, current, row, previousOwner)
        previousOwner = current[plan.owners + row] ?? 0
      }
    }
  }

  /**
   * Most entities are as predicted, and their owners hold the same inputs. `writeRow` would encode a 0 with the same bit
   * model for each. This encodes all such entities from the row `first` on in one go, and returns the row after them.
   */
  private writeQuietRows(
    sink: BitSink,
    age: number,
    plan: TypePlan,
    baseline: Int32Array,
    current: Int32Array,
    first: number,
  ): number {
    const { source, deviates } = this
    const { stirred } = this.timeline
    const { owners, flags } = plan
    const count = current[HEADER_COUNTS + plan.index] ?? 0
    let row = first
    for (; row < count; row++) {
      const from = source[row] ?? -1
      if (from < 0 || deviates[row] !== 0) break
      const owner = baseline[owners + from] ?? 0
      if (stirred[owner] === 1 || current[owners + row] !== owner || current[flags + row] !== baseline[flags + from])
        break
    }
    if (row > first) sink.encodeZeros(this.table, age + plan.differs, row - first)
    return row
  }

  /** Finds each entity's row in the baseline, and fills `compared`. Returns how many entities the baseline has too. */
  private matchRows({ index, ids }: TypePlan, { baseline, current, part }: BodyInput): number {
    const { source, deviates, compared } = this
    const count = current[HEADER_COUNTS + index] ?? 0
    this.comparedCount = 0
    if (baseline === undefined) {
      source.fill(-1, 0, count)
      return 0
    }
    const known = baseline[HEADER_COUNTS + index] ?? 0
    const asExpected = part?.expected === undefined ? undefined : part.asExpected
    let kept = 0
    let listed = 0
    let at = 0
    for (let row = 0; row < count; row++) {
      const id = current[ids + row] ?? 0
      let other = baseline[ids + at] ?? 0
      while (at < known && other < id) other = baseline[ids + ++at] ?? 0
      const isKept = at < known && other === id
      source[row] = isKept ? at : -1
      deviates[row] = 0
      compared[listed] = row
      if (!isKept) continue
      if (asExpected?.[ids + row] !== 1) listed++
      at++
      kept++
    }
    this.comparedCount = listed
    return kept
  }

  /** Encodes which of the baseline's `known` entities were removed. `kept` of them are among the `count` current ones. */
  private writeRemoved(sink: BitSink, age: number, plan: TypePlan, known: number, kept: number, count: number): void {
    const { source, table } = this
    if (known === 0) return
    sink.encodeBit(table, age + plan.anyRemoved, kept < known ? 1 : 0)
    if (kept === known) return
    let removed = 0
    let row = 0
    for (let at = 0; at < known; at++) {
      while (row < count && (source[row] ?? -1) < at) row++
      const before = removed
      removed = row < count && source[row] === at ? 0 : 1
      sink.encodeBit(table, age + plan.removed + before, removed)
    }
  }

  private writeIds(sink: BitSink, plan: TypePlan, current: Int32Array, count: number, tick: number): void {
    let before = 0
    for (let row = 0; row < count; row++) {
      if ((this.source[row] ?? -1) >= 0) continue
      const id = current[plan.ids + row] ?? 0
      encodeKey(sink, this.table, this.layout, plan.key, id, before, tick)
      if (id < FIRST_KEYED_ID) before = id
    }
  }

  /** Chooses and encodes for each field the kind of prediction that takes the fewest bits (see trend-predictor.ts). */
  private writeModes(sink: BitSink, age: number, plan: TypePlan, input: BodyInput, count: number): void {
    const { trend } = this
    const { baseline, earlier, current } = input
    if (baseline === undefined || earlier === undefined) return
    trend.begin(plan, baseline, earlier, this.timeline.steps, this.trendSpan)
    const expectation = this.expected
    const byMotion = this.expectation.byMotion[plan.index] === 1
    for (let i = 0; i < plan.fields.length; i++) {
      const field = plan.fields[i]
      if (field === undefined || !TrendPredictor.has(field, byMotion)) continue
      let best = 0
      let bestBits = this.costOf(field, expectation, current, count, 0)
      for (let mode = 1; mode < TREND_MODES && bestBits > 0; mode++) {
        const bits = this.costOf(field, expectation, current, count, mode)
        if (bits >= bestBits) continue
        best = mode
        bestBits = bits
      }
      encodeSymbol(sink, this.table, age + field.trend, TREND_BITS, best)
      trend.applyAll(field, expectation, best)
    }
  }

  private costOf(field: FieldPlan, expectation: Int32Array, current: Int32Array, count: number, mode: number): number {
    const { source, trend } = this
    const { offset, shift } = field
    let bits = 0
    for (let row = 0; row < count; row++) {
      const from = source[row] ?? -1
      if (from < 0) continue
      let expected = expectation[offset + from] ?? 0
      if (mode > 0) expected = trend.apply(field, from, expected, mode)
      const residual = (((current[offset + row] ?? 0) - expected) << shift) >> shift
      bits += 32 - Math.clz32(residual < 0 ? -residual : residual)
    }
    return bits
  }

  /** Encodes an entity that the baseline already contains. Returns 1 if it differs from its prediction, otherwise 0. */
  private writeRow(
    sink: BitSink,
    age: number,
    plan: TypePlan,
    baseline: Int32Array,
    from: number,
    current: Int32Array,
    row: number,
    previousDiffers: number,
  ): number {
    const { table, residuals } = this
    const owner = baseline[plan.owners + from] ?? 0
    const ownerMove = (current[plan.owners + row] ?? 0) - owner
    const flagsMove = packFlags(current[plan.flags + row] ?? 0) ^ packFlags(baseline[plan.flags + from] ?? 0)
    const deviates = this.deviates[row] !== 0
    const differs = deviates || ownerMove !== 0 || flagsMove !== 0 ? 1 : 0
    const stirred = (this.timeline.stirred[owner] ?? 0) * 2
    sink.encodeBit(table, age + plan.differs + stirred + previousDiffers, differs)
    if (differs === 0) return 0
    encodeMeta(sink, table, age, plan, ownerMove, flagsMove)
    encodeFields(sink, table, age, plan, stirred, residuals, deviates ? (row + 1) * plan.fields.length : 0)
    return 1
  }

  /** Computes the residuals of the first `count` entities in `compared`. */
  private formResiduals(plan: TypePlan, baseline: Int32Array, current: Int32Array, count: number): void {
    const { residuals, deviates, compared, source, expected } = this
    const width = plan.fields.length
    for (let i = 0; i < width; i++) residuals[i] = 0
    for (let i = 0; i < width && count > 0; i++) {
      const field = plan.fields[i]
      if (field === undefined) continue
      if (field.velocity >= 0 && this.expectation.byMotion[plan.index] === 1) {
        this.formBent(plan, field, i, baseline, current, count)
        continue
      }
      const { offset, coding, shift } = field
      const xor = coding === CODING_XOR || coding === CODING_TOGGLE
      for (let n = 0; n < count; n++) {
        const row = compared[n] ?? 0
        const value = current[offset + row] ?? 0
        const old = expected[offset + (source[row] ?? 0)] ?? 0
        const residual = xor ? value ^ old : ((value - old) << shift) >> shift
        residuals[(row + 1) * width + i] = residual
        deviates[row] = (deviates[row] ?? 0) | residual
      }
    }
  }

  /** Predicts a position whose velocity has changed since the baseline, as if the velocity had changed evenly. */
  private formBent(
    plan: TypePlan,
    field: FieldPlan,
    i: number,
    baseline: Int32Array,
    current: Int32Array,
    count: number,
  ): void {
    const velocity = plan.fields[field.velocity]
    if (velocity === undefined) return
    const { source, timeline } = this
    const dt = 1 / this.layout.game.tickRate
    for (let n = 0; n < count; n++) {
      const row = this.compared[n] ?? 0
      const from = source[row] ?? 0
      const before = baseline[velocity.offset + from] ?? 0
      const speed = current[velocity.offset + row] ?? 0
      let expected = this.expected[field.offset + from] ?? 0
      if (speed !== before) {
        const start = baseline[field.offset + from] ?? 0
        expected = acceleratedPosition(field, velocity, start, before, speed, timeline.steps, dt)
      }
      const residual = residualOf(field, current[field.offset + row] ?? 0, expected)
      this.residuals[(row + 1) * plan.fields.length + i] = residual
      if (residual !== 0) this.deviates[row] = 1
    }
  }
}

function checkWindow(windowTicks: number, min: number): void {
  if (Number.isInteger(windowTicks) && windowTicks >= min && windowTicks <= MAX_WINDOW_TICKS) return
  throw new NetError(
    'BAD_ARGUMENT',
    `the baseline is ${windowTicks} ticks old, but ${min} to ${MAX_WINDOW_TICKS} are allowed.`,
    'Send a full frame: without a baseline, and with baselineTick = tick.',
  )
}
