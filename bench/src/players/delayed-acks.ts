/**
 * Gives a simulated player a round trip without timers or copies of messages. A real client makes up for its round trip
 * by sending inputs earlier, so all that the server sees of it is that the inputs acknowledge older snapshots.
 */

/** Enough for a round trip of 250 ms at 120 snapshots a second. */
const CAPACITY = 32

export class DelayedAcks {
  /** The newest snapshot that has reached the player, or -1. */
  tick = -1
  /** The newest input that this snapshot confirms. */
  confirmedTick = -1
  arrivedAtMs = 0
  readonly #roundTripMs: number
  readonly #ticks = new Int32Array(CAPACITY)
  readonly #confirmedTicks = new Int32Array(CAPACITY)
  readonly #dueAtMs = new Float64Array(CAPACITY)
  #added = 0
  #arrived = 0

  constructor(roundTripMs: number) {
    this.#roundTripMs = roundTripMs
  }

  /** If too many snapshots are on their way, the oldest is never acknowledged. A later one covers it. */
  add(tick: number, confirmedTick: number, nowMs: number): void {
    const slot = this.#added++ % CAPACITY
    this.#arrived = Math.max(this.#arrived, this.#added - CAPACITY)
    this.#ticks[slot] = tick
    this.#confirmedTicks[slot] = confirmedTick
    this.#dueAtMs[slot] = nowMs + this.#roundTripMs
  }

  advance(nowMs: number): void {
    for (; this.#arrived < this.#added; this.#arrived++) {
      const slot = this.#arrived % CAPACITY
      const dueAtMs = this.#dueAtMs[slot] ?? 0
      if (dueAtMs > nowMs) return
      this.tick = this.#ticks[slot] ?? -1
      this.confirmedTick = this.#confirmedTicks[slot] ?? -1
      this.arrivedAtMs = dueAtMs
    }
  }
}
