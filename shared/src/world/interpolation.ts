/**
 * Computes the world between two snapshots. Clients draw with this function and the server judges shots with it, so
 * both see exactly the same integers.
 */

import type { AnyField } from '../fields/field.ts'
import { fitsFloat, floatBits, floatOfBits, wrapRawAngle } from '../fields/quantize.ts'
import {
  COLUMN_ID,
  type CompiledEntity,
  type CompiledField,
  type CompiledGame,
  HEADER_COUNTS,
  HEADER_TICK,
} from '../game/compiled-game.ts'
import { isCopiedWhole, tablesBase } from './copy-and-compare.ts'
import { clearRows, copyRow, copyRows, equalRun, teleportsOf } from './entity-rows.ts'
import { type Lifetimes, lifetimeWindow, movedRaw } from './lifetimes.ts'
import type { World } from './world.ts'

/** The time between two snapshots is divided into this many steps. */
export const FRACTION_ONE = 256
/** Used in place of the next entity's id at the end of a table. It is higher than any real id. */
const NO_MORE = 0x7fffffff
const FLOAT_UNIT = 1 / 65536

function mixFloat(a: number, b: number, fraction: number): number {
  const from = floatOfBits(a)
  return floatBits(from + ((floatOfBits(b) - from) * fraction) / FRACTION_ONE)
}

function wrapIfAngle(field: AnyField, raw: number): number {
  return field.kind === 'angle' ? wrapRawAngle(field, raw) : raw
}

/** The unit of gaps and offsets: the field's step. A float has none, so it gets one that is too small to see. */
export function gapUnitOf(field: AnyField): number {
  return field.kind === 'float32' ? FLOAT_UNIT : field.step
}

/** The offset that takes the raw value `to` to `from`. Angles take the shorter way round. */
export function gapBetween(field: AnyField, from: number, to: number): number {
  return field.kind === 'float32' ? (floatOfBits(from) - floatOfBits(to)) / FLOAT_UNIT : wrapIfAngle(field, from - to)
}

/** Adds an offset to a raw value, and keeps it within the field's range. */
export function shiftRaw(field: AnyField, raw: number, offset: number): number {
  if (field.kind === 'float32') {
    const value = floatOfBits(raw) + offset * FLOAT_UNIT
    return fitsFloat(value) ? floatBits(value) : raw
  }
  return Math.min(field.rawMax, Math.max(field.rawMin, wrapIfAngle(field, Math.round(raw + offset))))
}

/** Returns the raw value `fraction`/256 of the way from `a` to `b`. Angles take the shorter way round. */
export function lerpRaw(field: AnyField, a: number, b: number, fraction: number): number {
  // Return early: the calculation below would turn a float of -0 into 0.
  if (a === b || fraction === 0) return a
  if (field.kind === 'float32') return mixFloat(a, b, fraction)
  return wrapIfAngle(field, a + Math.floor((wrapIfAngle(field, b - a) * fraction) / FRACTION_ONE + 0.5))
}

/** Writes an entity, `fraction`/256 of the way from its row in `a` to that in `b`, to row `to` of `out`. */
export function lerpRow(
  type: CompiledEntity,
  a: Int32Array,
  rowA: number,
  b: Int32Array,
  rowB: number,
  fraction: number,
  out: Int32Array,
  to: number,
): void {
  copyRow(type, a, rowA, out, to)
  type.timers?.interpolate(a, rowA, b, rowB, fraction, out, to)
  if (teleportsOf(type, a, rowA) !== teleportsOf(type, b, rowB)) return
  for (let i = 0; i < type.fields.length; i++) {
    const compiled = type.fields[i]
    if (compiled === undefined || !compiled.field.smooth) continue
    const { offset } = compiled
    out[offset + to] = lerpRaw(compiled.field, a[offset + rowA] ?? 0, b[offset + rowB] ?? 0, fraction)
  }
}

/** Turns `count` copies of `a`'s rows into what `lerpRow` gives. A value that stands still costs one comparison. */
function lerpCopiedRows(
  type: CompiledEntity,
  a: Int32Array,
  rowA: number,
  b: Int32Array,
  rowB: number,
  fraction: number,
  out: Int32Array,
  to: number,
  count: number,
): void {
  const { fields, timers } = type
  for (let n = 0; timers && n < count; n++) timers.interpolate(a, rowA + n, b, rowB + n, fraction, out, to + n)
  for (let i = 0; fraction !== 0 && a !== b && i < fields.length; i++) {
    const { field, offset } = fields[i] as CompiledField
    if (!field.smooth) continue
    for (let n = 0; n < count; n++) {
      const from = a[offset + rowA + n] as number
      const end = b[offset + rowB + n] as number
      if (from !== end && teleportsOf(type, a, rowA + n) === teleportsOf(type, b, rowB + n))
        out[offset + to + n] = lerpRaw(field, from, end, fraction)
    }
  }
}

/**
 * Like `lerpRow`, for an entity that is in `row` of only `b` (`isSpawn`) or of only `a`. It moves between that row and
 * its spawn or despawn, and stands still if those are unknown. Returns false if it does not exist at this moment.
 */
export function lerpPartialRow(
  type: CompiledEntity,
  a: Int32Array,
  b: Int32Array,
  isSpawn: boolean,
  row: number,
  fraction: number,
  out: Int32Array,
  to: number,
  lifetimes: Lifetimes | undefined,
): boolean {
  const from = isSpawn ? b : a
  const tick = b[HEADER_TICK] as number
  const span = lifetimes?.isPerTick ? 1 : tick - (a[HEADER_TICK] as number)
  const event = lifetimes?.find(type, from[type.base + COLUMN_ID * type.rows + row] as number, isSpawn, tick)
  if (!lifetimes || !event || span > lifetimeWindow(lifetimes.game)) {
    copyPartialRow(type, a, b, isSpawn, row, fraction, out, to)
    return true
  }
  const age = Math.min(event.age, span)
  // Stamps round their fraction down. Rounding this one down, too, keeps an entity in step with the events of its tick.
  const hasHappened = fraction >= Math.floor(((span - age) * FRACTION_ONE) / span)
  if (hasHappened !== isSpawn) return false
  copyPartialRow(type, a, b, isSpawn, row, fraction, out, to)
  const ticks = isSpawn ? -age : span - age
  const share = Math.min(FRACTION_ONE, Math.round(((isSpawn ? fraction - FRACTION_ONE : fraction) * span) / ticks))
  for (let i = 0; i < type.fields.length; i++) {
    const { field, offset } = type.fields[i] as CompiledField
    if (!field.smooth) continue
    const end = (age < span ? event.values[i] : undefined) ?? movedRaw(lifetimes.game, type, from, row, i, ticks)
    out[offset + to] = lerpRaw(field, from[offset + row] as number, end, share)
  }
  return true
}

function copyPartialRow(
  type: CompiledEntity,
  a: Int32Array,
  b: Int32Array,
  isSpawn: boolean,
  row: number,
  fraction: number,
  out: Int32Array,
  to: number,
): void {
  const from = isSpawn ? b : a
  copyRow(type, from, row, out, to)
  type.timers?.interpolate(from, row, b, -1, isSpawn ? 0 : fraction, out, to)
}

/** Does for one type what `interpolate` does, and returns the number of rows. With `hasA`, `out` starts as a copy of `a`. */
export function mergeTable(
  type: CompiledEntity,
  a: Int32Array,
  b: Int32Array,
  fraction: number,
  out: Int32Array,
  lifetimes?: Lifetimes,
  showsSpawns = true,
  hasA = false,
): number {
  const ids = type.base + COLUMN_ID * type.rows
  const countA = a[HEADER_COUNTS + type.index] ?? 0
  const countB = b[HEADER_COUNTS + type.index] ?? 0
  let rowA = 0
  let rowB = 0
  let to = 0
  while ((rowA < countA || rowB < countB) && to <= type.max) {
    const idA = rowA < countA ? (a[ids + rowA] ?? 0) : NO_MORE
    const idB = rowB < countB ? (b[ids + rowB] ?? 0) : NO_MORE
    if (idA === idB) {
      const limit = Math.min(countA - rowA, countB - rowB, type.rows - to)
      const run = a === b ? limit : 1 + equalRun(a, ids + rowA + 1, b, ids + rowB + 1, limit - 1)
      // The rows from `to` on have not been written yet.
      copyRows(type, hasA && to <= rowA ? out : a, rowA, out, to, run)
      lerpCopiedRows(type, a, rowA, b, rowB, fraction, out, to, run)
      rowA += run
      rowB += run
      to += run
    } else {
      const isSpawn = idB < idA
      const row = isSpawn ? rowB++ : rowA++
      if ((showsSpawns || !isSpawn) && lerpPartialRow(type, a, b, isSpawn, row, fraction, out, to, lifetimes)) to++
    }
  }
  if (to <= type.max) return to
  // The table has overflowed into its spare row, as after a long gap. New entities then wait for `b`.
  const count = lifetimes ? mergeTable(type, a, b, fraction, out, lifetimes, false) : type.max
  clearRows(type, out, count, to)
  return count
}

/**
 * Fills `out` with the world `fraction`/256 (0 to 255) of the way from snapshot `a` to the later snapshot `b`. An
 * entity that is in only one of them follows `out.lifetimes`. An entity that teleported stays at its old
 * place until `b` is reached. Everything but entities is taken from `a`.
 */
export function interpolate(game: CompiledGame, a: Int32Array, b: Int32Array, fraction: number, out: World): void {
  const { ints } = out
  const isWhole = isCopiedWhole(game, a)
  if (isWhole) ints.set(a)
  for (let at = 0; at < HEADER_COUNTS; at++) ints[at] = a[at] ?? 0
  const tables = tablesBase(game)
  for (let at = game.seatBase; at < tables; at++) ints[at] = a[at] ?? 0
  for (let index = 0; index < game.entities.length; index++) {
    const type = game.entities[index]
    if (type === undefined) continue
    const before = ints[HEADER_COUNTS + index] ?? 0
    const rows = mergeTable(type, a, b, fraction, ints, out.lifetimes, true, isWhole)
    ints[HEADER_COUNTS + index] = rows
    clearRows(type, ints, rows, before)
  }
  out.adopt()
}
