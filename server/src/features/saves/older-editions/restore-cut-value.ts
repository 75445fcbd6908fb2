/**
 * Editions 1 to 3 put back the end of a string, a flag or an enumeration value that a field has lost. They never put back
 * a number, an item or a part of a record, because the player may have spent it.
 */
import { isRecord } from '@tickmesh/shared/internal'
import type { Values } from '../character-data.ts'
import { isTruncationOf } from '../check-field-value.ts'
import { partsOf, valueAt } from '../traverse-character-data.ts'
import type { TruncatedCopy } from '../truncated-value-tracker.ts'

/** Edits `copy`, in which the field's value has replaced `saved`. Returns false if the loss remains. */
export function restoreCutValue(
  { path, place: { field }, wasSeen }: TruncatedCopy,
  saved: unknown,
  copy: Values,
): boolean {
  const next = valueAt(copy, path)
  if (field.kind === 'flags' && isRecord(saved) && isRecord(next)) {
    const lost = Object.entries(saved).filter(([flag, isOn]) => isOn === true && !field.names.includes(flag))
    Object.assign(next, Object.fromEntries(lost))
    return lost.length > 0
  }
  const isRestorable = field.kind === 'textField' || (wasSeen && differsOnlyInStrings(saved, next))
  if (!isRestorable || !isTruncationOf(saved, next, field)) return false
  // A character's data is frozen JSON.
  return Reflect.set(Object(valueAt(copy, path.slice(0, -1))), path.at(-1) ?? '', JSON.parse(JSON.stringify(saved)))
}

function differsOnlyInStrings(saved: unknown, next: unknown): boolean {
  return partsOf([saved], []).every(({ path, value }) => {
    const other = valueAt([next], path)
    return typeof value === 'string' || typeof value === 'object' ? typeof other === typeof value : other === value
  })
}
