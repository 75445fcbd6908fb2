/** How long a room waits for its removed shard. Its coordinator, its standbys and the shard's siblings all use this time. */
import { RESTART_MS } from '../host/restart-persistence-api.ts'
import { DEFAULT_HANG_MS } from '../platform/hang-limit.ts'

/** What a supervisor gets to start a process again, and the shard to rejoin. */
const REJOIN_MS = 20_000

/** The watchdog first has to end a shard that hangs. No room waits for longer than its clients do. */
export function returnMsOf(hangMs: number | undefined): number {
  return Math.min((hangMs || DEFAULT_HANG_MS) + REJOIN_MS, RESTART_MS)
}
