/** Chooses the property through which game code reads and writes a field. */

import { CHECKS_DEFINITIONS } from '#texts'
import { definitionError } from '../fields/definition-assertions.ts'
import type { AnyField } from '../fields/field.ts'
import type { AccessorField, Column } from '../fields/field-column.ts'
import { defineNumber } from '../fields/number-accessors.ts'
import type { PartMaker } from '../fields/row-view.ts'
import type { ServerField } from './server-only-field.ts'

/**
 * Defines the property through which game code reads and writes a field. `offset` is where the field's values start in
 * `World.ints`. When all fields are defined, pass `makers` to the constructor of RowView.
 */
export function defineFieldAccessor(
  proto: object,
  makers: PartMaker[],
  name: string,
  place: string,
  field: AnyField,
  offset: number,
  onWrite?: Column['onWrite'],
): void {
  const column = { place, field, offset, onWrite }
  const { hide, define } = field as ServerField & AccessorField
  const target = hide ? {} : proto
  if (field.block !== undefined) field.block.define(target, name, column, makers)
  else if (field.timer) field.timer.define(target, name, column)
  else if (define) define(target, name, column, makers)
  else {
    if (CHECKS_DEFINITIONS && !['int', 'fixed', 'entityRef'].includes(field.kind))
      throw definitionError([`${place} is a partial copy of a field.`, `Declare it with ${field.kind}(...).`])
    defineNumber(target, name, column)
  }
  hide?.(proto, makers, name, place, target)
}
