/** Replays one direction of a Mahimahi trace. At each of its times, the link can deliver one full packet's bytes. */
import type { DelayTrace } from '@tickmesh/shared/internal'

const BYTES_PER_OPPORTUNITY = 1_500
/** The format has no propagation delay. This is the base delay of the profiles. */
export const BASE_MS = 20

/** The trace repeats after its last time, which must be above 0. Packets must be passed in the order of their times. */
export function mahimahiLink(timesMs: readonly number[], startMs: number): DelayTrace {
  const { length } = timesMs
  const loopMs = timesMs.at(-1) ?? 1
  const timeOf = (index: number) => startMs + Math.floor(index / length) * loopMs + (timesMs[index % length] ?? 0)
  /** The opportunity that the last packet ended in, and how much of it is taken. */
  let index = 0
  let usedBytes = 0
  return (timeMs, byteLength) => {
    for (; timeOf(index) < timeMs; index++) usedBytes = 0
    for (usedBytes += byteLength; usedBytes > BYTES_PER_OPPORTUNITY; index++) usedBytes -= BYTES_PER_OPPORTUNITY
    return timeOf(index) - timeMs + BASE_MS
  }
}
