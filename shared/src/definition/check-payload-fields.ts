/** Checks what events, commands and messages have in common: they are named records of named fields. */

import type { NetError } from '../errors/error.ts'
import { checkCount, checkField, checkName, definitionError, entriesOf } from '../fields/definition-assertions.ts'
import type { AnyField } from '../fields/field.ts'
import type { UntypedRecords } from '../game/untyped-definition.ts'
import { refuseBlock } from './check-collections.ts'

const MAX_RECORDS = 64
export const MAX_RECORD_FIELDS = 16
/** The greatest `perTick` of a press. */
export const MAX_PER_TICK = 16

export function checkPublic(place: string, field: AnyField): void {
  checkField(place, field)
  refuseBlock(place, field)
  if (field.visibility !== 'public') throw hiddenField(place)
}

export function hiddenField(place: string): NetError {
  return definitionError([
    `${place} is ownerOnly, teamOnly or serverOnly, which only fields of entities can be.`,
    'Declare it without ownerOnly, teamOnly or serverOnly.',
  ])
}

/** `isHidden` finds a field that Tickmesh has added, whose name authors cannot use. */
export function checkRecords<F>(
  place: string,
  records: UntypedRecords<F> | undefined,
  check: (place: string, field: F) => void,
  isHidden: (name: string, field: F) => boolean = () => false,
): void {
  const entries = entriesOf(place, records ?? {})
  checkCount(place, entries.length, 0, MAX_RECORDS)
  for (const [name, record] of entries) {
    checkName(place, name)
    const fields = entriesOf(`${place}.${name}`, record)
    checkCount(`${place}.${name}`, fields.length, 0, MAX_RECORD_FIELDS)
    for (const [fieldName, field] of fields) {
      if (isHidden(fieldName, field)) continue
      checkName(`${place}.${name}`, fieldName)
      check(`${place}.${name}.${fieldName}`, field)
    }
  }
}
