/** Lists what code has changed in a world, by column of an entity and by cell of a grid, and repeats that in another. */
import {
  COLUMN_FLAGS,
  COLUMN_ID,
  type CompiledEntity,
  type CompiledField,
  FLAG_DEAD,
  type GridChunkType,
  HEADER_COUNTS,
  type World,
} from '@tickmesh/shared/internal'

export interface Change {
  readonly type: CompiledEntity
  /** The id of an entity, or of a grid's chunk. */
  readonly id: number
  /** A column, or the index of a cell in its chunk. A spawn changes each column, beginning with the id. */
  readonly at: number
  readonly before: number
  readonly after: number
}

/** `before` is a copy of the world. The world must be sealed, and must not have settled since the copy. */
export function changesSince(before: Int32Array, world: World): Change[] {
  const changes: Change[] = []
  const { ints } = world
  for (const { type, count } of world.tables) {
    const { base, rows, columns } = type
    const countBefore = before[HEADER_COUNTS + type.index] ?? 0
    for (let row = 0; row < count; row++) {
      const id = ints[base + COLUMN_ID * rows + row] ?? 0
      const idBefore = row < countBefore ? (before[base + COLUMN_ID * rows + row] ?? 0) : 0
      // The rules may give the row of a despawned entity to a new one.
      if (idBefore !== 0 && idBefore !== id)
        changes.push({ type, id: idBefore, at: COLUMN_FLAGS, before: 0, after: FLAG_DEAD })
      for (let at = 0; at < columns; at++) {
        const old = before[base + at * rows + row] ?? 0
        const now = ints[base + at * rows + row] ?? 0
        if (old === now && idBefore === id) continue
        if (type.grid === undefined) changes.push({ type, id, at, before: old, after: now })
        else addCells(changes, world, { type, id, at, before: old, after: now })
      }
    }
  }
  return changes
}

/** `handles` is the change of a chunk's handle. */
function addCells(changes: Change[], { blocks }: World, handles: Change): void {
  if (blocks === undefined) return
  const { type, id } = handles
  const chunk = chunkOf(type)
  const old = blocks.read(handles.before, chunk).words
  const now = blocks.read(handles.after, chunk).words
  for (let at = 0; at < chunk.cells; at++) {
    const before = chunk.read(old, at)
    const after = chunk.read(now, at)
    if (before !== after) changes.push({ type, id, at, before, after })
  }
}

/** Seal and settle the world afterwards. A change of an entity that the world lacks does nothing, unless it is a spawn. */
export function applyChange(world: World, { type, id, at, after }: Change): void {
  const table = world.table(type.index)
  if (type.grid !== undefined) {
    const chunk = chunkOf(type)
    const draft = world.blocks?.write(world.ints, cellsOf(type).offset + table.rowOf(id), chunk)
    if (draft !== undefined) chunk.write(draft.words, at, after)
    return
  }
  if (at === COLUMN_ID && table.rowOf(id) < 0) {
    // Settling frees the rows of despawned entities.
    if (table.count === type.max) world.settle()
    world.spawn(type.index, id, 0)
  }
  const row = table.rowOf(id)
  if (row < 0) return
  if (at === COLUMN_FLAGS && (after & FLAG_DEAD) !== 0) world.despawn(table.viewAt(row))
  else world.ints[type.base + at * type.rows + row] = after
}

/** The value that the cell of a change has in this world. */
export function cellIn(world: World, { type, id, at }: Change): number {
  const chunk = chunkOf(type)
  const handle = world.ints[cellsOf(type).offset + world.table(type.index).rowOf(id)] ?? 0
  return chunk.read((world.blocks?.read(handle, chunk) ?? chunk.blank).words, at)
}

function cellsOf(grid: CompiledEntity): CompiledField {
  return grid.fields[0] as CompiledField
}

function chunkOf(grid: CompiledEntity): GridChunkType {
  return cellsOf(grid).field.block as GridChunkType
}
