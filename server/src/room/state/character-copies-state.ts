/** What the copies of a room know of the characters that its rules may have copied by hand. See character-copies.ts. */
import { flag, optional } from '@tickmesh/shared/internal'
import { table } from './replicated-table.ts'
import { COUNT } from './state-change-validators.ts'

export interface CopiesRow {
  readonly seat: number
  /** Whether one call has used the character, and has written something that can hold a copy. */
  readonly mayExist: boolean
  /** Whether the rules have called `of` or `change` for this player. */
  readonly isUsed?: boolean | undefined
}

/** A row stays until the seat's next player replaces it. Players who joined under 0.8.0 or earlier have none. */
export const CHARACTER_COPIES = table<CopiesRow>({
  kind: 'copied',
  lasts: 'session',
  mayWait: true,
  fields: { seat: COUNT, mayExist: flag, isUsed: optional(flag) },
  max: 1_001,
})
