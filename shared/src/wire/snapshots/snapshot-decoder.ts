/**
 * Decodes snapshots on clients. It never throws, whatever the bytes are, and always ends after a limited time. If it
 * refuses a snapshot, the baseline stays valid, but the caller must discard `out` and the snapshot's events.
 */

import { FULL_TEXTS } from '#texts'
import type { CollectionBlockStore } from '../../blocks/collection-block-store.ts'
import type { ModelTable } from '../../bytes/bit-model.ts'
import { hashStep } from '../../bytes/hash.ts'
import { RangeDecoder } from '../../bytes/range-coder.ts'
import { decodeNonZero, decodeResidual, decodeSymbol } from '../../bytes/residual-coder.ts'
import { assert } from '../../errors/error.ts'
import type { CompiledGame } from '../../game/compiled-game.ts'
import { FLAG_ASLEEP, HEADER_COUNTS, HEADER_NEXT_ID, HEADER_SEED, HEADER_TICK } from '../../game/compiled-game.ts'
import { copyWorld } from '../../world/copy-and-compare.ts'
import { clearRows, copyInts } from '../../world/entity-rows.ts'
import type { EventLog } from '../../world/event-log.ts'
import { seatOfKey } from '../../world/spawn-key.ts'
import { FIRST_KEYED_ID } from '../../world/world.ts'
import { DeltaPredictor } from './delta-predictor.ts'
import { EntropyModels } from './entropy-models.ts'
import { acceleratedPosition, applyResidual, decodeDifference, decodeValue, inRange } from './field-residuals.ts'
import { HeldInputTimeline } from './held-input-timeline.ts'
import { decodePrivateFields } from './private-state-codec.ts'
import { publicHash } from './snapshot-checksum.ts'
import { EventReader } from './snapshot-events.ts'
import {
  ageClass,
  type FieldPlan,
  layoutOf,
  MAX_WINDOW_TICKS,
  type SnapshotLayout,
  TREND_BITS,
  type TypePlan,
} from './snapshot-layout.ts'
import { decodeHeldInputs, decodePresence } from './snapshot-seats-codec.ts'
import { decodeKey } from './spawn-key-codec.ts'
import { TREND_MODES, TrendPredictor } from './trend-predictor.ts'

/**
 * - `malformed`: the data is damaged.
 * - `check-failed`: the client cannot decode the same world as the server. Either it does not have the snapshots that
 * the server used, or a `motion` function gives another result on this machine. The client must then ask for a full
 * snapshot, and tell the server which entity types have a 1 in `motionTypes`.
 */
export type DecodeStatus = 'ok' | 'malformed' | 'check-failed'

/** The decoder reads up to this many bytes ahead. If it needs more, the data ended too early. */
const READ_AHEAD = 4

/** What a decoder needs only while it decodes a snapshot. */
interface Scratch {
  readonly table: ModelTable
  readonly timeline: HeldInputTimeline
  readonly expectation: DeltaPredictor
}

/** The clients of one process, such as bots, share their scratch memory, so that it stays in the processor's cache. */
const scratches = new WeakMap<SnapshotLayout, Scratch>()

function scratchFor(layout: SnapshotLayout): Scratch {
  const scratch = scratches.get(layout) ?? {
    table: new Uint32Array(layout.modelCount),
    timeline: new HeldInputTimeline(layout),
    expectation: new DeltaPredictor(layout),
  }
  scratches.set(layout, scratch)
  return scratch
}

export class SnapshotDecoder {
  /** The level of the room, for `motion` functions. */
  level: object | undefined
  /** Has the lists, texts and grids of the decoded snapshots. Call its `age` with each snapshot that you keep. */
  readonly blocks: CollectionBlockStore | undefined
  /**
   * 1 for each entity type whose movement was predicted in the last snapshot. After `check-failed`, the client reports
   * these types to the server. Read it at once: the next snapshot of any decoder of this game overwrites it.
   */
  readonly motionTypes: Uint8Array
  readonly #layout: SnapshotLayout
  readonly #models: EntropyModels
  readonly #table: ModelTable
  readonly #decoder = new RangeDecoder()
  /** Undefined if the game has no motion, and `#events` if it has no events. */
  readonly #timeline: HeldInputTimeline | undefined
  readonly #events: EventReader | undefined
  readonly #deltaPredictor: DeltaPredictor
  /** The predicted public fields of the entities in the baseline. */
  readonly #predicted: Int32Array
  readonly #kept: Int32Array
  readonly #came: Int32Array
  readonly #trend: TrendPredictor
  /**
   * Number of ticks from the `earlier` snapshot to the baseline (see `decodeBody`). 0 if this snapshot was encoded without
   * `earlier`.
   */
  #trendSpan = 0
  /** Number of ticks from the baseline to the snapshot. */
  #steps = 0
  #outOfRange = false

  constructor(game: CompiledGame) {
    const layout = layoutOf(game)
    this.#layout = layout
    this.blocks = game.blocks?.createStore()
    const shared = scratchFor(layout)
    this.#models = new EntropyModels(layout, shared.table)
    this.#table = this.#models.table
    if (layout.levels.length > 0 || layout.types.some(({ moves }) => moves)) this.#timeline = shared.timeline
    this.#deltaPredictor = shared.expectation
    this.#predicted = this.#deltaPredictor.ints
    this.motionTypes = this.#deltaPredictor.byMotion
    if (layout.events.length > 0) this.#events = new EventReader(layout)
    const max = Math.max(0, ...layout.types.map(({ max }) => max))
    this.#trend = new TrendPredictor(max)
    this.#kept = new Int32Array(max)
    this.#came = new Int32Array(max)
  }

  /**
   * Decodes the public part of a snapshot into `out`, which must not be the baseline. Private fields get their initial
   * values. The events after `baselineTick` up to `tick` are written to `events`.
   *
   * `earlier` is the snapshot that was the baseline when `baseline` was decoded. Leave it out if it is no longer
   * stored. `prior` is the learned prior with which the server encoded the snapshot, if any.
   */
  decodeBody(
    bytes: Uint8Array,
    offset: number,
    length: number,
    baseline: Int32Array | undefined,
    baselineTick: number,
    tick: number,
    out: Int32Array,
    events: EventLog | undefined,
    earlier?: Int32Array,
    prior?: Uint8Array,
  ): DecodeStatus {
    assert(out !== baseline, FULL_TEXTS && 'a body must not be decoded into its own baseline')
    const layout = this.#layout
    const table = this.#table
    const decoder = this.#decoder
    const timeline = this.#timeline
    const eventReader = this.#events
    const windowTicks = tick - baselineTick
    this.motionTypes.fill(0)
    if (!(windowTicks >= (baseline === undefined ? 0 : 1) && windowTicks <= MAX_WINDOW_TICKS)) return 'malformed'
    decoder.start(bytes, offset, length)
    this.#steps = windowTicks
    this.#outOfRange = false
    const age = this.#models.beginBody(ageClass(layout.game, windowTicks), prior)
    this.#beginOut(baseline, tick, out)
    if (baseline !== undefined && !this.#readTrends(age, baselineTick, earlier)) return 'check-failed'
    decodePresence(decoder, table, layout, baseline, out)
    // Snapshots contain only the inputs that `motion` functions read.
    if (timeline !== undefined) {
      timeline.begin(baseline, out, baseline === undefined ? 1 : windowTicks)
      if (!decodeHeldInputs(decoder, table, age, layout, timeline, out)) return 'malformed'
      timeline.show(timeline.steps - 1, out)
    }
    if (eventReader?.decode(decoder, table, age, events, baseline, baselineTick, tick) === false) return 'malformed'
    if (baseline !== undefined && timeline !== undefined) {
      for (let index = 0; index < layout.types.length; index++) this.#readPlain(index)
      this.#deltaPredictor.advance(baseline, timeline, this.level, baselineTick)
    } else if (baseline !== undefined) copyWorld(layout.game, baseline, this.#predicted)
    for (let index = 0; index < layout.types.length; index++) {
      const plan = layout.types[index]
      if (plan !== undefined && !this.#readTable(age, plan, baseline, earlier, tick, out)) return 'malformed'
    }
    let hash = hashStep(eventReader?.hash ?? 0, tick)
    const { blocks } = layout.game
    if (blocks !== undefined && this.blocks !== undefined) {
      if (!blocks.decodePublic(decoder, table, layout.blocks, this.blocks, baseline, out)) return 'malformed'
      hash = blocks.hashPublic(hash, this.blocks, out)
    }
    const check = decoder.decodeDirect(32)
    if (!decoder.exact) return 'malformed'
    if (this.#outOfRange) return 'check-failed'
    return (check | 0) === publicHash(layout, out, hash) ? 'ok' : 'check-failed'
  }

  /**
   * Decodes the private part of a snapshot message: the owner-only fields of the entities that `seat` owns, and its
   * press counters. `out` must contain the decoded public part, and `baseline` must be the one that was used for it.
   * Returns `check-failed` if the server used another baseline.
   */
  decodeTail(
    bytes: Uint8Array,
    offset: number,
    length: number,
    seat: number,
    baseline: Int32Array | undefined,
    out: Int32Array,
  ): DecodeStatus {
    this.#decoder.start(bytes, offset, length)
    return decodePrivateFields(this.#decoder, this.#models, this.#layout, seat, baseline, out, this.blocks)
  }

  #beginOut(baseline: Int32Array | undefined, tick: number, out: Int32Array): void {
    const layout = this.#layout
    const { seatRows } = layout.game
    const seed = baseline?.[HEADER_SEED] ?? 0
    out[HEADER_SEED] = seed + decodeResidual(this.#decoder, this.#table, layout.seed)
    out[HEADER_TICK] = tick
    out[HEADER_NEXT_ID] = 1
    out[HEADER_SEED + 1] = 0
    for (let l = 0; l < layout.hiddenLevels.length; l++) {
      const level = layout.hiddenLevels[l]
      if (level !== undefined) out.fill(level.initial, level.offset, level.offset + seatRows)
    }
    for (let p = 0; p < layout.pressOffsets.length; p++) {
      const from = layout.pressOffsets[p] ?? 0
      out.fill(0, from, from + seatRows)
    }
  }

  /** Reads whether `earlier` is needed to decode this snapshot. Returns false if it is needed, but missing or too old. */
  #readTrends(age: number, baselineTick: number, earlier: Int32Array | undefined): boolean {
    this.#trendSpan = 0
    if (this.#decoder.decodeBit(this.#table, age + this.#layout.trends) === 0) return true
    const span = earlier === undefined ? 0 : baselineTick - (earlier[HEADER_TICK] ?? 0)
    this.#trendSpan = span
    return span >= 1 && span <= MAX_WINDOW_TICKS
  }

  #readModes(age: number, plan: TypePlan, baseline: Int32Array, earlier: Int32Array | undefined): boolean {
    const trend = this.#trend
    if (this.#trendSpan === 0 || earlier === undefined) return true
    trend.begin(plan, baseline, earlier, this.#steps, this.#trendSpan)
    for (let i = 0; i < plan.fields.length; i++) {
      const field = plan.fields[i]
      if (field === undefined || !TrendPredictor.has(field, this.motionTypes[plan.index] === 1)) continue
      const mode = decodeSymbol(this.#decoder, this.#table, age + field.trend, TREND_BITS)
      if (mode >= TREND_MODES) return false
      trend.applyAll(field, this.#predicted, mode)
    }
    return true
  }

  #readPlain(index: number): void {
    const plan = this.#layout.types[index]
    if (plan?.moves === true) this.motionTypes[index] = 1 - this.#decoder.decodeBit(this.#table, plan.plain)
  }

  #readTable(
    age: number,
    plan: TypePlan,
    baseline: Int32Array | undefined,
    earlier: Int32Array | undefined,
    tick: number,
    out: Int32Array,
  ): boolean {
    const decoder = this.#decoder
    const kept = this.#kept
    const came = this.#came
    const keptCount = this.#readRemoved(age, plan, baseline)
    const cameCount = decodeResidual(decoder, this.#table, age + plan.entered)
    if (cameCount < 0 || keptCount + cameCount > plan.max || !this.#readIds(plan, cameCount, tick)) return false
    const count = keptCount + cameCount
    // An older snapshot may have left more rows. The count is set at once, so that it is also right if decoding fails.
    clearRows(plan.type, out, count, Math.min(out[HEADER_COUNTS + plan.index] ?? 0, plan.max))
    out[HEADER_COUNTS + plan.index] = count
    if (baseline !== undefined && !this.#readModes(age, plan, baseline, earlier)) return false
    let k = 0
    let c = 0
    let previousOwner = 0
    let previousDiffers = 0
    for (let h = 0; h < plan.hidden.length; h++) {
      const offset = plan.hidden[h]?.offset ?? 0
      out.fill(plan.hidden[h]?.initial ?? 0, offset, offset + count)
    }
    for (let row = 0; row < count;) {
      const from = kept[k] ?? 0
      const oldId = k < keptCount && baseline !== undefined ? (baseline[plan.ids + from] ?? 0) : Infinity
      const newId = c < cameCount ? (came[c] ?? 0) : Infinity
      if (oldId === newId || decoder.overrun > READ_AHEAD) return false
      if (oldId < newId && baseline !== undefined) {
        let run = 1
        while (k + run < keptCount && kept[k + run] === from + run && (baseline[plan.ids + from + run] ?? 0) < newId)
          run++
        previousDiffers = this.#readRun(age, plan, baseline, from, out, row, run, previousDiffers)
        if (previousDiffers < 0) return false
        k += run
        row += run
      } else {
        c++
        out[plan.ids + row] = newId
        if (!this.#readFresh(plan, out, row, previousOwner)) return false
        previousOwner = out[plan.owners + row++] ?? 0
      }
    }
    return true
  }

  /** Decodes which entities of the baseline still exist. Writes their rows to `#kept`, and returns their number. */
  #readRemoved(age: number, plan: TypePlan, baseline: Int32Array | undefined): number {
    const decoder = this.#decoder
    const kept = this.#kept
    const table = this.#table
    const known = baseline?.[HEADER_COUNTS + plan.index] ?? 0
    const any = known > 0 ? decoder.decodeBit(table, age + plan.anyRemoved) : 0
    let count = 0
    let removed = 0
    for (let row = 0; row < known; row++) {
      if (any === 1) removed = decoder.decodeBit(table, age + plan.removed + removed)
      if (removed === 0) kept[count++] = row
    }
    return count
  }

  /** Decodes the ids of new entities into `#came`, in ascending order. Returns false if the data is invalid. */
  #readIds(plan: TypePlan, count: number, tick: number): boolean {
    let before = 0
    let last = 0
    for (let n = 0; n < count; n++) {
      const id = decodeKey(this.#decoder, this.#table, this.#layout, plan.key, before, tick)
      if (id <= last || this.#decoder.overrun > READ_AHEAD) return false
      last = id
      if (id < FIRST_KEYED_ID) before = id
      this.#came[n] = id
    }
    return true
  }

  #readFresh(plan: TypePlan, out: Int32Array, row: number, previousOwner: number): boolean {
    const decoder = this.#decoder
    const table = this.#table
    const unowned = decoder.decodeBit(table, plan.unowned)
    let owner = 0
    if (unowned === 0) {
      const expected = seatOfKey(out[plan.ids + row] ?? 0)
      owner = (expected === 0 ? previousOwner + 1 : expected) + decodeResidual(decoder, table, plan.owner)
      if (owner < 1 || owner > this.#layout.game.maxPlayers) return false
    }
    out[plan.owners + row] = owner
    out[plan.flags + row] = unpackFlags(decodeSymbol(decoder, table, plan.freshFlags, 3))
    for (let i = 0; i < plan.fields.length; i++) {
      const field = plan.fields[i]
      if (field === undefined) continue
      const value = decodeValue(decoder, table, field, field.fresh, field.initial)
      if (!inRange(field, value)) return false
      out[field.offset + row] = value
    }
    return true
  }

  /**
   * Decodes `count` entities that follow each other in the baseline, too. Returns 1 if the last one differs from its
   * prediction, 0 if not, and -1 if the data is invalid. They are copied first, so one that is as predicted costs one bit.
   */
  #readRun(
    age: number,
    plan: TypePlan,
    baseline: Int32Array,
    from: number,
    out: Int32Array,
    row: number,
    count: number,
    previousDiffers: number,
  ): number {
    const decoder = this.#decoder
    const table = this.#table
    const { fields } = plan
    copyInts(baseline, plan.ids + from, out, plan.ids + row, count)
    copyInts(baseline, plan.owners + from, out, plan.owners + row, count)
    copyInts(baseline, plan.flags + from, out, plan.flags + row, count)
    const byMotion = this.motionTypes[plan.index] === 1
    for (let i = 0; !byMotion && i < fields.length; i++) {
      const { offset } = fields[i] as FieldPlan
      copyInts(this.#predicted, offset + from, out, offset + row, count)
    }
    const stirredSeats = this.#timeline?.stirred
    let differs = previousDiffers
    for (let n = 0; n < count; n++) {
      const stirred = (stirredSeats?.[baseline[plan.owners + from + n] ?? 0] ?? 0) * 2
      differs = decoder.decodeBit(table, age + plan.differs + stirred + differs)
      if (differs === 1 && !this.#readRow(age, plan, baseline, from + n, out, row + n, stirred)) return -1
      for (let i = 0; byMotion && differs === 0 && i < fields.length; i++) {
        const field = fields[i] as FieldPlan
        out[field.offset + row + n] = this.#expected(plan, field, baseline, from + n, out, row + n)
      }
    }
    return differs
  }

  /** Decodes an entity that differs from its prediction. Returns false if the data is invalid. */
  #readRow(
    age: number,
    plan: TypePlan,
    baseline: Int32Array,
    from: number,
    out: Int32Array,
    row: number,
    stirred: number,
  ): boolean {
    const decoder = this.#decoder
    const table = this.#table
    const { fields } = plan
    if (decoder.decodeBit(table, age + plan.meta) === 1 && !this.#readMeta(age, plan, out, row)) return false
    let previous = 0
    for (let i = 0; i < fields.length; i++) {
      const field = fields[i]
      if (field === undefined) continue
      previous = decoder.decodeBit(table, age + field.zero + stirred + previous)
      let value = this.#expected(plan, field, baseline, from, out, row)
      if (previous === 1) {
        value = applyResidual(field, value, decodeDifference(decoder, table, field, age + field.moved))
        if (!inRange(field, value)) {
          // The data need not be damaged: if the `motion` function gives another result here than on the server, the
          // sent difference leads to a wrong value.
          if (this.motionTypes[plan.index] === 0) return false
          this.#outOfRange = true
          value = field.initial
        }
      }
      out[field.offset + row] = value
    }
    return true
  }

  #readMeta(age: number, plan: TypePlan, out: Int32Array, row: number): boolean {
    const decoder = this.#decoder
    const table = this.#table
    if (decoder.decodeBit(table, age + plan.ownerChanged) === 1) {
      const owner = (out[plan.owners + row] ?? 0) + decodeNonZero(decoder, table, age + plan.ownerMoved)
      if (owner < 0 || owner > this.#layout.game.maxPlayers) return false
      out[plan.owners + row] = owner
    }
    const change = decodeSymbol(decoder, table, age + plan.flagsMoved, 3)
    out[plan.flags + row] = (out[plan.flags + row] ?? 0) ^ unpackFlags(change)
    return true
  }

  /** Decode a position's velocity first: the predicted position depends on it. */
  #expected(
    plan: TypePlan,
    field: FieldPlan,
    baseline: Int32Array,
    from: number,
    out: Int32Array,
    row: number,
  ): number {
    // Check for -1 first: reading an array at -1 is slow.
    const velocity = field.velocity >= 0 ? plan.fields[field.velocity] : undefined
    if (velocity !== undefined && this.motionTypes[plan.index] === 1) {
      const before = baseline[velocity.offset + from] ?? 0
      const speed = out[velocity.offset + row] ?? 0
      if (speed !== before) {
        const start = baseline[field.offset + from] ?? 0
        const dt = 1 / this.#layout.game.tickRate
        return acceleratedPosition(field, velocity, start, before, speed, this.#steps, dt)
      }
    }
    return this.#predicted[field.offset + from] ?? 0
  }
}

function unpackFlags(packed: number): number {
  return (packed & FLAG_ASLEEP) | ((packed & 6) << 1)
}
