/**
 * The one rule for game code that throws again and again. Such a culprit runs again in the next tick, and waits twice as
 * long after each further throw in a row, up to 10 s. A run without a throw ends that.
 */

const MAX_WAIT_SECONDS = 10

export class BackOff<Key> {
  readonly #maxTicks: number
  readonly #culprits = new Map<Key, { readonly waitTicks: number; readonly nextTick: number }>()

  constructor(tickRate: number) {
    this.#maxTicks = MAX_WAIT_SECONDS * tickRate
  }

  get size(): number {
    return this.#culprits.size
  }

  /** Returns the tick in which the culprit runs again. */
  threw(key: Key, tick: number): number {
    const waitTicks = Math.min(this.#maxTicks, 2 * (this.#culprits.get(key)?.waitTicks ?? 0) || 1)
    this.#culprits.set(key, { waitTicks, nextTick: tick + waitTicks })
    return tick + waitTicks
  }

  waits(key: Key, tick: number): boolean {
    return this.#culprits.size > 0 && tick < (this.#culprits.get(key)?.nextTick ?? 0)
  }

  /** Call this when the code has run without a throw, or is gone. */
  forget(key: Key): void {
    if (this.#culprits.size > 0) this.#culprits.delete(key)
  }
}
