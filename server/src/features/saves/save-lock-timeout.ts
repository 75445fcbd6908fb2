/**
 * Decides what the silence of another server's save session proves. While the database is away, all save sessions are silent. So a server
 * may evict only a save session that has been silent while this server reached the database.
 */
import { SILENT_MS } from '../../store/store-api.ts'

export { SILENT_MS }
export const RENEW_MS = 1_000
/** A server that can reach the database renews its save sessions within this time, even if its requests have just hung for 3 s. */
const GAP_MS = 5_000

/**
 * Follows the database's wall clock with this process's monotonic one. A step forwards makes all save sessions look silent, so it
 * counts only after `SILENT_MS` of readings. Living save sessions have been renewed by then.
 */
export class DatabaseClock {
  /** The database's time minus this process's: the lowest of each of the last seconds that had a reading. */
  readonly #offsets: number[] = []
  #second = Number.NaN

  read(nowMs: number, clockMs: number): void {
    const second = Math.floor(nowMs / RENEW_MS)
    const sameSecond = second === this.#second ? this.#offsets.splice(-1) : []
    this.#second = second
    if (this.#offsets.push(Math.min(clockMs - nowMs, ...sameSecond)) > SILENT_MS / RENEW_MS + 1) this.#offsets.shift()
  }

  expectedMs(nowMs: number): number | undefined {
    return this.#offsets.length === 0 ? undefined : nowMs + Math.min(...this.#offsets)
  }
}

export class SaveLockTimeout {
  #renewedMs = Number.NEGATIVE_INFINITY
  #cutOffMs = Number.NEGATIVE_INFINITY
  /** When the present series of renewals began, and when it will be long enough. */
  #sinceMs = 0
  #enoughMs = 0
  /** The start of the latest series that was long enough. A save session that has been silent since then is dead. */
  #watchedMs: number | undefined

  /** Call this while requests fail, or may not be sent. */
  cutOff(nowMs: number): void {
    this.#cutOffMs = nowMs
  }

  renewed(nowMs: number): void {
    if (nowMs - this.#renewedMs > GAP_MS) {
      this.#sinceMs = nowMs
      // After an outage, other servers may find their way back later than this server.
      this.#enoughMs = Math.max(nowMs + GAP_MS, this.#cutOffMs + SILENT_MS)
    }
    this.#renewedMs = nowMs
    if (nowMs >= this.#enoughMs) this.#watchedMs = Math.max(this.#sinceMs, nowMs + RENEW_MS - SILENT_MS)
  }

  /** After how much silence a save session may be evicted now. Undefined if no series of renewals was long enough yet. */
  silentMs(nowMs: number): number | undefined {
    return this.#watchedMs === undefined ? undefined : Math.max(SILENT_MS, nowMs - this.#watchedMs)
  }
}
