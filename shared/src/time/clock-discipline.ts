/**
 * A clock that follows the estimated time of another machine. It corrects small errors by running slightly faster or
 * slower, so that time does not jump, and only jumps when the error is large.
 */

/**
 * The clock runs at most 2 % faster or slower than real time. A change of speed is visible from about 5 %. At 2 %, an
 * error of 20 ms is gone in a second.
 */
export const MAX_SLEW = 0.02
/**
 * The clock's speed is chosen so that an error would be gone after this time. With a shorter time, the clock would
 * follow the noise of the measurements.
 */
const SLEW_TIME_MS = 1_000
/**
 * A larger error makes the clock jump. NTP uses the same limit. Correcting 128 ms gradually takes over six seconds,
 * which is worse for a player than one jump.
 */
export const STEP_MS = 128

export type ClockAdjustment = 'slewed' | 'stepped'

export class ClockDiscipline {
  readonly #maxSlew: number
  readonly #slewTimeMs: number
  /** The last update: the local time, and the server's time at that moment. */
  #localMs = Number.NaN
  #serverMs = Number.NaN
  #rate = 1
  #slew = 0
  #errorMs = 0
  #steps = 0

  constructor(maxSlew = MAX_SLEW, slewTimeMs = SLEW_TIME_MS) {
    this.#maxSlew = maxSlew
    this.#slewTimeMs = slewTimeMs
  }

  /** False before the first update, when the time is not known yet. */
  get ready(): boolean {
    return !Number.isNaN(this.#serverMs)
  }

  /** How often the clock jumped, not counting when it was first set. */
  get steps(): number {
    return this.#steps
  }

  /**
   * How much faster than normal the clock runs now to correct an error, as a fraction from -maxSlew to maxSlew.
   * Negative if it runs slower.
   */
  get slew(): number {
    return this.#slew
  }

  /**
   * The server's time when our clock shows `localMs`. NaN before the first update. For times before the last update, it
   * returns the time at that update.
   */
  serverNow(localMs: number): number {
    const passedMs = Math.max(0, localMs - this.#localMs)
    return this.#serverMs + passedMs * this.#rate + this.#slewedMs(passedMs)
  }

  /**
   * Corrects the clock. `offsetMs` says how far the server's clock is ahead, and `driftPpm` how much faster it runs.
   * Call this several times within the time over which it corrects an error.
   */
  update(localMs: number, offsetMs: number, driftPpm = 0): ClockAdjustment {
    const truthMs = localMs + offsetMs
    if (Number.isNaN(truthMs)) return 'slewed'
    const nowMs = this.serverNow(localMs)
    const errorMs = truthMs - nowMs
    // Before the first update the error is NaN, so the clock jumps.
    const slews = Math.abs(errorMs) <= STEP_MS
    if (!slews && this.ready) this.#steps++
    this.#localMs = localMs
    this.#serverMs = slews ? nowMs : truthMs
    this.#rate = 1 + driftPpm * 1e-6
    this.#errorMs = slews ? errorMs : 0
    this.#slew = Math.max(-this.#maxSlew, Math.min(this.#maxSlew, this.#errorMs / this.#slewTimeMs))
    return slews ? 'slewed' : 'stepped'
  }

  /**
   * Call this when the local clock was set from `fromMs` to `toMs`. The server's time then continues without a jump.
   */
  onLocalStep(fromMs: number, toMs: number): void {
    const passedMs = Math.max(0, fromMs - this.#localMs)
    this.#serverMs = this.serverNow(fromMs)
    this.#errorMs -= this.#slewedMs(passedMs)
    this.#localMs = toMs
  }

  #slewedMs(passedMs: number): number {
    const slewedMs = passedMs * this.#slew
    return Math.abs(slewedMs) < Math.abs(this.#errorMs) ? slewedMs : this.#errorMs
  }
}
