/** How long a failed effect waits. Its id spreads the attempts of effects that have failed together, without a random source. */
import { hash32, hashText } from '@tickmesh/shared/internal'

const FIRST_RETRY_MS = 1_000
const MAX_RETRY_MS = 30_000
/** A wrong unit must not put a payout off for years. */
const MAX_NAMED_MS = 3_600_000

/** An `error` with `retryAfterMs` names the wait. */
export function retryDelayMs(id: string, earlierFailures: number, error: unknown): number {
  const jitter = (hash32(hashText(id), earlierFailures, 0, 0) >>> 0) / 2 ** 32
  const namedMs = namedWaitMs(error)
  if (namedMs === undefined)
    return Math.round(Math.min(MAX_RETRY_MS, FIRST_RETRY_MS * 2 ** earlierFailures) * (1 - jitter / 2))
  const waitMs = Math.min(MAX_NAMED_MS, Math.max(FIRST_RETRY_MS, namedMs))
  return Math.ceil(waitMs + jitter * Math.min(waitMs / 2, MAX_RETRY_MS))
}

function namedWaitMs(error: unknown): number | undefined {
  try {
    const ms: unknown = Reflect.get(Object(error), 'retryAfterMs')
    // A missing header often becomes 0 or NaN.
    return typeof ms === 'number' && ms > 0 ? ms : undefined
  } catch {
    return undefined
  }
}
