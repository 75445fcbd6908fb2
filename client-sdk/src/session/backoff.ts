/**
 * The wait before the next attempt to reconnect: exponential backoff with random jitter (M. Brooker, "Exponential
 * Backoff And Jitter", 2015), so that a thousand players who lost the same server do not return in waves. The longest
 * waits are shorter if the room has standbys, because one of them takes over within about a second.
 */
const FIRST_MS = 250
const MAX_MS = 5_000
const STANDBY_FIRST_MS = 100
const STANDBY_MAX_MS = 1_600

/** Wait before an attempt, in ms. `random` is from 0 to below 1; `isProtected` means that there are standbys. */
export function backoffMs(attempt: number, random: number, isProtected = false): number {
  if (attempt === 0) return 0
  if (isProtected) return (0.5 + random / 2) * Math.min(STANDBY_MAX_MS, STANDBY_FIRST_MS * 2 ** (attempt - 1))
  return random * Math.min(MAX_MS, FIRST_MS * 2 ** (attempt - 1))
}
