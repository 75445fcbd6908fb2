/** Encodes and decodes which seats are taken, and which inputs their players changed in which tick. */

import type { BitSink, ModelTable } from '../../bytes/bit-model.ts'
import type { RangeDecoder } from '../../bytes/range-coder.ts'
import { decodeNonZero, decodeSymbol, encodeSymbol } from '../../bytes/residual-coder.ts'
import { SEAT_PRESENT } from '../../game/compiled-game.ts'
import type { BodyPart } from './encoder-input.ts'
import { applyResidual, decodeDifference, encodeDifference, inRange, residualOf } from './field-residuals.ts'
import type { HeldInputTimeline } from './held-input-timeline.ts'
import { bitsFor, type HeldInputPlan, type SnapshotLayout } from './snapshot-layout.ts'

export function encodePresence(
  sink: BitSink,
  models: ModelTable,
  layout: SnapshotLayout,
  baseline: Int32Array | undefined,
  current: Int32Array,
): void {
  const { seatBase, seatRows } = layout.game
  const column = seatBase + SEAT_PRESENT * seatRows
  let any = 0
  for (let at = column + 1; at < column + seatRows; at++) {
    const before = baseline === undefined ? 0 : baseline[at]
    const now = current[at]
    if (now !== before && (now === 0 || before === 0)) any = 1
  }
  sink.encodeBit(models, layout.anyPresence, any)
  if (any === 0) return
  for (let seat = 1; seat < seatRows; seat++) {
    const before = baseline !== undefined && baseline[column + seat] !== 0 ? 1 : 0
    sink.encodeBit(models, layout.presence + before, current[column + seat] === 0 ? 0 : 1)
  }
}

/** The reverse of `encodePresence`: decodes which seats are taken, and writes it to `out`. */
export function decodePresence(
  decoder: RangeDecoder,
  models: ModelTable,
  layout: SnapshotLayout,
  baseline: Int32Array | undefined,
  out: Int32Array,
): void {
  const { seatBase, seatRows } = layout.game
  const column = seatBase + SEAT_PRESENT * seatRows
  const any = decoder.decodeBit(models, layout.anyPresence)
  out[column] = 0
  for (let seat = 1; seat < seatRows; seat++) {
    const before = baseline !== undefined && baseline[column + seat] !== 0 ? 1 : 0
    out[column + seat] = any === 0 ? before : decoder.decodeBit(models, layout.presence + before)
  }
}

/**
 * Encodes in which ticks players changed their inputs, and marks these players in `timeline.stirred`. Players that are
 * not on the stage of `part` count as unchanged.
 */
export function encodeHeldInputs(
  sink: BitSink,
  models: ModelTable,
  age: number,
  layout: SnapshotLayout,
  timeline: HeldInputTimeline,
  current: Int32Array,
  part?: BodyPart,
): void {
  const { seatBase, seatRows } = layout.game
  if (layout.levels.length === 0) return
  const present = seatBase + SEAT_PRESENT * seatRows
  // Each player has a bit that says whether its inputs changed. The zeros before each 1 are encoded in one go.
  const takenBelow = part?.takenBelow
  const listed = takenBelow === undefined ? undefined : part
  const count = listed?.seatCount ?? seatRows - 1
  let taken = 0
  let encoded = 0
  for (let n = 0; n < count; n++) {
    const seat = listed?.seats[n] ?? n + 1
    if (current[present + seat] === 0) continue
    taken = (takenBelow?.[seat] ?? taken) + 1
    let step = part?.stage[seat] === 0 ? -1 : nextChange(layout, timeline, seat, -1)
    if (step < 0) continue
    sink.encodeZeros(models, age + layout.seatChanged, taken - 1 - encoded)
    encoded = taken
    sink.encodeBit(models, age + layout.seatChanged, 1)
    timeline.stirred[seat] = 1
    let first = 0
    while (step >= 0) {
      const bits = bitsFor(timeline.steps - first)
      if (bits > 0) encodeSymbol(sink, models, age + (layout.changeTick[bits - 1] ?? 0), bits, step - first)
      encodeChange(sink, models, age, layout, timeline, seat, step)
      first = step + 1
      step = nextChange(layout, timeline, seat, step)
      if (first < timeline.steps) sink.encodeBit(models, age + layout.moreChanges, step < 0 ? 0 : 1)
    }
  }
  sink.encodeZeros(models, age + layout.seatChanged, (takenBelow?.[seatRows] ?? taken) - encoded)
}

/** Returns the first step after `step` in which this seat changes a held input, or -1. */
function nextChange({ levels }: SnapshotLayout, timeline: HeldInputTimeline, seat: number, step: number): number {
  for (let next = step + 1; next < timeline.steps; next++) {
    for (let l = 0; l < levels.length; l++) {
      if (timeline.value(next, l, seat) !== timeline.value(next - 1, l, seat)) return next
    }
  }
  return -1
}

/** The reverse of `encodeHeldInputs`: writes the inputs to `timeline`. Returns false if the data is invalid. */
export function decodeHeldInputs(
  decoder: RangeDecoder,
  models: ModelTable,
  age: number,
  layout: SnapshotLayout,
  timeline: HeldInputTimeline,
  out: Int32Array,
): boolean {
  const { seatBase, seatRows } = layout.game
  for (let seat = 0; seat < seatRows; seat++) {
    const present = seat > 0 && out[seatBase + SEAT_PRESENT * seatRows + seat] !== 0
    let first = 0
    let more = present && layout.levels.length > 0 ? decoder.decodeBit(models, age + layout.seatChanged) : 0
    timeline.stirred[seat] = more
    while (more === 1) {
      const bits = bitsFor(timeline.steps - first)
      const skip = bits > 0 ? decodeSymbol(decoder, models, age + (layout.changeTick[bits - 1] ?? 0), bits) : 0
      const step = first + skip
      if (step >= timeline.steps) return false
      for (; first < step; first++) timeline.repeat(first, seat)
      if (!decodeChange(decoder, models, age, layout, timeline, seat, step)) return false
      first = step + 1
      more = first < timeline.steps ? decoder.decodeBit(models, age + layout.moreChanges) : 0
    }
    for (; first < timeline.steps; first++) timeline.repeat(first, seat)
  }
  return true
}

function encodeChange(
  sink: BitSink,
  models: ModelTable,
  age: number,
  layout: SnapshotLayout,
  timeline: HeldInputTimeline,
  seat: number,
  step: number,
): void {
  const { levels } = layout
  let earlier = 0
  for (let l = 0; l < levels.length; l++) {
    const heldInput = levels[l]
    if (heldInput === undefined) return
    const before = timeline.value(step - 1, l, seat)
    const now = timeline.value(step, l, seat)
    const context = age + heldInput.changed + earlier * 2 + (before === heldInput.initial ? 0 : 1)
    // One bit for each input says whether it changed. At least one did, so if no earlier input changed, the last input
    // needs no bit.
    if (earlier === 1 || l < levels.length - 1) sink.encodeBit(models, context, before === now ? 0 : 1)
    if (before === now) continue
    earlier = 1
    encodeHeldInput(sink, models, heldInput, before, now)
  }
}

function decodeChange(
  decoder: RangeDecoder,
  models: ModelTable,
  age: number,
  layout: SnapshotLayout,
  timeline: HeldInputTimeline,
  seat: number,
  step: number,
): boolean {
  const { levels } = layout
  let earlier = 0
  for (let l = 0; l < levels.length; l++) {
    const heldInput = levels[l]
    if (heldInput === undefined) return false
    const before = timeline.value(step - 1, l, seat)
    const context = age + heldInput.changed + earlier * 2 + (before === heldInput.initial ? 0 : 1)
    const changes = earlier === 1 || l < levels.length - 1 ? decoder.decodeBit(models, context) : 1
    const now = changes === 1 ? decodeHeldInput(decoder, models, heldInput, before) : before
    if (!inRange(heldInput, now)) return false
    earlier |= changes
    timeline.set(step, l, seat, now)
  }
  return true
}

/** Returns 0 for the neutral value, 1 above it, and 2 below. */
function sideOf(heldInput: HeldInputPlan, value: number): number {
  if (value === heldInput.initial) return 0
  return value > heldInput.initial ? 1 : 2
}

/**
 * Encodes the new value of a held input. A direction that returns to neutral, or goes fully to one side, takes only a
 * few bits.
 */
function encodeHeldInput(
  sink: BitSink,
  models: ModelTable,
  heldInput: HeldInputPlan,
  before: number,
  now: number,
): void {
  if (heldInput.axis) {
    const from = sideOf(heldInput, before)
    const to = sideOf(heldInput, now)
    if (from !== 0) sink.encodeBit(models, heldInput.toNeutral + from - 1, to === 0 ? 1 : 0)
    if (to === 0) return
    sink.encodeBit(models, heldInput.side + from, to - 1)
    const end = to === 1 ? heldInput.rawMax : heldInput.rawMin
    if (before !== end) sink.encodeBit(models, heldInput.inner + from, now === end ? 0 : 1)
    if (now === end) return
  }
  encodeDifference(sink, models, heldInput, heldInput.moved, residualOf(heldInput, now, before))
}

function decodeHeldInput(decoder: RangeDecoder, models: ModelTable, heldInput: HeldInputPlan, before: number): number {
  if (!heldInput.axis)
    return applyResidual(heldInput, before, decodeDifference(decoder, models, heldInput, heldInput.moved))
  const from = sideOf(heldInput, before)
  if (from !== 0 && decoder.decodeBit(models, heldInput.toNeutral + from - 1) === 1) return heldInput.initial
  const end = decoder.decodeBit(models, heldInput.side + from) === 0 ? heldInput.rawMax : heldInput.rawMin
  if (before !== end && decoder.decodeBit(models, heldInput.inner + from) === 0) return end
  return applyResidual(heldInput, before, decodeNonZero(decoder, models, heldInput.moved))
}
