/**
 * Decides whether rooms keep losing ticks. A tick is lost if its room is too far behind to catch up. A single stall does
 * not count, and the verdict changes only at two thresholds that lie far apart, so that it does not flap.
 */

/** The verdict is about this many whole seconds. */
const LOSS_WINDOW_S = 10
/** Rooms begin to count as losing if they lost this share of their ticks, in at least `MIN_SECONDS` different seconds. */
const LOSING_SHARE = 0.05
const MIN_SECONDS = 3
/** Rooms count as losing until the share is below this. */
const WELL_SHARE = 0.01

/** A share of lost ticks in words, such as `12 % of their ticks in the last 10 s`. */
export function lossText(share: number): string {
  return `${Math.round(100 * share)} % of their ticks in the last ${LOSS_WINDOW_S} s`
}

export class DroppedTickMonitor {
  /** How many ticks were lost since the start. */
  total = 0
  /** The ticks of each second of the window, as a ring. */
  readonly #ran = new Uint32Array(LOSS_WINDOW_S)
  readonly #lost = new Uint32Array(LOSS_WINDOW_S)
  #second = Number.NEGATIVE_INFINITY
  #slot = 0
  #share = 0
  readonly #onLosing: ((share: number) => void) | undefined

  /** `onLosing` is called when the rooms begin to count as losing. */
  constructor(onLosing?: (share: number) => void) {
    this.#onLosing = onLosing
  }

  /** Counts a tick that runs in the second of the last `advance`, and the ticks that were lost before it. */
  count(lost: number): void {
    this.#ran[this.#slot] = (this.#ran[this.#slot] ?? 0) + 1
    if (lost > 0) this.lose(lost)
  }

  /** Counts lost ticks only in `total`, because they say nothing about how busy the process is. */
  excuse(ticks: number): void {
    this.total += ticks
  }

  lose(ticks: number): void {
    this.total += ticks
    this.#lost[this.#slot] = (this.#lost[this.#slot] ?? 0) + ticks
  }

  /** Moves on to a second of the clock, and judges the seconds that have ended. */
  advance(second: number): void {
    const steps = Math.min(second - this.#second, LOSS_WINDOW_S + 1)
    if (steps <= 0) return
    this.#second = second
    for (let step = 0; step < steps; step++) {
      this.#judge()
      this.#slot = (this.#slot + 1) % LOSS_WINDOW_S
      this.#ran[this.#slot] = 0
      this.#lost[this.#slot] = 0
    }
  }

  /** The share of the window's ticks that were lost, if the rooms keep losing ticks. Else 0. */
  share(nowMs: number): number {
    this.advance(Math.floor(nowMs / 1000))
    return this.#share
  }

  #judge(): void {
    let ran = 0
    let lost = 0
    let seconds = 0
    for (let slot = 0; slot < LOSS_WINDOW_S; slot++) {
      const lostThen = this.#lost[slot] ?? 0
      ran += this.#ran[slot] ?? 0
      lost += lostThen
      if (lostThen > 0) seconds++
    }
    const share = lost / Math.max(1, ran + lost)
    const wasLosing = this.#share > 0
    const isLosing = wasLosing ? share >= WELL_SHARE : share >= LOSING_SHARE && seconds >= MIN_SECONDS
    this.#share = isLosing ? share : 0
    if (isLosing && !wasLosing) this.#onLosing?.(share)
  }
}
