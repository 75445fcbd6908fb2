/** What a store must do to be the authority of a cluster. */
import type { Stored } from '../../membership/tie-breaker-api.ts'

/**
 * A store for `cluster.authority`. Its functions reject if the store does not answer, refuses, or `signal` aborts. The
 * error's message goes into the log, so it should say what to do, and must contain no password.
 */
export interface Authority {
  /** Names the store in the log and on the dashboard. It must contain no password. */
  readonly name: string
  /** @internal No shard outlives the store's data. */
  readonly isLossless?: boolean
  /** Returns what is stored. An older state does no harm, but delays decisions. Each shard asks once a second. */
  read(signal: AbortSignal): Promise<Stored>
  /**
   * Stores `value`, but only if the revision is still that of `before`. Returns false if it is not. Of all calls with
   * the same `before`, at most one may return true, and only once the write would survive a crash of the store. If this
   * rejects, the write may have happened or not. If you do not know whether it has, reject, and do not send it again.
   * The revision must change with each write, even if the value stays the same.
   */
  replace(before: Stored, value: string, signal: AbortSignal): Promise<boolean>
  /** Closes connections. The server calls this when it stops, but only if it created the tie-breaker from a URL. */
  close?(): Promise<void>
}
