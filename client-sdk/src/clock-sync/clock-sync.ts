/**
 * Estimates the server's clock from exchanged timestamps (docs/internals/clock.md). The estimate changes gradually and does not
 * run backwards. If it was clearly wrong, it is set to a new value at once. `steps` counts how often that happened.
 */
import { ClockDiscipline, ClockFilter } from '@tickmesh/shared/internal'
import type { ClockDriftDetector } from './clock-drift-detector.ts'

/** If a message seems to come from later than this, the local clock probably stood still in a sleeping machine. */
const MAX_FUTURE_MS = 250
/** The clock is corrected after this many messages in a row that seem to come from the future. */
const FUTURE_MESSAGES_TO_STEP = 3
/** Inputs that are sent within this time after a correction of the clock are not used to measure the network. */
const SETTLING_MS = 100
/** A round trip that is this much longer than the shortest one has met a stall, unless all are for `OUTAGE_MS`. */
const STALL_MS = 250
const OUTAGE_MS = 30_000
/** An idle client's exchanges are further apart than this. If the clocks drift, no two of them agree. */
const LONE_MS = 3_000

export class ClockSync {
  /** Set while the client reads its clock seldom on purpose. Only a longer gap then means that the page was suspended. */
  gapMs: number | undefined
  /** Shortest round trip of the last ten seconds, in ms. */
  delayMs = 0
  jitterMs = 0
  /** How often the clock was set at once instead of gradually, including the first time. */
  steps = 0
  driftDetector: ClockDriftDetector | undefined
  /** In a long outage of one direction, only stalled exchanges are left, and each is wrong by half its stall. */
  ignoresStalls = false
  #sampledMs = Number.NEGATIVE_INFINITY
  readonly #filter = new ClockFilter()
  #discipline = new ClockDiscipline()
  /** True if the clock was corrected only roughly. The next answer of the server sets it precisely. */
  #coarse = false
  #lastMs = Number.NaN
  /** When the page last woke up after it was suspended, by its own clock and by the server's. */
  #wokeAtMs = Number.NEGATIVE_INFINITY
  #wokeAtServerMs = Number.NEGATIVE_INFINITY
  #unsettledUntilMs = Number.NEGATIVE_INFINITY
  /** How many messages in a row seemed to come from the future, and by how much at least. */
  #futureMessages = 0
  #aheadMs = 0
  #driftPpm = 0
  /** Both clocks at the last `takeSlewMs`. The server's is NaN if a clock has jumped since. */
  #takenLocalMs = 0
  #takenServerMs = Number.NaN

  /** Takes the four timestamps of a request and its answer, in the order in which they were made. */
  onSample(sentMs: number, serverReceivedMs: number, serverSentMs: number, receivedMs: number): void {
    this.observe(receivedMs)
    // If the page was suspended after the request was sent, ignore the answer: it is unknown when it really arrived.
    if (sentMs < this.#wokeAtMs) return
    this.driftDetector?.onSample(sentMs, serverReceivedMs, serverSentMs, receivedMs)
    const isStalled = receivedMs - sentMs - (serverSentMs - serverReceivedMs) > this.delayMs + STALL_MS
    if (this.ignoresStalls && isStalled && this.isSettled(sentMs) && receivedMs < this.#sampledMs + OUTAGE_MS) return
    const isLone = receivedMs > this.#sampledMs + LONE_MS
    this.#sampledMs = receivedMs
    if (!this.#filter.addSample(sentMs, serverReceivedMs, serverSentMs, receivedMs, isLone)) return
    const estimate = this.#filter.estimate(receivedMs)
    if (estimate === undefined) return
    this.delayMs = estimate.delayMs
    this.jitterMs = estimate.jitterMs
    this.#driftPpm = estimate.driftPpm ?? 0
    if (this.#coarse) this.#discipline = new ClockDiscipline()
    this.#coarse = false
    const stepped = this.#discipline.update(receivedMs, estimate.offsetMs, estimate.driftPpm) === 'stepped'
    if (stepped) {
      this.steps++
      this.#takenServerMs = Number.NaN
    }
    if (stepped || this.#unsettledUntilMs === Number.POSITIVE_INFINITY)
      this.#unsettledUntilMs = receivedMs + SETTLING_MS
  }

  /** Call this for each message that says when it was sent: a time in the future shows a wrong clock. */
  onServerTime(serverMs: number, nowMs: number): void {
    this.observe(nowMs)
    if (!(serverMs - this.serverNow(nowMs) > MAX_FUTURE_MS)) {
      this.#futureMessages = 0
      return
    }
    // Use the smallest difference, so that a single wrong message cannot set the clock far ahead.
    this.#aheadMs = Math.min(serverMs - nowMs, this.#futureMessages > 0 ? this.#aheadMs : Number.POSITIVE_INFINITY)
    if (++this.#futureMessages < FUTURE_MESSAGES_TO_STEP) return
    this.#futureMessages = 0
    this.#filter.reset()
    this.#discipline.update(nowMs, this.#aheadMs)
    this.steps++
    this.#coarse = true
    this.#onWake(nowMs)
  }

  /** Call this whenever local time is read. Returns true, and forgets all measurements, if the page was suspended. */
  observe(nowMs: number): boolean {
    const gap = this.#filter.observeLocalTime(nowMs, this.gapMs)
    if (nowMs < this.#lastMs) this.#discipline.onLocalStep(this.#lastMs, nowMs)
    this.#lastMs = nowMs
    if (gap) this.#onWake(nowMs)
    return gap
  }

  /** The page runs again. The clock is uncertain until the server's next answer has corrected it. */
  #onWake(nowMs: number): void {
    this.#wokeAtMs = nowMs
    this.#takenServerMs = Number.NaN
    this.#wokeAtServerMs = this.serverNow(nowMs)
    this.#unsettledUntilMs = Number.POSITIVE_INFINITY
  }

  /** False if the clock may have been wrong at local time `localMs`. */
  isSettled(localMs: number): boolean {
    return localMs > this.#unsettledUntilMs
  }

  /** True if a message may have waited while the page was suspended, so that it says nothing about the network. */
  wasSuspended(serverMs: number): boolean {
    return this.#futureMessages > 0 || serverMs <= this.#wokeAtServerMs
  }

  /** Returns how far the clock was slewed forward since the last call. */
  takeSlewMs(nowMs: number): number {
    const serverMs = this.serverNow(nowMs)
    const slewMs = serverMs - this.#takenServerMs - (nowMs - this.#takenLocalMs) * (1 + this.#driftPpm * 1e-6)
    this.#takenLocalMs = nowMs
    this.#takenServerMs = serverMs
    return Number.isNaN(slewMs) ? 0 : slewMs
  }

  serverNow(nowMs: number): number {
    return this.#discipline.serverNow(nowMs)
  }

  /** If messages take longer in one direction than in the other, the clock may be wrong by up to this much. */
  get errorBoundMs(): number {
    return this.delayMs / 2
  }
}
