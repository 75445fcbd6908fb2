/** Copies an entity from a late tick into a crash file, and back. The file's last good tick has only the guess of it. */
import { COLUMN_ID, COLUMN_OWNER, type CompiledEntity, type View, type World } from '@tickmesh/shared/internal'

export interface LateEntityCopy {
  readonly type: number
  readonly columns: readonly number[]
  /** For each field: the words of its list, record or string. Handles mean nothing in another world. */
  readonly blocks: readonly (readonly number[])[]
}

/** Row 0 of `ints` has the entity. */
export function copyLateEntity(world: World, type: CompiledEntity, ints: Int32Array): LateEntityCopy {
  const columns = Array.from({ length: type.columns }, (_, column) => ints[type.base + column * type.rows] ?? 0)
  const blocks = type.fields.map(({ field, offset }) => {
    const block = field.block && world.blocks?.read(ints[offset] ?? 0, field.block)
    return block ? [...block.words.subarray(0, block.length)] : []
  })
  return { type: type.index, columns, blocks }
}

/** Spawns the entity if the world lacks it. */
export function loadLateEntity(world: World, { type: index, columns, blocks }: LateEntityCopy): View {
  const table = world.table(index)
  const { base, rows, fields } = table.type
  const id = columns[COLUMN_ID] ?? 0
  const view = table.get(id) ?? world.spawn(index, id, columns[COLUMN_OWNER] ?? 0)
  for (const [column, raw] of columns.entries()) world.ints[base + column * rows + view.row] = raw
  for (const [at, { field, offset }] of fields.entries()) {
    if (field.block === undefined || world.blocks === undefined) continue
    const words = blocks[at] ?? []
    world.ints[offset + view.row] = 0
    const draft = world.blocks.write(world.ints, offset + view.row, field.block)
    world.blocks.resize(draft, words.length)
    draft.words.set(words)
  }
  return view
}
