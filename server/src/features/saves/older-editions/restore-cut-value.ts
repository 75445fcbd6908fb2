/** Editions 1 to 3 put back what a field has lost of a saved value. Every number stays as the rules have set it. */
import { equalPlain, isRecord } from '@tickmesh/shared/internal'
import type { Values } from '../character-data.ts'
import { isTruncationOf } from '../check-field-value.ts'
import { valueAt } from '../traverse-character-data.ts'
import type { TruncatedCopy } from '../truncated-value-tracker.ts'

/** Edits `copy`, in which the field's value has replaced the one in `before`. Returns how much of it is back. */
export function restoreCutValue(
  { path, place: { field } }: TruncatedCopy,
  before: Values,
  copy: Values,
): 'all' | 'allButNumbers' | 'nothing' {
  // A character's data is frozen JSON.
  const saved: unknown = JSON.parse(JSON.stringify(valueAt(before, path)))
  const next = valueAt(copy, path)
  if (isRecord(saved) && isRecord(next)) {
    const lost = Object.entries(saved).filter(([key]) => !Object.hasOwn(next, key))
    Object.assign(next, Object.fromEntries(lost.filter(([, value]) => field.kind !== 'flags' || value)))
    return 'all'
  }
  if (!isTruncationOf(saved, next, field)) return 'nothing'
  const restored = withNumbersOf(next, saved)
  Reflect.set(Object(valueAt(copy, path.slice(0, -1))), path.at(-1) ?? '', restored)
  return equalPlain(restored, saved) ? 'all' : 'allButNumbers'
}

function withNumbersOf(next: unknown, saved: unknown): unknown {
  const part = (value: unknown, key: string | number) => withNumbersOf(valueAt(next, [String(key)]), value)
  if (Array.isArray(saved)) return saved.map(part)
  if (isRecord(saved)) return Object.fromEntries(Object.entries(saved).map(([key, value]) => [key, part(value, key)]))
  return typeof saved === 'number' && typeof next === 'number' ? next : saved
}
