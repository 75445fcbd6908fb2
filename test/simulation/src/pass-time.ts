import type { TickTimer } from '@tickmesh/server/host'
import type { VirtualScheduler } from '@tickmesh/shared/internal'

/** Virtual time advances in steps of 5 ms. Between two steps, the callbacks of resolved promises run. */
const STEP_MS = 5
/**
 * How often the callbacks of promises get to run between two steps. Once is not enough, because a callback may resolve
 * another promise.
 */
const PROMISE_TURNS = 8

export async function passUntil(time: VirtualScheduler, timeMs: number, stepMs = STEP_MS): Promise<void> {
  while (time.now() < timeMs) {
    time.runUntil(Math.min(timeMs, time.now() + stepMs))
    for (let turn = 0; turn < PROMISE_TURNS; turn++) await undefined
  }
}

/** Lets time pass until `isSo`, which is asked every `lookMs`. Returns false if that takes longer than `withinMs`. */
export async function comesTrue(
  time: VirtualScheduler,
  withinMs: number,
  isSo: () => boolean,
  lookMs = 10,
): Promise<boolean> {
  const untilMs = time.now() + withinMs
  while (!isSo()) {
    if (time.now() >= untilMs) return false
    await passUntil(time, time.now() + lookMs)
  }
  return true
}

/** Waits on a server's timer. In a process that has died, it never resolves. */
export function sleep(timer: TickTimer, ms: number): Promise<void> {
  return new Promise((resolve) => timer.wakeAt(timer.nowMs() + ms, resolve))
}
