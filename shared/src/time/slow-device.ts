/** A simulated slow device: each display frame blocks the client's main thread, so its timers and messages wait. */
import { NetError } from '../errors/error.ts'
import type { Scheduler } from './scheduler.ts'

export const SLOW_FRAME_MS = 30
/** Not quite 30 frames a second, so that frames drift against the server's ticks, as on a real device. */
export const SLOW_DISPLAY_HZ = 29.9

/** Throws BAD_ARGUMENT for an unknown device. */
export function isSlowDevice(device: unknown): device is 'slow' {
  if (device === undefined || device === 'slow') return device === 'slow'
  throw new NetError(
    'BAD_ARGUMENT',
    `There is no simulated device "${device}".`,
    'Use "slow", or leave the option out.',
  )
}

/** The timers of a slow device in virtual time. A timer that is due during a frame runs when the frame ends. */
export function slowScheduler(scheduler: Scheduler): Scheduler {
  const periodMs = 1000 / SLOW_DISPLAY_HZ
  return {
    now: () => scheduler.now(),
    at(timeMs, run) {
      const dueMs = Math.max(timeMs, scheduler.now())
      const frameMs = Math.floor(dueMs / periodMs) * periodMs
      return scheduler.at(dueMs > frameMs ? Math.max(dueMs, frameMs + SLOW_FRAME_MS) : dueMs, run)
    },
  }
}
