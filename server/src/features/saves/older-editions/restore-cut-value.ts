/** Editions 1 to 3 keep what a field has lost of a saved value: they put it back, or else fail the change. */
import { isRecord } from '@tickmesh/shared/internal'
import type { Values } from '../character-data.ts'
import { isTruncationOf } from '../check-field-value.ts'
import { partsOf, valueAt } from '../traverse-character-data.ts'
import { hasNameOf, type TruncatedCopy } from '../truncated-value-tracker.ts'

/** A `change` that has replaced a saved value with that of the field which has cut it. */
export interface CopyBack {
  readonly cut: TruncatedCopy
  readonly saved: unknown
  readonly next: unknown
  /** The value of a new character. */
  readonly initial: unknown
  /** Whether the change has several characters. */
  readonly isTrade: boolean
  /** Who has read the saved value: the function of `change`, or else the hook around it. */
  readonly readBy: 'edit' | 'hook' | undefined
  /** Whether the field had the new number before the hook read the saved one. */
  readonly isFromField: boolean
}

/** Puts the saved value back into `copy`. Returns false if that could undo what the player has done. */
export function restoreCutValue(back: CopyBack, copy: Values): boolean {
  const { cut, next, isTrade, readBy } = back
  const { field } = cut.place
  if (isTrade || mayBeChance(back)) return false
  if (readBy !== undefined && field.kind !== 'textField') return false
  // A character's data is frozen JSON.
  const saved: unknown = JSON.parse(JSON.stringify(back.saved))
  if (isRecord(saved) && isRecord(next)) {
    const lost = Object.entries(saved).filter(([key]) => !Object.hasOwn(next, key))
    Object.assign(next, Object.fromEntries(lost.filter(([, value]) => field.kind !== 'flags' || value)))
    return true
  }
  if (!isTruncationOf(saved, next, field)) return false
  return Reflect.set(Object(valueAt(copy, cut.path.slice(0, -1))), cut.path.at(-1) ?? '', saved)
}

/** Whether a clamped number that was not put back fails the change. */
export function losesNumber(back: CopyBack): boolean {
  const { cut, saved, next, isTrade, readBy, isFromField } = back
  if (readBy === 'edit' || mayBeChance(back) || isCountdown(saved, next)) return false
  if (readBy === undefined) return true
  // The hook may have computed the number from the saved one, but that seldom ends exactly at the field's limit.
  return !isTrade && cut.isGuess !== true && (isFromField || isTruncationOf(saved, next, cut.place.field))
}

function mayBeChance({ cut: { place, path }, saved, next, initial }: CopyBack): boolean {
  if (typeof saved !== 'number') return false
  // Rules that reset a number, as for a new season, set the field and the character alike.
  const isReset = (next === 0 || next === initial) && !isTruncationOf(saved, next, place.field)
  return isReset || !hasNameOf(place, path)
}

/** A player who uses up potions one by one passes the limit of the badge that shows them. */
function isCountdown(saved: unknown, next: unknown): boolean {
  return partsOf([saved], []).every(
    ({ path, value }) => typeof value !== 'number' || Math.abs(value - Number(valueAt([next], path))) <= 1,
  )
}
