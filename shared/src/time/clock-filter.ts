/**
 * Estimates how far another machine's clock is ahead of ours, from exchanges of four timestamps as in NTP (RFC 5905
 * section 8).
 *
 * A message never arrives before it was sent, so each exchange gives a lower and an upper limit for this offset. The
 * estimate is the middle between the tightest limits of the last ten seconds. An exchange that contradicts the others
 * is ignored, unless three in a row agree: then they replace all older ones. docs/internals/clock.md has the sources.
 */
import { WindowedMinimum } from './windowed-minimum.ts'

/** All values but the drift are in milliseconds. */
export interface ClockEstimate {
  /** How far the other clock is ahead of ours. */
  readonly offsetMs: number
  /** Round-trip time of the fastest messages in the last ten seconds. */
  readonly delayMs: number
  /** Smoothed mean deviation of the round trip (RTTVAR in RFC 6298). */
  readonly jitterMs: number
  /** How much faster the other clock runs, in parts per million. Undefined for about the first 30 seconds. */
  readonly driftPpm: number | undefined
  /** Largest possible error of `offsetMs`: half of `delayMs`. */
  readonly errorBoundMs: number
}

/** The best exchange of ten seconds survives bursts of delay. Older ones are worth less than the drift costs. */
const SLOT_MS = 1_000
const SLOTS = 10
/** The drift is measured over five minutes, because a crystal's speed changes within minutes. */
const LONG_SLOT_MS = 10_000
const LONG_SLOTS = 30
/** The drift is only measured if at least this many slots of LONG_SLOT_MS have samples. */
const DRIFT_MIN_SLOTS = 4
/**
 * The speeds of two real clocks differ by less than this. A larger value is noise, or one of the clocks was changed.
 */
const MAX_DRIFT = 500e-6
/**
 * If more time than this passes between two readings of our clock, the tab was hidden or the machine slept, and older
 * samples may be wrong.
 */
const GAP_MS = 250
/** The possible error of a sample grows by 0.2 ms for each second of its age: twice the drift of a bad crystal. */
const AGEING = 200e-6
/** When the drift is measured, the possible error of a sample counts as at least this. */
const FLOOR_MS = 1
/** Samples with a larger possible error took another route, and are not used for measuring the drift. */
const MAX_FIT_ERROR_MS = 10
/** Timestamps are rounded, so a round trip on the same machine can seem slightly negative. */
const NEGATIVE_DELAY_MS = -2
/**
 * Browsers that resist fingerprinting round their clock to 16.7 ms. So samples can seem to contradict each other by
 * that much.
 */
const TOLERANCE_MS = 20
/**
 * If this many exchanges in a row contradict the older ones, but agree with each other, they replace the older ones.
 */
const BELIEVED = 3

export class ClockFilter {
  /**
   * Shortest travel times of messages to the other machine (`#there`) and back. They include the difference between the
   * two clocks.
   */
  readonly #there = new WindowedMinimum(SLOTS, SLOT_MS)
  readonly #back = new WindowedMinimum(SLOTS, SLOT_MS)
  readonly #longThere = new WindowedMinimum(LONG_SLOTS, LONG_SLOT_MS)
  readonly #longBack = new WindowedMinimum(LONG_SLOTS, LONG_SLOT_MS)
  #ready = false
  #drift = Number.NaN
  #lastLocalMs = Number.NaN
  #meanDelayMs = Number.NaN
  #jitterMs = 0
  #doubts = 0
  #doubtThereMs = 0
  #doubtBackMs = 0
  #refused = 0
  #resets = 0

  /** False before the first sample, and after a reset until the next one. */
  get ready(): boolean {
    return this.#ready
  }

  /** Number of exchanges that were ignored, because they were impossible or contradicted the others. */
  get refused(): number {
    return this.#refused
  }

  get resets(): number {
    return this.#resets
  }

  /**
   * Call this with the local time several times a second. If there was a gap, for example because the machine slept, it
   * resets the filter and returns true.
   */
  observeLocalTime(localMs: number, gapMs = GAP_MS): boolean {
    const gap = localMs - this.#lastLocalMs > gapMs || localMs < this.#lastLocalMs
    this.#lastLocalMs = localMs
    if (gap) this.reset()
    return gap
  }

  /**
   * Adds an exchange of timestamps. `sentMs` and `receivedMs` are from our clock, the other two from the other
   * machine's clock. Returns false if the exchange is impossible, or contradicts the earlier ones. A `lone`
   * exchange has no others near it that could confirm it, so it replaces those that it contradicts.
   */
  addSample(
    sentMs: number,
    remoteReceivedMs: number,
    remoteSentMs: number,
    receivedMs: number,
    lone?: boolean,
  ): boolean {
    const thereMs = remoteReceivedMs - sentMs
    const backMs = receivedMs - remoteSentMs
    const delayMs = thereMs + backMs
    if (
      !(delayMs >= NEGATIVE_DELAY_MS && receivedMs >= sentMs && remoteSentMs >= remoteReceivedMs) ||
      !Number.isFinite(delayMs) ||
      this.#isDoubted(thereMs, backMs, receivedMs, lone)
    ) {
      this.#refused++
      return false
    }
    this.#keep(thereMs, backMs, receivedMs)
    const delay = Math.max(0, delayMs)
    if (Number.isNaN(this.#meanDelayMs)) this.#meanDelayMs = delay
    this.#jitterMs += (Math.abs(delay - this.#meanDelayMs) - this.#jitterMs) / 16
    this.#meanDelayMs += (delay - this.#meanDelayMs) / 16
    return true
  }

  /** The current estimate, or undefined while `ready` is false. */
  estimate(localMs: number): ClockEstimate | undefined {
    if (!this.#ready) return undefined
    const driftPpm = Number.isNaN(this.#drift) ? undefined : this.#drift * 1e6
    const delayMs = Math.max(0, this.#maxAt(localMs) - this.#minAt(localMs))
    return { offsetMs: this.offsetAt(localMs), delayMs, jitterMs: this.#jitterMs, driftPpm, errorBoundMs: delayMs / 2 }
  }

  /** How far the other clock is ahead of ours at `localMs`. NaN while `ready` is false. */
  offsetAt(localMs: number): number {
    return (this.#maxAt(localMs) + this.#minAt(localMs)) / 2
  }

  reset(): void {
    if (this.#ready) this.#resets++
    this.#ready = false
    this.#doubts = 0
    this.#there.clear()
    this.#back.clear()
    this.#longThere.clear()
    this.#longBack.clear()
    this.#drift = Number.NaN
    this.#meanDelayMs = Number.NaN
    this.#jitterMs = 0
  }

  /** The most that the other clock can be ahead of ours at `localMs`. */
  #maxAt(localMs: number): number {
    return this.#there.min(localMs, AGEING + (this.#drift || 0))
  }

  /** The least that the other clock can be ahead of ours at `localMs`. */
  #minAt(localMs: number): number {
    return -this.#back.min(localMs, AGEING - (this.#drift || 0))
  }

  #keep(thereMs: number, backMs: number, receivedMs: number): void {
    this.#there.add(receivedMs, thereMs)
    this.#back.add(receivedMs, backMs)
    const isNew = this.#longThere.add(receivedMs, thereMs)
    if (this.#longBack.add(receivedMs, backMs) || isNew) this.#drift = this.#measureDrift()
    this.#ready = true
  }

  /**
   * Returns whether to ignore an exchange because it contradicts the earlier ones. But if BELIEVED of them in a row
   * agree with each other, they replace the earlier ones.
   */
  #isDoubted(thereMs: number, backMs: number, receivedMs: number, lone?: boolean): boolean {
    if (
      !this.#ready ||
      (thereMs - this.#minAt(receivedMs) >= -TOLERANCE_MS && backMs + this.#maxAt(receivedMs) >= -TOLERANCE_MS)
    ) {
      this.#doubts = 0
      return false
    }
    const agrees =
      this.#doubts > 0 && thereMs + this.#doubtBackMs >= -TOLERANCE_MS && backMs + this.#doubtThereMs >= -TOLERANCE_MS
    this.#doubts = agrees ? this.#doubts + 1 : 1
    this.#doubtThereMs = agrees ? Math.min(thereMs, this.#doubtThereMs) : thereMs
    this.#doubtBackMs = agrees ? Math.min(backMs, this.#doubtBackMs) : backMs
    if (this.#doubts < BELIEVED && !lone) return true
    this.reset()
    this.#keep(this.#doubtThereMs, this.#doubtBackMs, receivedMs)
    return false
  }

  /**
   * Measures the drift: the slope of a line through the offsets of the last five minutes, fitted by weighted least
   * squares. NaN if there are too few samples.
   */
  #measureDrift(): number {
    const there = this.#longThere
    const back = this.#longBack
    let minMs = Number.POSITIVE_INFINITY
    let origin = 0
    for (let slot = 0; slot < LONG_SLOTS; slot++) {
      if (!there.holds(slot)) continue
      minMs = Math.min(minMs, there.value(slot) + back.value(slot))
      origin = slot
    }
    let count = 0
    let w = 0
    let wx = 0
    let wy = 0
    let wxx = 0
    let wxy = 0
    for (let slot = 0; slot < LONG_SLOTS; slot++) {
      const errorMs = FLOOR_MS + (there.value(slot) + back.value(slot) - minMs) / 2
      if (!there.holds(slot) || errorMs > MAX_FIT_ERROR_MS) continue
      count++
      const weight = 1 / (errorMs * errorMs)
      const x = (there.timeMs(slot) - there.timeMs(origin) + back.timeMs(slot) - back.timeMs(origin)) / 2
      const y = (there.value(slot) - there.value(origin) - back.value(slot) + back.value(origin)) / 2
      w += weight
      wx += weight * x
      wy += weight * y
      wxx += weight * x * x
      wxy += weight * x * y
    }
    const spread = w * wxx - wx * wx
    if (count < DRIFT_MIN_SLOTS || !(spread > 0)) return Number.NaN
    return Math.max(-MAX_DRIFT, Math.min(MAX_DRIFT, (w * wxy - wx * wy) / spread))
  }
}
