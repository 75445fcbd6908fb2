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

  /** A late tick may be earlier than the throw. */
  waits(key: Key, tick: number): boolean {
    const culprit = this.#culprits.size > 0 ? this.#culprits.get(key) : undefined
    return culprit !== undefined && tick < culprit.nextTick && tick >= culprit.nextTick - culprit.waitTicks
  }

  has(key: Key): boolean {
    return this.#culprits.has(key)
  }

  /** For culprits that can vanish unnoticed. Now and then, forgets those that have not run for 10 s since their wait. */
  forgetOld(tick: number): void {
    if (this.#culprits.size === 0 || tick % this.#maxTicks !== 0) return
    for (const [key, { nextTick }] of this.#culprits) if (tick >= nextTick + this.#maxTicks) this.#culprits.delete(key)
  }

  /** Call this when the code has run without a throw, or is gone. */
  forget(key: Key): void {
    if (this.#culprits.size > 0) this.#culprits.delete(key)
  }
}
