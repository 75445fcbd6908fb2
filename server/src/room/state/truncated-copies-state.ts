/** What the copies of a room know of the saved values that the rules have written into fields that are too small. */
import { flag, listOf, optional, record } from '@tickmesh/shared/internal'
import { table } from './replicated-table.ts'
import { COUNT, NAME } from './state-change-validators.ts'

/** The most characters that a row has as JSON. So each of its strings is a valid `NAME`. */
export const MAX_ROW_LENGTH = 4_096

interface Cut {
  /** Such as `knight.bag`. */
  readonly place: string
  /** Leads from the character to the value. */
  readonly path: readonly string[]
  readonly hasUnknownName: boolean
  readonly isGuess?: boolean | undefined
}

/** A row without cuts says that there are none. It stays until the seat's next player replaces it. */
export interface TruncatedCopiesRow {
  readonly seat: number
  readonly cuts: readonly Cut[]
}

const CUT = record<Cut>({
  place: NAME,
  path: listOf(NAME, MAX_ROW_LENGTH),
  hasUnknownName: flag,
  isGuess: optional(flag),
})

export const TRUNCATED_COPIES = table<TruncatedCopiesRow>({
  kind: 'cuts',
  lasts: 'session',
  mayWait: true,
  fields: { seat: COUNT, cuts: listOf(CUT, MAX_ROW_LENGTH) },
  max: 1_000,
})
