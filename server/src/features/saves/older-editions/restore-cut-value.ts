/** Editions 1 to 3 keep what a field has lost of a saved value: they put it back, or else fail the change. */
import { isRecord } from '@tickmesh/shared/internal'
import type { Values } from '../character-data.ts'
import { isTruncationOf } from '../check-field-value.ts'
import { valueAt } from '../traverse-character-data.ts'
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
  /** `edit`: the function passed to `change` has read the saved value. `hook`: only the calling hook has, through `of`. */
  readonly readBy: 'edit' | 'hook' | undefined
}

/** Puts the saved value back into `copy`. Returns false if that could undo what the player has done. */
export function restoreCutValue(back: CopyBack, copy: Values): boolean {
  const { cut, next, isTrade, readBy } = back
  const { field } = cut.place
  if (isTrade || isExemptNumber(back)) return false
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

/**
 * Whether a clamped number that was not put back fails the change. A hook that has read the saved number may have computed
 * the new one from it, or copied it from the field. Nothing records which. Saving it could lose the rest of the number,
 * and putting it back could undo a payment, so the change fails.
 */
export function losesNumber(back: CopyBack): boolean {
  if (back.readBy === 'edit' || isExemptNumber(back)) return false
  // No room has seen the field clamp this number. The rules may have limited it themselves, only to show it.
  if (back.cut.isGuess === true) return back.readBy === undefined
  return true
}

/**
 * Both 0.6.0 and 0.7.0 save these numbers as the rules have set them: one whose field has another name, and one that is reset
 * to 0 or to its initial value. Keeping the saved number would undo a payment or a penalty.
 */
function isExemptNumber({ cut: { place, path }, saved, next, initial }: CopyBack): boolean {
  if (typeof saved !== 'number') return false
  const isReset = (next === 0 || next === initial) && !isTruncationOf(saved, next, place.field)
  return isReset || !hasNameOf(place, path)
}
