/**
 * Deliveries: what a backend or an operator sends to a character. A delivery is pending until a save of that character
 * settles it, so it counts once. Its *receipt* outlasts it, so that a repeated request is recognized.
 */

/** A receipt, and the outcome of an edit that no caller has fetched, are kept for this many days. */
export const RECEIPT_DAYS = 365
/** A character can have this many deliveries pending. */
export const MAX_PENDING_DELIVERIES = 1_000

export interface StoredDelivery {
  /** Unique in the database: see delivery-ids.ts. */
  readonly id: string
  /** The key of the character's row. */
  readonly owner: string
  /** The function in `rules.answers`. Null for an edit, whose handler is built in. */
  readonly handler: string | null
  /** JSON. */
  readonly data: string
}

export interface NewDelivery extends StoredDelivery {
  /** The character's row is created for this account, if needed. */
  readonly account: string
  /** Equal for requests that mean the same. A database keeps only its hash. */
  readonly fingerprint: string
}

export const SETTLED_STATES = ['applied', 'refused', 'dropped'] as const

/**
 * - `dropping`: an operator gives it up. A room may have applied it already, so only the character's next save decides.
 * - `refused`: an edit did not fit the character.
 */
export type DeliveryState = 'pending' | 'dropping' | (typeof SETTLED_STATES)[number]

/** A part of a character's save. An applied delivery without an `outcome` is deleted. */
export interface SettledDelivery {
  readonly id: string
  readonly state: (typeof SETTLED_STATES)[number]
  /** The JSON of an `EditOutcome`, for the caller of an edit. */
  readonly outcome?: string | undefined
}

/** The deliveries for one handler that wait for a character which a save session holds. */
export interface WaitingDeliveries {
  readonly run: string
  readonly key: string
  readonly handler: string | null
  readonly count: number
  /** Null for pending deliveries. Otherwise this entry is about one that is `dropping`, and has its id. */
  readonly dropping: string | null
}

export interface DeliveryStatus {
  /** `unknown`: there is no receipt. */
  readonly state: DeliveryState | 'unknown'
  readonly outcome: string | null
  /** Whether a save session holds the character, even a silent one. */
  readonly isHeld: boolean
}

export interface DeliveryEntry extends StoredDelivery {
  readonly state: 'pending' | 'dropping' | 'refused'
  readonly outcome: string | null
  readonly ageMs: number
}

export interface DeliveryOperations {
  /** `conflict`: the id has another fingerprint. `full`: the character has too many. Only `added` changes anything. */
  addDelivery(given: NewDelivery): 'added' | 'repeated' | 'conflict' | 'full'
  /** The oldest `limit` pending edits, and deliveries for these handlers, of those rows that the save session holds. */
  readDeliveries(given: {
    readonly run: string
    readonly keys: readonly string[]
    readonly handlers: readonly string[]
    /** The ids that the room has already. */
    readonly except: readonly string[]
    readonly limit: number
  }): readonly StoredDelivery[]
  deliveryStatus(given: { readonly id: string; readonly owner: string }): DeliveryStatus
  /** Deletes a settled edit, if it has this outcome. Unless it was applied, it loses its receipt, so its id is free again. */
  forgetEdit(given: { readonly id: string; readonly outcome: string | null }): null
  /** The oldest first. Without an account, those of all. */
  listDeliveries(given: {
    readonly account?: string | undefined
    readonly skip: number
    readonly limit: number
  }): readonly DeliveryEntry[]
  /** A pending delivery becomes `dropping`, and a refused one `dropped`. */
  dropDelivery(given: { readonly id: string }): null
}
