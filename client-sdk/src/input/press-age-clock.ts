/**
 * Tells how old a press is. A press ages only while both the server and this client run, so only the network can
 * make it expire. A stalled server postpones the match, which stops match time. This class adds up the stalls during
 * which match time runs on: those of the client, and those of a server whose room is idle.
 */
import type { InputRing } from '@tickmesh/shared/internal'
import type { ClientHost } from '../platform/client-host.ts'

/** Timers and key events may be this late without a stall. So presses also age on a device with long frames. */
const SLACK_MS = 50
/** A longer gap is no stall: the device slept, or the player used another app. */
const MAX_STALL_MS = 10_000
/** The server's credit for long waits returns at this rate. */
const FORGET_RATE = 0.05

export class PressAgeClock {
  /** The length of all stalls so far. */
  stalledMs = 0
  /** The same, less the time for which the server will wait again by now. */
  recentStalledMs = 0
  /** The newest input that was made before the last stall. */
  stallTick = -1
  /** `stalledMs` when each input was made, by its slot in the ring. */
  readonly #stalledAtInput: Float64Array
  readonly #inputs: InputRing
  readonly #host: ClientHost
  readonly #tickMs: number
  #ranMs = Number.NaN
  #resumedMs = Number.NEGATIVE_INFINITY

  constructor(inputs: InputRing, host: ClientHost, tickMs: number) {
    this.#stalledAtInput = new Float64Array(inputs.capacity)
    this.#inputs = inputs
    this.#host = host
    this.#tickMs = tickMs
  }

  /**
   * Call this at least once per tick. Returns true if a stall has just ended. `nowMs` is the estimated server time, so
   * that a correction of that estimate ages no press either.
   */
  observe(nowMs: number): boolean {
    const stallMs = nowMs - this.#ranMs - this.#tickMs - SLACK_MS
    if (nowMs > this.#ranMs)
      this.recentStalledMs = Math.max(0, this.recentStalledMs - (nowMs - this.#ranMs) * FORGET_RATE)
    this.#ranMs = nowMs
    // Browsers delay the timers of hidden pages on purpose.
    if (stallMs > 0 && stallMs < MAX_STALL_MS && !this.#host.isAway()) {
      this.addStall(stallMs)
      this.#resumedMs = nowMs
    }
    return nowMs - this.#resumedMs < SLACK_MS
  }

  /** The last `ms` do not count for the age of presses. */
  addStall(ms: number): void {
    this.stalledMs += Math.max(0, ms)
    this.recentStalledMs += Math.max(0, ms)
    this.stallTick = this.#inputs.newestTick
  }

  inputMade(tick: number): void {
    this.#stalledAtInput[this.#inputs.find(tick)] = this.stalledMs
  }

  /** Returns the newest input that is older than `oldestTick` even without the stalls since, or -1. */
  expiredTick(oldestTick: number): number {
    const inputs = this.#inputs
    for (let tick = Math.min(inputs.newestTick, oldestTick); tick > inputs.newestTick - inputs.capacity; tick--) {
      const slot = inputs.find(tick)
      if (slot >= 0 && tick + (this.stalledMs - (this.#stalledAtInput[slot] ?? 0)) / this.#tickMs < oldestTick)
        return tick
    }
    return -1
  }
}
