/** Knows the database's time without asking it, from how far this server's wall clock was off at the last requests. */
export class DatabaseClock {
  #offsetMs: number | undefined

  /** The database has shown `databaseMs` between the two times of the wall clock. */
  compare(databaseMs: number, sentMs: number, answeredMs: number): void {
    // The offset moves only as far as this request proves it wrong, so a slow answer does no harm.
    this.#offsetMs = Math.min(Math.max(this.#offsetMs ?? 0, databaseMs - answeredMs), databaseMs - sentMs)
  }

  /** Undefined before the first comparison. */
  timeAt(wallMs: number): number | undefined {
    return this.#offsetMs === undefined ? undefined : wallMs + this.#offsetMs
  }
}
