/**
 * Computes exact quantiles of the values that were added in the last `windowMs`. If there are more than `capacity`
 * values, the oldest are dropped earlier.
 */
import { FULL_TEXTS } from '#texts'
import { usageError } from '../errors/usage-error.ts'

export class WindowedQuantile {
  readonly #windowMs: number
  /** Ring buffer of the values, in the order of arrival. `#timesMs` has their times. */
  readonly #values: Float64Array
  readonly #timesMs: Float64Array
  readonly #sorted: Float64Array
  #first = 0
  #count = 0

  constructor(capacity: number, windowMs: number) {
    if (!(capacity >= 1 && capacity <= 4096) || !(windowMs > 0)) {
      throw usageError(
        'BAD_ARGUMENT',
        'the size of a window',
        FULL_TEXTS && [
          `cannot keep a window of ${capacity} values and ${windowMs} ms.`,
          'Choose 1 to 4096 values, and a time above 0.',
        ],
      )
    }
    this.#windowMs = windowMs
    this.#values = new Float64Array(capacity)
    this.#timesMs = new Float64Array(capacity)
    this.#sorted = new Float64Array(capacity)
  }

  get count(): number {
    return this.#count
  }

  /** `nowMs` must never go back. NaN is ignored. */
  add(nowMs: number, value: number): void {
    if (Number.isNaN(value)) return
    this.expire(nowMs)
    const capacity = this.#values.length
    if (this.#count === capacity) this.#dropOldest()
    const at = (this.#first + this.#count) % capacity
    this.#values[at] = value
    this.#timesMs[at] = nowMs
    const place = this.#placeOf(value)
    this.#sorted.copyWithin(place + 1, place, this.#count)
    this.#sorted[place] = value
    this.#count++
  }

  /** Drops the values that are older than the window. `add` does this, too. */
  expire(nowMs: number): void {
    while (this.#count > 0 && (this.#timesMs[this.#first] ?? 0) < nowMs - this.#windowMs) this.#dropOldest()
  }

  /**
   * Returns the quantile `q` (0 to 1): 0.5 gives the median, and 1 the largest value. Returns `whenEmpty` if there are
   * no values.
   */
  quantile(q: number, whenEmpty = 0): number {
    if (this.#count === 0) return whenEmpty
    const rank = Math.ceil(q * this.#count) - 1
    return this.#sorted[rank < 0 ? 0 : rank >= this.#count ? this.#count - 1 : rank] ?? whenEmpty
  }

  min(whenEmpty = 0): number {
    return this.quantile(0, whenEmpty)
  }

  max(whenEmpty = 0): number {
    return this.quantile(1, whenEmpty)
  }

  /** Returns the largest value for `rank` 0, the second largest for 1, and so on. NaN if there are too few values. */
  fromTop(rank: number): number {
    return rank < this.#count ? (this.#sorted[this.#count - 1 - rank] ?? Number.NaN) : Number.NaN
  }

  clear(): void {
    this.#count = 0
    this.#first = 0
  }

  #dropOldest(): void {
    const place = this.#placeOf(this.#values[this.#first] ?? 0)
    this.#sorted.copyWithin(place, place + 1, this.#count)
    this.#first = (this.#first + 1) % this.#values.length
    this.#count--
  }

  /** Returns the first index in `#sorted` whose value is at least `value`. */
  #placeOf(value: number): number {
    let low = 0
    let high = this.#count
    while (low < high) {
      const middle = (low + high) >> 1
      if ((this.#sorted[middle] ?? 0) < value) low = middle + 1
      else high = middle
    }
    return low
  }
}
