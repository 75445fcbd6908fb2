/**
 * Measures how late this process's timers fire. On a busy machine they are late, and measurements in real time are
 * unreliable.
 */
import { styleText } from 'node:util'
import { percentile, round } from '../figures.ts'
import { progress } from '../report.ts'

const EVERY_MS = 7
/** If the 99th percentile of the timers' lateness is above this, the machine is too busy to measure in real time. */
export const LATE_TIMERS_MS = 4

/** Starts measuring. Call the returned function to stop and get the 99th percentile in ms. */
export function watchTimers(): () => number {
  const lateness: number[] = []
  let timer: NodeJS.Timeout
  const next = (): void => {
    const dueMs = performance.now() + EVERY_MS
    timer = setTimeout(() => {
      lateness.push(performance.now() - dueMs)
      next()
    }, EVERY_MS)
  }
  next()
  return () => {
    clearTimeout(timer)
    return percentile(lateness, 0.99)
  }
}

export function judgeTimers(lateMs: number | undefined): void {
  if (lateMs === undefined) return
  const text = `this machine's timers fired up to ${round(lateMs, 2)} ms late (p99)`
  if (lateMs <= LATE_TIMERS_MS) progress(text)
  else
    console.log(`  ${styleText('yellow', `${text}. It is too busy, so the figures over real sockets are unreliable`)}`)
}
