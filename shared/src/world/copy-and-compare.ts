/**
 * Copies and compares worlds by the rows that hold entities, so that the cost does not depend on `max`. Unused rows are
 * zero in every world and snapshot. They are neither read nor written, so the operating system gives them no memory.
 */
import { type CompiledEntity, type CompiledGame, HEADER_COUNTS, HEADER_TICK } from '../game/compiled-game.ts'

export type WorldLayout = Pick<CompiledGame, 'entities' | 'worldInts'>

/** A world of at most this size is always copied whole. */
export const SMALL_INTS = 2_048
/**
 * Copying everything is quicker than a loop if one of `DENSE` integers is in use. A large world does not stay in the
 * processor's cache, so in such a world it must be one of `LARGE_DENSE`.
 */
const DENSE = 16
const LARGE_DENSE = 6
const LARGE_INTS = 2 ** 17

/** How many integers the header and the players take. The tables follow them. */
export function tablesBase({ entities, worldInts }: WorldLayout): number {
  return entities[0]?.base ?? worldInts
}

/** How many integers of a world are in use. */
export function liveInts(layout: WorldLayout, world: Int32Array): number {
  const { entities } = layout
  let ints = tablesBase(layout)
  for (let index = 0; index < entities.length; index++)
    ints += (world[HEADER_COUNTS + index] as number) * (entities[index] as CompiledEntity).columns
  return ints
}

/** True if one copy of all integers is quicker than a loop over the rows in use. */
export function isCopiedWhole(layout: WorldLayout, world: Int32Array): boolean {
  const { worldInts } = layout
  const dense = worldInts > LARGE_INTS ? LARGE_DENSE : DENSE
  return worldInts <= SMALL_INTS || worldInts <= dense * liveInts(layout, world)
}

/** Makes `to` equal to `from`. `to` must be new, or hold a world of the same game. */
export function copyWorld(layout: WorldLayout, from: Int32Array, to: Int32Array): void {
  const { entities } = layout
  if (isCopiedWhole(layout, from)) {
    to.set(from)
    return
  }
  for (let index = 0; index < entities.length; index++) {
    const { base, columns, rows, max } = entities[index] as CompiledEntity
    let count = Math.max(from[HEADER_COUNTS + index] as number, to[HEADER_COUNTS + index] as number)
    // Within a tick, a full table also uses its spare row.
    if (count === max) count++
    for (let column = 0; count > 0 && column < columns; column++) copySpan(from, to, base + column * rows, count)
  }
  copySpan(from, to, 0, tablesBase(layout))
}

/** Like `world.save`, but `into` must be new, or hold a world of the same game. */
export function saveWorld(world: { readonly game: WorldLayout; readonly ints: Int32Array }, into: Int32Array): void {
  copyWorld(world.game, world.ints, into)
}

function copySpan(from: Int32Array, to: Int32Array, start: number, length: number): void {
  for (let at = start, end = start + length; at < end; at++) to[at] = from[at] as number
}

/** The first index from `start` on at which two worlds differ, or -1. Only the rows of the entities in `a` count. */
export function firstDifference(layout: WorldLayout, a: Int32Array, b: Int32Array, start = 0): number {
  const { entities } = layout
  for (let at = start, end = tablesBase(layout); at < end; at++) if (a[at] !== b[at]) return at
  for (let index = 0; index < entities.length; index++) {
    const { base, columns, rows } = entities[index] as CompiledEntity
    const count = a[HEADER_COUNTS + index] as number
    for (let column = 0; count > 0 && column < columns; column++) {
      const first = base + column * rows
      for (let at = Math.max(start, first), end = first + count; at < end; at++) if (a[at] !== b[at]) return at
    }
  }
  return -1
}

/** True if two settled worlds are equal but for their ticks. Their lists, texts and grids must be in the same store. */
export function isSameWorld(layout: WorldLayout, a: Int32Array, b: Int32Array): boolean {
  return firstDifference(layout, a, b, HEADER_TICK + 1) < 0
}
