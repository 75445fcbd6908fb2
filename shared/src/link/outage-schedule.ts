/**
 * Decides at which random times a simulated network freezes. The time between freezes has an exponential distribution.
 * All times depend only on the seed and the settings, so the answer for a given time is always the same.
 */
import { hash32, SeededRandom } from '../math/random.ts'

/**
 * Freezes are computed in groups of this size. Each group has its own seed, so it can be computed without the earlier
 * ones.
 */
const FREEZES_PER_STRETCH = 256
/**
 * This number is mixed into the seed. Otherwise, freezes would use the same random numbers as other code with the same
 * seed.
 */
const SALT = 0x66_72_7a_65

export class OutageSchedule {
  readonly #seed: number
  #everyMs = Number.POSITIVE_INFINITY
  #lengthMs = 0
  #stretch = Number.NaN
  readonly #startsMs: number[] = []

  constructor(seed: number) {
    this.#seed = seed
  }

  /** `everyMs` is the mean time from the end of a freeze to the start of the next. Infinity turns freezes off. */
  set(everyMs: number, lengthMs: number): void {
    if (everyMs === this.#everyMs && lengthMs === this.#lengthMs) return
    this.#everyMs = everyMs
    this.#lengthMs = lengthMs
    this.#stretch = Number.NaN
  }

  /** If the network is frozen at `timeMs`, returns the end of that freeze. Otherwise returns `timeMs`. */
  endOf(timeMs: number): number {
    if (this.#everyMs === Number.POSITIVE_INFINITY) return timeMs
    const stretchMs = FREEZES_PER_STRETCH * (this.#everyMs + this.#lengthMs)
    const stretch = Math.floor(timeMs / stretchMs)
    if (stretch !== this.#stretch) this.#drawStretch(stretch, stretchMs)
    const startsMs = this.#startsMs
    let low = 0
    let high = startsMs.length
    while (low < high) {
      const middle = (low + high) >> 1
      if ((startsMs[middle] ?? 0) <= timeMs) low = middle + 1
      else high = middle
    }
    const startMs = startsMs[low - 1]
    return startMs === undefined || timeMs >= startMs + this.#lengthMs ? timeMs : startMs + this.#lengthMs
  }

  /**
   * Draws the freezes of one group. Each ends before the next group begins, because `endOf` looks at only one group.
   */
  #drawStretch(stretch: number, stretchMs: number): void {
    this.#stretch = stretch
    this.#startsMs.length = 0
    const random = new SeededRandom(hash32(this.#seed, SALT, stretch, 0))
    const lastMs = (stretch + 1) * stretchMs - this.#lengthMs
    let timeMs = stretch * stretchMs
    for (;;) {
      timeMs += -Math.log(1 - random.next()) * this.#everyMs
      if (timeMs > lastMs) return
      this.#startsMs.push(timeMs)
      timeMs += this.#lengthMs
    }
  }
}
