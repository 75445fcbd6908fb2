/** Divides time into periods, and keeps only the smallest value of each. Old periods are dropped. */

export class WindowedMinimum {
  readonly #timesMs: Float64Array
  readonly #values: Float64Array
  /** The period of each value: its time divided by `#stretchMs`, rounded down. */
  readonly #stretches: Float64Array
  readonly #stretchMs: number
  #newest = Number.NEGATIVE_INFINITY

  constructor(slots: number, stretchMs: number) {
    this.#timesMs = new Float64Array(slots)
    this.#values = new Float64Array(slots)
    this.#stretches = new Float64Array(slots).fill(Number.NEGATIVE_INFINITY)
    this.#stretchMs = stretchMs
  }

  /** Returns false if the value's period has a smaller one, so that nothing changes. */
  add(timeMs: number, value: number): boolean {
    const stretch = Math.floor(timeMs / this.#stretchMs)
    const slots = this.#stretches.length
    const slot = ((stretch % slots) + slots) % slots
    if (this.#stretches[slot] === stretch && value > (this.#values[slot] ?? 0)) return false
    this.#stretches[slot] = stretch
    this.#timesMs[slot] = timeMs
    this.#values[slot] = value
    this.#newest = stretch
    return true
  }

  /** False if there is no value at this index, or if it is too old compared with the newest value. */
  holds(slot: number): boolean {
    return (this.#stretches[slot] ?? 0) > this.#newest - this.#stretches.length
  }

  timeMs(slot: number): number {
    return this.#timesMs[slot] ?? 0
  }

  value(slot: number): number {
    return this.#values[slot] ?? 0
  }

  /**
   * Returns the smallest value, or infinity if there are none. Each value first grows by `growth` for every millisecond
   * of its age.
   */
  min(nowMs: number, growth: number): number {
    let min = Number.POSITIVE_INFINITY
    for (let slot = 0; slot < this.#stretches.length; slot++) {
      if (this.holds(slot)) min = Math.min(min, this.value(slot) + (nowMs - this.timeMs(slot)) * growth)
    }
    return min
  }

  clear(): void {
    this.#stretches.fill(Number.NEGATIVE_INFINITY)
    this.#newest = Number.NEGATIVE_INFINITY
  }
}
