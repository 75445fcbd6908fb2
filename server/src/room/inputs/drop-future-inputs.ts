import type { InputRing } from '@tickmesh/shared/internal'

/** Drops the inputs of `tick` and of all later ticks. */
export function dropInputsFrom(ring: InputRing, tick: number): void {
  for (let at = tick; at <= ring.newestTick; at++) {
    const slot = ring.find(at)
    if (slot >= 0) ring.ticks[slot] = -1
  }
  const oldest = tick - ring.capacity
  let newest = tick - 1
  while (newest >= oldest && ring.find(newest) < 0) newest--
  ring.newestTick = newest >= oldest ? newest : -1
}
