/** A network whose delay changes over time: a recording, or a generated profile. `Impairment` replays it. */

/** The one-way delay of a packet that is sent at `timeMs`. Infinity if the packet is lost. */
export type DelayTrace = (timeMs: number, byteLength: number) => number

/** Starts a replay at `startMs`. `up` leads to the server. */
export type NetworkTrace = (seed: number, startMs: number) => { readonly up: DelayTrace; readonly down: DelayTrace }

export const TRACE_STEP_MS = 10

/** Replays one delay for each `TRACE_STEP_MS`, in a loop. */
export function loopDelays(delaysMs: ArrayLike<number>, startMs: number): DelayTrace {
  return (timeMs) => delaysMs[Math.floor((timeMs - startMs) / TRACE_STEP_MS) % delaysMs.length] ?? 0
}
