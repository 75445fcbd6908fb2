/**
 * Deliveries: answers that a backend or an operator has put into the outbox for a character, without an effect. Each is an
 * answered row of that character, which the save after its handler removes. Its *receipt* stays, so that its id counts once.
 */
import type { OwnedEffect } from './outbox-api.ts'

/** The `game` of a delivery. Any game with the character may handle it. */
export const ANY_GAME = '*'
/** The `name` of a delivery that is an operator's edit. No handler has it. */
export const EDIT = ''
/** The outcome of an applied edit begins with this. A row that 0.8.0 has parked may have it, too. */
export const APPLIED = '{"isApplied":true'
/** A receipt stays for this many days after its delivery was added. */
export const RECEIPT_DAYS = 365
/** A character can have this many deliveries pending. */
export const MAX_PENDING_DELIVERIES = 1_000
/** `take` returns this many deliveries of a character, the oldest first. The room reads the others afterwards. */
export const DELIVERIES_AT_JOIN = 16

export interface NewDelivery {
  readonly id: string
  /** The key of the character's row, which is created if needed. */
  readonly owner: string
  readonly account: string
  readonly name: string
  /** JSON. */
  readonly data: string
  /** JSON, as in an answered effect. */
  readonly answer: string
  /** Equal for requests that mean the same. A database keeps only its hash. */
  readonly fingerprint: string
}

/** How many deliveries of one name wait for a row that a save session holds. */
export interface WaitingDeliveries {
  readonly run: string
  readonly key: string
  readonly name: string
  readonly count: number
}

export type OwnedDelivery = OwnedEffect & { readonly owner: string }

export interface EditStatus {
  /** `unknown`: there is no receipt. `refused`: the row is parked without being `APPLIED`, or dropped. */
  readonly state: 'unknown' | 'pending' | 'applied' | 'refused'
  /** What the save has stored with the edit, until `forgetEdit`. */
  readonly outcome: string | null
  /** Whether a living save session holds the character. */
  readonly isHeld: boolean
}

export interface DeliveryOperations {
  /** `conflict`: the id has another fingerprint. `full`: the character has too many. Only `added` changes anything. */
  addDelivery(given: NewDelivery): 'added' | 'repeated' | 'conflict' | 'full'
  /** The oldest `limit` deliveries with these names, for those of the rows that the save session holds. */
  readDeliveries(given: {
    readonly run: string
    readonly keys: readonly string[]
    readonly names: readonly string[]
    /** The ids that the room has already. */
    readonly except: readonly string[]
    readonly limit: number
  }): readonly OwnedDelivery[]
  /** A save session counts as living if it was renewed within `silentMs`. */
  editStatus(given: { readonly id: string; readonly owner: string; readonly silentMs: number }): EditStatus
  /** Deletes the row of a settled edit, if it has this outcome. A refused edit also loses its receipt, so its id is free again. */
  forgetEdit(given: { readonly id: string; readonly outcome: string | null }): null
}
