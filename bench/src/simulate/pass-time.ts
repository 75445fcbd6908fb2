import type { VirtualScheduler } from '@tickmesh/shared/internal'

/** Virtual time advances in steps of 5 ms. Between two steps, the callbacks of resolved promises run. */
const STEP_MS = 5
/**
 * How often the callbacks of promises get to run between two steps. Once is not enough, because a callback may resolve
 * another promise.
 */
const PROMISE_TURNS = 8

export async function passUntil(time: VirtualScheduler, timeMs: number): Promise<void> {
  while (time.now() < timeMs) {
    time.runUntil(Math.min(timeMs, time.now() + STEP_MS))
    for (let turn = 0; turn < PROMISE_TURNS; turn++) await undefined
  }
}
