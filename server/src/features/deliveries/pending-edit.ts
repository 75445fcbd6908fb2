/**
 * An operator's edit of a character, stored as a delivery. The player's room applies it. If no room holds the character, the
 * operator's request does. The save that has the changed character also settles the edit, so it counts once.
 */
import { NetError, type NetErrorCode } from '@tickmesh/shared'
import { cutText, isRecord, parseJson } from '@tickmesh/shared/internal'
import { utf8Length } from '../../room/drafts/frozen-versions.ts'
import { APPLIED } from '../../store/delivery-api.ts'
import type { FailedAnswer } from '../../store/outbox-api.ts'
import { MAX_BYTES } from '../characters/saved-fields.ts'
import type { CharacterChange } from './admin-character-edits.ts'

export interface PendingEdit {
  /** The id of the operator's request. */
  readonly id: string
  /** The version of the character that the changes are written for. */
  readonly version: number
  /** The JSON of the changes, which may nest deeper than a standby's note allows. */
  readonly changes: string
}

export interface EditOutcome {
  readonly differences?: readonly CharacterChange[] | undefined
  readonly refusal?: { readonly code: NetErrorCode; readonly text: string } | undefined
}

/** Enough for `from` and `to` of a whole character. A note to a standby holds twice as much. */
const MAX_EDIT_BYTES = 2 * MAX_BYTES
const MAX_REFUSAL_LENGTH = 1_000

/** The id of the edit's row in the outbox. An operator's ids count for each character by itself. */
export function editRowId(owner: string, id: string): string {
  return `edit:${JSON.stringify([owner, id])}`
}

/** Throws TOO_LARGE. */
export function packEdit(id: string, version: number, changes: readonly CharacterChange[]): PendingEdit {
  const text = JSON.stringify(changes)
  if (utf8Length(text) <= MAX_EDIT_BYTES) return { id, version, changes: text }
  throw new NetError('TOO_LARGE', `the changes have over ${MAX_EDIT_BYTES} bytes as JSON.`, 'Send them in parts.')
}

export function unpackEdit(data: unknown): PendingEdit {
  const { id = '', version = 0, changes = '[]' } = isRecord(data) ? data : {}
  return { id: String(id), version: Number(version), changes: String(changes) }
}

/** The changes of an edit that is due for a character of this version. Throws BAD_STATE if a migration has come between. */
export function changesOf(edit: PendingEdit, version: number): readonly CharacterChange[] {
  // `withChanges` checks their form.
  if (edit.version === version) return parseJson(edit.changes) as readonly CharacterChange[]
  throw new NetError(
    'BAD_STATE',
    `the change is for version ${edit.version} of the character, which has version ${version} now.`,
    'Look at the character again.',
  )
}

/** Calls `apply`, which returns the differences, and packs what has come of it for the save. `before` is the row's outcome. */
export function settleEdit(
  before: string | undefined,
  apply: () => readonly CharacterChange[],
): Omit<FailedAnswer, 'id'> {
  // A stored row may be parked although it was applied. An operator's retry must not apply it again.
  if (before?.startsWith(APPLIED) === true) return { answer: before }
  try {
    const answer = `${APPLIED},"differences":${JSON.stringify(apply())}}`
    return { answer: utf8Length(answer) <= MAX_EDIT_BYTES ? answer : `${APPLIED}}` }
  } catch (error) {
    const { code, text } = error instanceof NetError ? error : { code: 'BAD_STATE', text: String(error) }
    const refusal = { code, text: cutText(text, MAX_REFUSAL_LENGTH) }
    return { answer: JSON.stringify({ refusal }), error: refusal.text }
  }
}

export function outcomeOf(answer: string | null | undefined): EditOutcome {
  const outcome = parseJson(answer ?? '{}')
  return isRecord(outcome) ? outcome : {}
}
