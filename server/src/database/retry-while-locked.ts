/** Repeats an operator's request until rooms have released its rows, or have proved dead. */

import { DatabaseClock, SILENT_MS } from '../features/saves/save-lock-timeout.ts'
import type { Requests } from '../store/database.ts'
import type { Silence } from '../store/store-api.ts'
import type { TickTimer } from '../tick/tick-timer.ts'

const WAIT_MS = SILENT_MS + 10_000

/**
 * `attempt` returns true when it is done. It may evict runs by `silence`. Returns false on timeout.
 *
 * This is stricter than a server's `Contact`: a command cannot know whether the database was down just before it started,
 * so it watches the whole silence itself. A database error ends the wait.
 */
export async function retryWhileLocked(
  database: Requests,
  timer: TickTimer,
  retryMs: number,
  attempt: (silence: Silence) => Promise<boolean>,
): Promise<boolean> {
  const startMs = timer.nowMs()
  const clock = new DatabaseClock()
  for (;;) {
    const waitedMs = timer.nowMs() - startMs
    const silence = waitedMs >= SILENT_MS ? { silentMs: SILENT_MS, clockMs: clock.expectedMs(timer.nowMs()) } : {}
    if (await attempt(silence)) return true
    if (waitedMs >= WAIT_MS) return false
    const { clockMs } = await database.request('renew', { runs: [] })
    clock.read(timer.nowMs(), clockMs)
    await new Promise<void>((resolve) => timer.wakeAt(timer.nowMs() + retryMs, resolve))
  }
}
