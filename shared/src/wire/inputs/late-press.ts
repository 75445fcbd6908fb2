/** Which held inputs a step reads beside a press that is applied late. The server and the client must agree on it. */
import type { InputRing } from './input-ring.ts'

/** No hand presses a button in this many ticks in a row. */
const RUN_TICKS = 4

/**
 * True if the press gets the held inputs of its own tick, such as its aim. `stampAt` is the index of its view stamp.
 *
 * A press that repeats in each tick gets the newest held inputs instead. Such presses never catch up, because a tick applies
 * those of only one input. So the player would steer with a delay until they end.
 */
export function usesOwnHeldInputs(ring: InputRing, slot: number, stampAt: number): boolean {
  for (let back = 1; back < RUN_TICKS; back++) {
    const earlier = ring.find((ring.ticks[slot] ?? 0) - back)
    // Only an input with this press has a view stamp for it.
    if (earlier < 0 || ring.stamps[stampAt + (earlier - slot) * ring.stampWidth] === -1) return true
  }
  return false
}
