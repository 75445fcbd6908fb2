/** The data of an edit's delivery, and the outcome that its caller gets. */
import { NetError, type NetErrorCode } from '@tickmesh/shared'
import { cutText, isRecord, parseJson, utf8Length } from '@tickmesh/shared/internal'
import type { SettledDelivery } from '../../store/delivery-api.ts'
import { MAX_BYTES } from '../characters/saved-fields.ts'
import type { CharacterChange } from './admin-character-edits.ts'

export interface PendingEdit {
  /** The id of the operator's request. */
  readonly id: string
  /** The version of the character that the changes are written for. */
  readonly version: number
  /** The JSON of the changes. */
  readonly changes: string
}

export interface EditOutcome {
  readonly differences?: readonly CharacterChange[] | undefined
  readonly refusal?: { readonly code: NetErrorCode; readonly text: string } | undefined
}

/** Enough for `from` and `to` of a whole character. A note to a standby holds twice as much. */
const MAX_EDIT_BYTES = 2 * MAX_BYTES
const MAX_REFUSAL_LENGTH = 1_000

/** Throws TOO_LARGE. */
export function packEdit(id: string, version: number, changes: readonly CharacterChange[]): PendingEdit {
  const text = JSON.stringify(changes)
  if (utf8Length(text) <= MAX_EDIT_BYTES) return { id, version, changes: text }
  throw new NetError('TOO_LARGE', `the changes have over ${MAX_EDIT_BYTES} bytes as JSON.`, 'Send them in parts.')
}

export function unpackEdit(json: string): PendingEdit {
  const data = parseJson(json)
  const { id = '', version = 0, changes = '[]' } = isRecord(data) ? data : {}
  return { id: String(id), version: Number(version), changes: String(changes) }
}

/** The changes of an edit that is due for a character of this version. Throws BAD_STATE if a migration has come between. */
export function changesOf(edit: PendingEdit, version: number): readonly CharacterChange[] {
  // `withChanges` validates them.
  if (edit.version === version) return parseJson(edit.changes) as readonly CharacterChange[]
  throw new NetError(
    'BAD_STATE',
    `the change is for version ${edit.version} of the character, which has version ${version} now.`,
    'Look at the character again.',
  )
}

export function appliedEdit(id: string, differences: readonly CharacterChange[]): SettledDelivery {
  const outcome = JSON.stringify({ differences })
  return { id, state: 'applied', outcome: utf8Length(outcome) <= MAX_EDIT_BYTES ? outcome : '{}' }
}

export function refusedEdit(id: string, error: unknown): SettledDelivery {
  const { code, text } = error instanceof NetError ? error : { code: 'BAD_STATE', text: String(error) }
  return {
    id,
    state: 'refused',
    outcome: JSON.stringify({ refusal: { code, text: cutText(text, MAX_REFUSAL_LENGTH) } }),
  }
}

export function outcomeOf(json: string | null | undefined): EditOutcome {
  const outcome = parseJson(json ?? '{}')
  return isRecord(outcome) ? outcome : {}
}
