/** What only operators ask a database. A server in a page has no code for it. */

/** The record keeps this many entries, and deletes the oldest. */
export const RECORD_ENTRIES = 10_000
/** One request moves the scores of about this many accounts into a past season. */
export const SEASON_STEP = 2_000

export interface AuditLogEntry {
  /** In ms since 1970, by the database's clock. */
  readonly atMs: number
  readonly by: string
  readonly action: string
  /** An account, or a banned address. Erasing the account empties this and `detail`. */
  readonly account: string | null
  readonly detail: string
}

export interface FoundAccount {
  readonly account: string
  readonly by: 'id' | 'login' | 'name'
  /** The name that was found, or else any name of the account. Empty if it has none. */
  readonly name: string
}

export interface Season {
  readonly board: string
  /** Begins at 1. */
  readonly season: number
  /** Whether a character's score counts from the value with which it has ended its last season. */
  readonly countsGain: boolean
  /** True while some scores of the season before have yet to move. */
  readonly isUnfinished: boolean
}

export interface OperatorOperations {
  /** Finds the id, the subject of a login, and the beginning of names. An account may come several times. A to Z equal a to z. */
  findAccounts(given: { readonly text: string; readonly limit: number }): readonly FoundAccount[]
  /** The leaderboards that have entries or seasons, by name. */
  boards(given: { readonly limit: number }): readonly Season[]
  removedScores(given: {
    readonly board: string
    readonly limit: number
  }): readonly { readonly account: string; readonly name: string; readonly score: number }[]
  /** A removed entry is hidden. No save, match or season shows it again. Returns false if there is no such entry. */
  removeScore(given: { readonly board: string; readonly account: string; readonly isRemoved: boolean }): boolean
  /**
   * Ends `season`, if it is the present season, and moves some of its scores into the leaderboard `BOARD@SEASON`.
   * Repeat it until it returns true. A character gets a new entry when its score differs from that with which it has
   * ended its last season.
   */
  endSeason(given: { readonly board: string; readonly season: number; readonly countsGain: boolean }): boolean
  /** An id counts once. Of entries with the same time, that with the greater id is newer. */
  addRecord(given: Omit<AuditLogEntry, 'atMs'> & { readonly id: string }): null
  /** The newest first, after the first `skip`. */
  record(given: {
    readonly account: string | null
    readonly skip: number
    readonly limit: number
  }): readonly AuditLogEntry[]
}

/** As `lower` of both databases, which know no other letters. */
export function folded(text: string): string {
  return text.replace(/[A-Z]/g, (letter) => letter.toLowerCase())
}
