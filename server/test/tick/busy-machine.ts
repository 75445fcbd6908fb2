/** A clock with timers on which work takes time, so that a process can be busy all the time. */
import type { TickTimer } from '../../src/tick/tick-timer.ts'

/** A turn of the event loop takes this long. */
const TURN_MS = 0.02

export class BusyMachine implements TickTimer {
  wakes = 0
  /** The longest time in which the process could not read its sockets. */
  longestRunMs = 0
  #nowMs = 0
  readonly #timers = new Set<{ readonly timeMs: number; readonly run: () => void }>()

  nowMs(): number {
    return this.#nowMs
  }

  work(ms: number): void {
    this.#nowMs += ms
  }

  wakeAt(timeMs: number, run: () => void): () => void {
    const timer = { timeMs: Math.max(timeMs, this.#nowMs), run }
    this.#timers.add(timer)
    return () => void this.#timers.delete(timer)
  }

  pass(ms: number): void {
    const untilMs = this.#nowMs + ms
    while (this.#nowMs < untilMs) {
      const [next] = [...this.#timers].sort((a, b) => a.timeMs - b.timeMs)
      if (next === undefined || next.timeMs > untilMs) break
      this.#timers.delete(next)
      const startMs = Math.max(this.#nowMs + TURN_MS, next.timeMs)
      this.#nowMs = startMs
      this.wakes++
      next.run()
      this.longestRunMs = Math.max(this.longestRunMs, this.#nowMs - startMs)
    }
    this.#nowMs = Math.max(this.#nowMs, untilMs)
  }
}
