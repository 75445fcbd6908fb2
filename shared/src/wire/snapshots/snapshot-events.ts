/** Encodes and decodes the events between the baseline and the new snapshot, in the order in which they happened. */

import type { BitSink, ModelTable } from '../../bytes/bit-model.ts'
import { hashStep } from '../../bytes/hash.ts'
import type { RangeDecoder } from '../../bytes/range-coder.ts'
import { decodeResidual, decodeSymbol, encodeResidual, encodeSymbol } from '../../bytes/residual-coder.ts'
import { type CompiledEntity, HEADER_COUNTS } from '../../game/compiled-game.ts'
import { findRow } from '../../world/entity-rows.ts'
import { EVENT_FIELDS, EVENT_INDEX, EVENT_KEY, type EventLog, MAX_EVENTS_PER_TICK } from '../../world/event-log.ts'
import { decodeValue, encodeValue, inRange } from './field-residuals.ts'
import type { SnapshotLayout } from './snapshot-layout.ts'
import { decodeKey, encodeKey } from './spawn-key-codec.ts'

/** An emitter with an id up to this is named by that id. */
const SHORT_ID = 16

/** Where the encoder finds events: a log of all of them, or only those that a client may know of. */
export interface EventSource {
  readonly ints: Int32Array
  count(tick: number): number
  /** Where event `n` of a tick starts in `ints`. */
  at(tick: number, n: number): number
}

/** Encodes the events after tick `from`, up to `to`. Returns a hash of them. */
export function encodeEvents(
  sink: BitSink,
  models: ModelTable,
  age: number,
  layout: SnapshotLayout,
  log: EventSource | undefined,
  baseline: Int32Array | undefined,
  from: number,
  to: number,
): number {
  let hash = 0
  if (layout.events.length === 0 || from === to) return hash
  let last = from + 1
  let some = 0
  for (let tick = from + 1; tick <= to && log !== undefined; tick++) {
    const count = log.count(tick)
    for (let n = 0; n < count; n++) {
      sink.encodeBit(models, age + layout.moreEvents + some, 1)
      encodeResidual(sink, models, layout.eventTick, tick - last)
      last = tick
      some = 1
      hash = encodeEvent(sink, models, layout, log, baseline, n, tick, hashStep(hash, tick))
    }
  }
  sink.encodeBit(models, age + layout.moreEvents + some, 0)
  return hash
}

function encodeEvent(
  sink: BitSink,
  models: ModelTable,
  layout: SnapshotLayout,
  log: EventSource,
  baseline: Int32Array | undefined,
  n: number,
  tick: number,
  start: number,
): number {
  const { ints } = log
  const at = log.at(tick, n)
  const index = ints[at + EVENT_INDEX] ?? 0
  const key = ints[at + EVENT_KEY] ?? 0
  let hash = hashStep(hashStep(start, index), key)
  encodeSymbol(sink, models, layout.eventIndex, layout.eventBits, index)
  sink.encodeBit(models, layout.eventUnkeyed, key === 0 ? 1 : 0)
  if (key !== 0) encodeKey(sink, models, layout, layout.eventKey, key, 0, tick)
  const fields = layout.events[index]?.fields ?? []
  for (let i = 0; i < fields.length; i++) {
    const field = fields[i]
    if (field === undefined) continue
    const value = ints[at + EVENT_FIELDS + field.offset] ?? 0
    encodeValue(sink, models, field, field.fresh, value, field.initial)
    hash = hashStep(hash, value)
  }
  const offset = layout.events[index]?.emitter ?? -1
  if (offset < 0) return hash
  const emitter = ints[at + offset] ?? 0
  encodeKey(sink, models, layout, layout.eventKey, shortNameOf(layout, baseline, emitter), -1, tick)
  return hashStep(hash, emitter)
}

/** Returns the emitter's id, or if that is longer, a negative number that names its type and its row in the baseline. */
function shortNameOf({ game }: SnapshotLayout, baseline: Int32Array | undefined, id: number): number {
  const types = game.entities
  for (let index = 0; index < types.length && baseline !== undefined && id > SHORT_ID; index++) {
    const row = findRow(types[index] as CompiledEntity, baseline, baseline[HEADER_COUNTS + index] ?? 0, id)
    if (row >= 0) return row * types.length + index < id ? ~(row * types.length + index) : id
  }
  return id
}

/** The reverse of `shortNameOf`. Returns 0 if the baseline has no such row. */
function idOfName({ types }: SnapshotLayout, baseline: Int32Array | undefined, name: number): number {
  if (name >= 0) return name
  const plan = types[~name % types.length]
  const row = Math.floor(~name / types.length)
  return plan && baseline && row < (baseline[HEADER_COUNTS + plan.index] ?? 0) ? (baseline[plan.ids + row] ?? 0) : 0
}

export class EventReader {
  hash = 0
  readonly #layout: SnapshotLayout

  constructor(layout: SnapshotLayout) {
    this.#layout = layout
  }

  /**
   * Decodes the events after tick `from`, up to `to`, and replaces those in the log. Returns false if the data is
   * invalid.
   */
  decode(
    decoder: RangeDecoder,
    models: ModelTable,
    age: number,
    log: EventLog | undefined,
    baseline: Int32Array | undefined,
    from: number,
    to: number,
  ): boolean {
    const layout = this.#layout
    this.hash = 0
    if (log !== undefined) for (let tick = from + 1; tick <= to; tick++) log.begin(tick)
    if (from === to) return true
    let tick = from + 1
    let count = 0
    let some = 0
    while (decoder.decodeBit(models, age + layout.moreEvents + some) === 1) {
      const gap = decodeResidual(decoder, models, layout.eventTick)
      count = gap === 0 ? count + 1 : 1
      tick += gap
      some = 1
      if (gap < 0 || tick > to || count > MAX_EVENTS_PER_TICK || decoder.overrun > 4) return false
      if (!this.#decodeEvent(decoder, models, log, baseline, tick)) return false
    }
    return true
  }

  #decodeEvent(
    decoder: RangeDecoder,
    models: ModelTable,
    log: EventLog | undefined,
    baseline: Int32Array | undefined,
    tick: number,
  ): boolean {
    const layout = this.#layout
    const index = decodeSymbol(decoder, models, layout.eventIndex, layout.eventBits)
    const plan = layout.events[index]
    if (plan === undefined) return false
    let key = 0
    if (decoder.decodeBit(models, layout.eventUnkeyed) === 0) {
      key = decodeKey(decoder, models, layout, layout.eventKey, 0, tick)
      if (key === 0) return false
    }
    const at = log === undefined ? -1 : log.add(tick, index, key)
    let hash = hashStep(hashStep(hashStep(this.hash, tick), index), key)
    for (let i = 0; i < plan.fields.length; i++) {
      const field = plan.fields[i]
      if (field === undefined) continue
      const value = decodeValue(decoder, models, field, field.fresh, field.initial)
      if (!inRange(field, value)) return false
      hash = hashStep(hash, value)
      if (log !== undefined && at >= 0) log.ints[at + EVENT_FIELDS + field.offset] = value
    }
    if (plan.emitter >= 0) {
      // An invalid id is decoded as 0, and then fails the check of the hash.
      const emitter = idOfName(layout, baseline, decodeKey(decoder, models, layout, layout.eventKey, -1, tick))
      hash = hashStep(hash, emitter)
      if (log !== undefined && at >= 0) log.ints[at + plan.emitter] = emitter
    }
    this.hash = hash
    return true
  }
}
