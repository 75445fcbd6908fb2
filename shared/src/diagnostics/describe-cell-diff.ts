/** Names the cell in which two worlds differ, for the sync test and for replays that diverge. */

import type { BlockColumn } from '../blocks/collection-block.ts'
import type { CollectionBlockStore } from '../blocks/collection-block-store.ts'
import type { CompiledGame } from '../game/compiled-game.ts'
import type { GridChunkType } from '../wire/blocks/grid-chunk-type.ts'

/** The ids of a grid's chunks begin at a multiple of this. A client with interest management lacks some rows. */
const IDS_PER_GRID = 1_024

/** Compares the blocks whose handles are `a[at]` and `b[at]`. Undefined if they are not chunks of a grid. */
export function describeCellDiff(
  game: CompiledGame,
  store: CollectionBlockStore,
  { table, type, ids, offset }: BlockColumn,
  at: number,
  a: Int32Array,
  b: Int32Array,
): string | undefined {
  const entity = game.entities[table]
  if (entity?.grid === undefined) return undefined
  const { shift, across, cell } = entity.grid
  const side = 1 << shift
  const chunk = (a[ids + at - offset] ?? 0) % IDS_PER_GRID
  const rawIn = (ints: Int32Array, n: number) =>
    (type as GridChunkType).read(store.read(ints[at] ?? 0, type).words, n) + cell.rawMin
  for (let n = 0; n < side * side; n++) {
    if (rawIn(a, n) === rawIn(b, n)) continue
    const [x, y] = [(chunk % across) * side + (n % side), Math.floor(chunk / across) * side + (n >> shift)]
    return `the cell ${x}, ${y} of the grid ${entity.name}: ${rawIn(a, n)} and ${rawIn(b, n)} (raw)`
  }
  return undefined
}
