/** When guests were last seen, and the deletion of those who stay away. The store in memory has none of this. */

export interface GuestOperations {
  /** Records that the accounts in `guests` are guests, and are here now. Those in `others` count only if they are known as guests. */
  seeGuests(given: { readonly guests: readonly string[]; readonly others: readonly string[] }): null
  /** Examines the next `limit` guests after the account `after`. Changes nothing. */
  absentGuests(given: { readonly after: string; readonly limit: number; readonly absentMs: number }): {
    readonly examined: number
    /** The next request's `after`. */
    readonly last: string
    /** Those that `deleteGuests` would delete, each with the leaderboards that it is on. */
    readonly absent: readonly { readonly account: string; readonly boards: readonly string[] }[]
  }
  /**
   * Deletes the characters, save history and scores of guests who were not seen for `absentMs`, and returns these guests.
   * It spares a guest with a login, a ban, a removed score, or a character in a room.
   */
  deleteGuests(given: { readonly accounts: readonly string[]; readonly absentMs: number }): readonly string[]
}
