/** Finds the block of an entity's field, for the objects through which game code reaches lists, records and texts. */
import { FULL_TEXTS } from '#texts'
import type { CollectionBlock } from '../blocks/collection-block.ts'
import { type Explanation, usageError } from '../errors/usage-error.ts'
import { isRefused, type RowView, type ViewHost } from '../fields/row-view.ts'
import { refuses } from '../fields/write-policy.ts'
import type { ListColumn } from '../wire/blocks/list-block-type.ts'

export function blockOf(view: RowView, { offset, type }: ListColumn): CollectionBlock {
  const { blocks, ints } = view.world
  const handle = view.ints[offset + view.row] ?? 0
  const last = view.ints === ints ? undefined : blocks?.lastOf(view, handle)
  return last ?? blocks?.read(handle, type) ?? type.blank
}

/** Returns the field's draft with room for `count` items. Undefined if the entity is read-only. */
export function draftOf(
  view: RowView,
  { offset, type, place }: ListColumn,
  count: number,
): CollectionBlock | undefined {
  const { blocks } = view.world
  if (isRefused(view, place, 'changed') || blocks === undefined) return undefined
  const draft = blocks.write(view.ints, offset + view.row, type)
  blocks.resize(draft, count * type.width)
  return draft
}

interface Writer {
  readonly world: Pick<ViewHost, 'strict' | 'policy' | 'misused'>
}

/** Throws OUT_OF_RANGE if the world refuses the write. Otherwise the step goes on, and the server logs the place. */
export function misuse({ world }: Writer, place: string, explanation: Explanation): void {
  if (refuses(world, place)) throw usageError('OUT_OF_RANGE', place, explanation)
  world.misused = place
}

export function tooLong(view: Writer, { place, type }: ListColumn, length: number, unit: string): void {
  misuse(
    view,
    place,
    FULL_TEXTS && [
      `${place} was set to ${length} ${unit}, but it holds at most ${type.max}.`,
      `Shorten the value, or declare a greater length.${unit === 'items' ? '' : ' With saturates(…), the field cuts it.'}`,
    ],
  )
}
