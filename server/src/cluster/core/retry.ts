/** Computes when to repeat messages that were not answered. */

export interface RetryState {
  /** When to send the message again, if it was not answered by then. */
  dueMs: number
  /** The delay before the message is repeated, in ms. It grows with each repetition. */
  retryMs: number
}

/**
 * Call this each time the message is sent. It sets when to send the message again. The delay doubles each time, up to
 * `maxRetryMs`.
 */
export function backOff(said: RetryState, maxRetryMs: number, nowMs: number): void {
  said.dueMs = nowMs + said.retryMs
  said.retryMs = Math.min(2 * said.retryMs, maxRetryMs)
}

/** When the first entry is due. Infinity if there are no entries. */
export function firstDue(entries: ReadonlyMap<unknown, { readonly dueMs: number }>): number {
  let next = Number.POSITIVE_INFINITY
  // This runs for a dozen maps after each message, and most are empty.
  if (entries.size > 0) for (const { dueMs } of entries.values()) next = Math.min(next, dueMs)
  return next
}
