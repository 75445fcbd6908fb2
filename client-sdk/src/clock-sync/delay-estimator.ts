/**
 * The model of one direction of a network path. Input lead and interpolation delay both follow it. It keeps the least
 * and the greatest delay of each quarter second, and tells apart:
 *
 * - **Base delay:** the least delay of the last half second. A stall does not raise it, because the burst that ends a
 *   stall also brings a fresh message.
 * - **A step**, such as a new route or another device's download: the base moves, and the buffer moves with it.
 * - **Jitter:** peaks that recur, whether the network or a busy client causes them. The buffer covers them.
 * - **A stall:** a peak that is rare, or too long to hide. Covering it would cost more latency than it saves.
 *
 * If a late message does little harm, every peak far above the usual delay counts as a stall (`slotsAJitterPeak`).
 * Otherwise, recurring peaks of any kind raise the buffer, by at most `maxReserveMs`.
 *
 * docs/decisions/010-lead-and-delay-by-what-they-cost.md gives the reasons.
 */
const SLOT_MS = 250
/** 30 s of play. A time without messages takes no slots. */
const SLOTS = 120
/** The buffer ignores the highest delay spikes as outliers: one for every this many slots. */
const SLOTS_A_PEAK = 22
/** Until there are enough samples to drop outliers, a single spike raises the buffer by at most this many ms. */
const LONE_PEAK_MS = 16
/** A peak this far above the base is a stall, however often it recurs. */
const STALL_MS = 250
/** With `slotsAJitterPeak`, so is a peak this far above the usual delay. */
const JITTER_MS = 20
/** The buffer is at most twice the highest peak of this many slots, so trouble that has ended is soon forgotten. */
const CALM_SLOTS = 14
/** A client that sends few inputs needs longer to tell that the path is calm. */
const CALM_MESSAGES = 60
/** A slot belongs to a time of a higher base if even its least delay exceeds today's usual delay by this much. */
const STEP_MS = 10
/** It takes two slots with this many messages to tell such a time from jitter. */
const BASE_MESSAGES = 5
/** A limit leaves at least this much buffer above the usual delay. */
const MIN_LIMITED_MS = 60
/** The reserves above the base delay, and above the highest covered peak. */
export const SAFETY_MS = 2
const PEAK_SAFETY_MS = 1

/** How fast a buffer changes, in ms per ms. Players notice a change of speed from about 5 %. */
const RISE_RATE = 0.05
const FALL_RATE = 0.03
/** After a step, a visible change of speed is better than seconds of late messages or needless latency. */
const STEP_RATE = 0.25
/** A buffer that is much too long shrinks with this time constant, but never so fast that play stands still. */
const FALL_MS = 400
const MAX_FALL_RATE = 0.6

/** Temporary memory of `#estimate`. */
const sorted = new Float64Array(SLOTS)

export class DelayEstimator {
  /** The longest buffer with which lag compensation still works. */
  limitMs = Number.POSITIVE_INFINITY
  /** If above 0, the buffer covers only jitter, and leaves the peak of one in this many slots uncovered. */
  slotsAJitterPeak = 0
  /** Peaks raise the buffer by at most this much above the usual delay. */
  maxReserveMs = Number.POSITIVE_INFINITY
  /** The usual delay covers the spread of this share of the slots. Steady jitter spreads them all alike, but bursts do not. */
  usualShare = 0.5
  /** The base is the least delay of this many slots. */
  baseSlots = 2
  readonly #floorsMs = new Float64Array(SLOTS)
  readonly #peaksMs = new Float64Array(SLOTS)
  readonly #messages = new Float64Array(SLOTS)
  /** How many slots were begun. */
  #slots = 0
  #slotEndMs = Number.NEGATIVE_INFINITY
  #baseMs = Number.NaN
  /** The base, plus the spread of a usual slot. */
  #usualMs = Number.NaN
  #coveredMs = Number.NaN
  /** The sum of all clock corrections. It is added when a slot is read, so that `shift` need not update every slot. */
  #shiftMs = 0
  readonly #messagesAPeak: number

  /** However few messages there are, at most one in `messagesAPeak` has a peak that stays uncovered. */
  constructor(messagesAPeak = 90) {
    this.#messagesAPeak = messagesAPeak
  }

  /** The buffer that the path calls for, base delay included. NaN before the first message. */
  get targetMs(): number {
    const wantedMs = Math.max(this.#baseMs + SAFETY_MS, this.#coveredMs + PEAK_SAFETY_MS)
    return Math.min(wantedMs, Math.max(this.limitMs, this.#usualMs + MIN_LIMITED_MS))
  }

  /** Adds the longest delay among `messages` messages. Ignores NaN. */
  add(nowMs: number, delayMs: number, messages = 1): void {
    if (Number.isNaN(delayMs)) return
    if (nowMs >= this.#slotEndMs) {
      if (this.#slots > 0) this.#estimate()
      // One ms less, so that messages at a regular pace do not straddle the end by chance.
      this.#slotEndMs = nowMs + SLOT_MS - 1
      const slot = this.#slots++ % SLOTS
      this.#floorsMs[slot] = this.#peaksMs[slot] = delayMs - this.#shiftMs
      this.#messages[slot] = 0
    }
    const slot = this.#slotAt(0)
    this.#floorsMs[slot] = Math.min(this.#floorMs(0), delayMs) - this.#shiftMs
    const isNewPeak = delayMs - this.#shiftMs >= (this.#peaksMs[slot] ?? 0) && !(delayMs <= this.#coveredMs)
    this.#peaksMs[slot] = Math.max(this.#peakMs(0), delayMs) - this.#shiftMs
    this.#messages[slot] = (this.#messages[slot] ?? 0) + messages
    if (isNewPeak) this.#estimate()
  }

  /** Adds `byMs` to all known delays. Returns false if none is known. */
  shift(byMs: number): boolean {
    this.#shiftMs += byMs
    this.#baseMs += byMs
    this.#usualMs += byMs
    this.#coveredMs += byMs
    return this.#slots > 0
  }

  /** Returns a buffer of `bufferMs` after it has moved towards `targetMs` for `elapsedMs`. */
  approach(bufferMs: number, targetMs: number, elapsedMs: number): number {
    const gapMs = targetMs - bufferMs
    if (gapMs > 0) return bufferMs + Math.min(gapMs, elapsedMs * (bufferMs < this.#baseMs ? STEP_RATE : RISE_RATE))
    return bufferMs - Math.min(-gapMs, elapsedMs * Math.min(MAX_FALL_RATE, Math.max(FALL_RATE, -gapMs / FALL_MS)))
  }

  #estimate(): void {
    const count = Math.min(SLOTS, this.#slots)
    let baseMs = this.#floorMs(0)
    for (let age = 1; age < Math.min(this.baseSlots, count); age++) baseMs = Math.min(baseMs, this.#floorMs(age))
    // Unused places sort to the end.
    sorted.fill(Number.POSITIVE_INFINITY)
    for (let age = 0; age < count; age++) sorted[age] = this.#peakMs(age) - this.#floorMs(age)
    const usualMs = baseMs + Math.min(STALL_MS, sorted.sort()[Math.floor((count - 1) * this.usualShare)] ?? 0)

    const { slotsAJitterPeak } = this
    const stallMs = Math.min(baseMs + STALL_MS, slotsAJitterPeak > 0 ? usualMs + JITTER_MS : Number.POSITIVE_INFINITY)
    let messages = 0
    let recentMs = baseMs
    for (let age = 0; age < count; age++) {
      // The slots in which a step begins and ends belong to it, too. Most slots are not near one, and need no search.
      const floorMs =
        Math.max(this.#floorMs(Math.max(0, age - 1)), this.#floorMs(Math.min(age + 1, count - 1))) > usualMs + STEP_MS
          ? Math.max(
              this.#sustainedFloorMs(age, 1, count),
              this.#sustainedFloorMs(age + 1, 1, count),
              this.#sustainedFloorMs(age, -1, count),
              this.#sustainedFloorMs(age - 1, -1, count),
            )
          : baseMs
      const peakMs = this.#peakMs(age) - (floorMs > usualMs + STEP_MS ? floorMs - baseMs : 0)
      sorted[age] = peakMs > stallMs ? baseMs : peakMs
      if (age < CALM_SLOTS || messages < CALM_MESSAGES) recentMs = Math.max(recentMs, sorted[age] ?? 0)
      messages += this.#messages[this.#slotAt(age)] ?? 0
    }
    const uncovered = Math.floor(
      slotsAJitterPeak > 0 ? count / slotsAJitterPeak : Math.min(count / SLOTS_A_PEAK, messages / this.#messagesAPeak),
    )
    const recurringMs = sorted.sort()[count - 1 - uncovered] ?? 0
    const loneMs = (sorted[Math.max(0, count - 2)] ?? 0) + LONE_PEAK_MS
    this.#baseMs = baseMs
    this.#usualMs = usualMs
    this.#coveredMs = Math.max(
      usualMs,
      Math.min(recurringMs, loneMs, 2 * recentMs - baseMs, usualMs + this.maxReserveMs),
    )
  }

  /** The least delay from a slot on, towards older (1) or newer (-1) ones. Only a floor that has lasted was a base. */
  #sustainedFloorMs(from: number, step: 1 | -1, count: number): number {
    let minMs = Number.POSITIVE_INFINITY
    for (let age = from, messages = 0; age >= 0 && age < count; age += step) {
      minMs = Math.min(minMs, this.#floorMs(age))
      messages += this.#messages[this.#slotAt(age)] ?? 0
      if (age !== from && messages >= BASE_MESSAGES) return minMs
    }
    return Number.NEGATIVE_INFINITY
  }

  #slotAt(age: number): number {
    return (this.#slots - 1 - age) % SLOTS
  }

  #floorMs(age: number): number {
    return (this.#floorsMs[this.#slotAt(age)] ?? 0) + this.#shiftMs
  }

  #peakMs(age: number): number {
    return (this.#peaksMs[this.#slotAt(age)] ?? 0) + this.#shiftMs
  }
}
