/** Repeats a request while the database is away, for a client that waits to get in. */
import type { TickTimer } from '../tick/tick-timer.ts'
import { databaseUnavailable, type Given, type Operation, type Result, type Store } from './store-api.ts'

const AGAIN_MS = 250

export interface RetryOptions {
  readonly timer: TickTimer
  readonly untilMs: number
  /** Aborted when the client has gone. */
  readonly signal: { readonly aborted: boolean }
}

/** Rejects with NOT_READY when the time is over. Doing the operation twice must be harmless. */
export function requestWithRetry<Name extends Operation>(
  database: Store,
  name: Name,
  given: Given<Name>,
  { timer, untilMs, signal }: RetryOptions,
): Promise<Result<Name>> {
  return new Promise((resolve, reject) => {
    const cancel = timer.wakeAt(untilMs, () => reject(databaseUnavailable()), false, true)
    const ask = (): void =>
      database.ask(name, given, (answer) => {
        const againMs = timer.nowMs() + AGAIN_MS
        if (answer.ok || signal.aborted) cancel()
        if (answer.ok) resolve(answer.result)
        else if (signal.aborted) reject(databaseUnavailable())
        else if (againMs < untilMs) timer.wakeAt(againMs, ask, false, true)
      })
    ask()
  })
}
