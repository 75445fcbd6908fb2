/** Where a field's values are in a world's memory, for the properties that read and write them. */
import type { AnyField } from './field-type.ts'
import { mirrorOf, type PartMaker, type RowView } from './row-view.ts'

export interface Column {
  /** The field's name in error messages, such as `player.x`. */
  readonly place: string
  readonly field: AnyField
  /** Where this field's values start in `World.ints`. There is one value for each row. */
  readonly offset: number
  /** Called after each write to a number that a place index uses. */
  readonly onWrite?: ((view: RowView) => void) | undefined
}

/** A field that brings the code for its property, so that games without such a field do not load it. */
export interface AccessorField {
  readonly define?: (proto: object, name: string, column: Column, makers: PartMaker[]) => void
}

export function store(view: RowView, offset: number, raw: number): void {
  const mirror = mirrorOf(view, offset)
  if (mirror !== undefined) mirror.ints[offset + mirror.row] = raw
  view.ints[offset + view.row] = raw
}
