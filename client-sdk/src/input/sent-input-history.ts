/** Remembers when each of the newest 256 inputs was sent, and how far ahead of the server's clock it was made. */
import type { ClockSync } from '../clock-sync/clock-sync.ts'

const KEPT = 256
/** `leadUpTo` looks back at most this many ticks from the newest input of a report. */
const MAX_TOLD = 32

export class SentInputHistory {
  readonly #ticks = new Float64Array(KEPT).fill(-1)
  readonly #timesMs = new Float64Array(KEPT).fill(Number.NaN)
  readonly #leadsMs = new Float64Array(KEPT)
  /** The newest tick that `leadUpTo` has looked at. */
  #sentTick = -1
  /** How many inputs the last call of `leadUpTo` looked at. */
  sentInputs = 0
  /**
   * Inputs up to this tick are not sent any more: a stall has made them so late that the server might
   * refuse their presses. Press counters are totals, so the next input carries these presses.
   */
  withheldTick = -1
  /** Set this before a change of links. This input is sent even if it is withheld, so that the server refuses its presses. */
  expiredTick = -1

  add(tick: number, nowMs: number, leadMs: number): void {
    const slot = tick & (KEPT - 1)
    this.#ticks[slot] = tick
    this.#timesMs[slot] = nowMs
    this.#leadsMs[slot] = leadMs
  }

  /** Forgets when inputs were sent. Those times were measured on the old link and say nothing about the new one. */
  forget(): void {
    this.#timesMs.fill(Number.NaN)
  }

  /** Returns when an input was sent, or NaN if that is unknown. `echo` is the input's tick modulo 256. */
  sentAt(echo: number): number {
    return this.#timesMs[echo & (KEPT - 1)] ?? Number.NaN
  }

  /**
   * Returns how far ahead of the server's clock the client made its inputs: the smallest value since the last call, up
   * to the input of `newestTick`. NaN if the client's clock may have been wrong.
   */
  leadUpTo(newestTick: number, clock: ClockSync): number {
    let min = Number.POSITIVE_INFINITY
    this.sentInputs = 0
    for (let tick = Math.max(this.#sentTick + 1, newestTick - MAX_TOLD); tick <= newestTick; tick++) {
      const slot = tick & (KEPT - 1)
      if (this.#ticks[slot] !== tick) continue
      const leadMs = clock.isSettled(this.#timesMs[slot] ?? 0) ? (this.#leadsMs[slot] ?? 0) : Number.NaN
      min = Math.min(min, leadMs)
      this.sentInputs++
    }
    if (newestTick > this.#sentTick) this.#sentTick = newestTick
    return Number.isFinite(min) ? min : Number.NaN
  }
}
