/** A clock with timers on which work takes time, so that a process can be busy all the time. */
import type { TickTimer } from '../../src/tick/tick-timer.ts'

/** A turn of the event loop takes this long. */
const TURN_MS = 0.02
const QUOTA_PERIOD_MS = 100

export class BusyMachine implements TickTimer {
  wakes = 0
  /** The longest time in which the process could not read its sockets. */
  longestRunMs = 0
  /** The process stands still from this far into each period of a CPU quota, because its other threads have used it up. */
  throttledFromMs = QUOTA_PERIOD_MS
  /** The CPU time that the process gets in each period. Work beyond it waits for the next period. */
  quotaMs = Number.POSITIVE_INFINITY
  /** Timers fire only at multiples of this time, unless it is 0. */
  timerStepMs = 0
  #usedMs = 0
  #usedPeriod = 0
  #idleMs = 0
  #nowMs = 0
  readonly #timers = new Set<{ readonly timeMs: number; readonly run: () => void }>()

  nowMs(): number {
    return this.#nowMs
  }

  /** As in Node, this includes the time for which a waiting process was throttled. */
  waitedMs(): number {
    return this.#idleMs
  }

  work(ms: number): void {
    if (this.throttledFromMs === QUOTA_PERIOD_MS && this.quotaMs === Number.POSITIVE_INFINITY) this.#nowMs += ms
    else this.#workThrottled(ms)
  }

  #workThrottled(ms: number): void {
    for (let leftMs = ms; leftMs > 0;) {
      const period = Math.floor(this.#nowMs / QUOTA_PERIOD_MS)
      if (period !== this.#usedPeriod) [this.#usedPeriod, this.#usedMs] = [period, 0]
      const untilThrottledMs = period * QUOTA_PERIOD_MS + this.throttledFromMs - this.#nowMs
      const runMs = Math.max(0, Math.min(leftMs, untilThrottledMs, this.quotaMs - this.#usedMs))
      leftMs -= runMs
      this.#usedMs += runMs
      this.#nowMs = leftMs > 0 ? (period + 1) * QUOTA_PERIOD_MS : this.#nowMs + runMs
    }
  }

  #waitUntil(timeMs: number): void {
    const intoMs = timeMs % QUOTA_PERIOD_MS
    const wokenMs = intoMs > this.throttledFromMs ? timeMs - intoMs + QUOTA_PERIOD_MS : timeMs
    this.#idleMs += Math.max(0, wokenMs - this.#nowMs)
    this.#nowMs = Math.max(this.#nowMs, wokenMs)
  }

  wakeAt(timeMs: number, run: () => void): () => void {
    const stepMs = timeMs > this.#nowMs ? this.timerStepMs : 0
    const timer = { timeMs: stepMs > 0 ? Math.ceil(timeMs / stepMs) * stepMs : Math.max(timeMs, this.#nowMs), run }
    this.#timers.add(timer)
    return () => void this.#timers.delete(timer)
  }

  pass(ms: number): void {
    const untilMs = this.#nowMs + ms
    while (this.#nowMs < untilMs) {
      const [next] = [...this.#timers].sort((a, b) => a.timeMs - b.timeMs)
      if (next === undefined || next.timeMs > untilMs) break
      this.#timers.delete(next)
      this.#nowMs += TURN_MS
      this.#waitUntil(next.timeMs)
      const startMs = this.#nowMs
      this.wakes++
      next.run()
      this.longestRunMs = Math.max(this.longestRunMs, this.#nowMs - startMs)
    }
    this.#waitUntil(untilMs)
  }
}
