/** Holds a world as it was, until its objects have followed their entities to their new rows. */

import { COLUMN_ID, type CompiledGame, HEADER_COUNTS } from '../game/compiled-game.ts'
import { copyWorld } from './copy-and-compare.ts'
import { copyRow } from './entity-rows.ts'
import type { Table } from './table.ts'

interface Source {
  readonly game: CompiledGame
  readonly ints: Int32Array
}

const memoryOf = /* @__PURE__ */ new WeakMap<CompiledGame, Int32Array>()

/** All worlds of a game share this memory, so use it before another world changes. */
function sharedMemory(game: CompiledGame): Int32Array {
  const memory = memoryOf.get(game) ?? new Int32Array(game.worldInts)
  memoryOf.set(game, memory)
  return memory
}

/** Returns a copy of a world, for `World.follow`. The next call in this file overwrites it. */
export function rememberWorld({ game, ints }: Source): Int32Array {
  const before = sharedMemory(game)
  copyWorld(game, ints, before)
  return before
}

/** Copies only what `follow` needs of a table that is about to be settled: all ids, and the despawned entities. */
export function rememberTable({ game, ints }: Source, table: Table): Int32Array {
  const before = sharedMemory(game)
  const { type, count } = table
  const ids = type.base + COLUMN_ID * type.rows
  // The next `copyWorld` learns from the count which rows it must clear.
  before[HEADER_COUNTS + type.index] = Math.max(count, before[HEADER_COUNTS + type.index] ?? 0)
  for (let row = 0; row < count; row++) {
    if (table.livesAt(row)) before[ids + row] = ints[ids + row] ?? 0
    else copyRow(type, ints, row, before, row)
  }
  return before
}
