/** Finds and copies entities in `World.ints` or in a snapshot. */
import { COLUMN_FLAGS, COLUMN_ID, type CompiledEntity, TELEPORT_MASK } from '../game/compiled-game.ts'

/** Returns the row of entity `id`, or -1. The first `count` rows must be sorted by id. */
export function findRow(type: CompiledEntity, ints: Int32Array, count: number, id: number): number {
  const ids = type.base + COLUMN_ID * type.rows
  let low = 0
  let high = count - 1
  while (low <= high) {
    const middle = (low + high) >> 1
    const found = ints[ids + middle] ?? 0
    if (found === id) return middle
    if (found < id) low = middle + 1
    else high = middle - 1
  }
  return -1
}

/** A counter that changes whenever the entity is teleported. */
export function teleportsOf(type: CompiledEntity, ints: Int32Array, row: number): number {
  return (ints[type.base + COLUMN_FLAGS * type.rows + row] ?? 0) & TELEPORT_MASK
}

export function copyRow(type: CompiledEntity, from: Int32Array, row: number, out: Int32Array, to: number): void {
  const { base, columns, rows } = type
  for (let at = base, end = base + columns * rows; at < end; at += rows) out[at + to] = from[at + row] as number
}

/** Like `copyRow`, for `count` rows. It goes column by column, which is several times quicker. */
export function copyRows(
  type: CompiledEntity,
  from: Int32Array,
  row: number,
  out: Int32Array,
  to: number,
  count: number,
): void {
  const { base, columns, rows } = type
  for (let at = base, end = base + columns * rows; at < end; at += rows) copyInts(from, at + row, out, at + to, count)
}

/** Within one array, the spans may overlap. */
export function copyInts(from: Int32Array, start: number, out: Int32Array, to: number, count: number): void {
  if (from !== out) for (let n = 0; n < count; n++) out[to + n] = from[start + n] as number
  else if (start !== to) out.copyWithin(to, start, start + count)
}

/** How many integers are equal from `a[atA]` and `b[atB]` on, up to `limit`. */
export function equalRun(a: Int32Array, atA: number, b: Int32Array, atB: number, limit: number): number {
  let n = 0
  while (n < limit && a[atA + n] === b[atB + n]) n++
  return n
}

/** Copies the first `count` rows that `list` names to the top of the table in `out`. */
export function gatherRows(
  type: CompiledEntity,
  from: Int32Array,
  list: Int32Array,
  count: number,
  out: Int32Array,
): void {
  const { base, columns, rows } = type
  for (let at = base, end = base + columns * rows; at < end; at += rows)
    for (let to = 0; to < count; to++) out[at + to] = from[at + (list[to] as number)] as number
}

/** Sets the rows from `from` up to `to` to 0. Unused rows must be 0, so that equal worlds have equal memory. */
export function clearRows(type: CompiledEntity, ints: Int32Array, from: number, to: number): void {
  for (let column = 0; from < to && column < type.columns; column++) {
    const at = type.base + column * type.rows
    for (let row = from; row < to; row++) ints[at + row] = 0
  }
}
