/** The default times for leases and failure detection. Benches and simulations use them too. */
import type { LeaseTimes } from './lease-rules.ts'

export const LEASE_TIMES: LeaseTimes = { leaseMs: 750, clockBound: 1.25 }
/** A calm cluster asks less often: see `lease-renewal-schedule.ts`. */
export const ASK_EVERY_MS = 100
export const EVIDENCE_MS = 2_000
