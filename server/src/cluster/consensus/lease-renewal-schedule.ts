/**
 * When a shard asks the voters for its lease. Each round wakes all their processes, which is most of the cost of a
 * waiting cluster. So rounds are rarer while the cluster is *calm*: for a while, each request was granted at once.
 * Safety does not depend on the pace.
 */

// These three times are multiples of `askEveryMs`.
/** A calm shard asks three times within each lease. */
const CALM_EVERY = 2.5
/** How long rounds stay quick after trouble. Voters need many round trips before they trust a silent member again. */
const QUICK_FOR = 50
/** After this time, a calm shard joins a voter's round. It is below 1, because quick rounds may arrive a little early. */
const JOIN_AFTER = 0.8

export class LeaseRenewalSchedule {
  nextMs = Number.NEGATIVE_INFINITY
  readonly #everyMs: number
  #startedMs = Number.NEGATIVE_INFINITY
  #quickUntilMs = Number.POSITIVE_INFINITY
  #isGranted = false

  constructor(askEveryMs: number) {
    this.#everyMs = askEveryMs
  }

  /** True if the cluster was calm when the newest round began, and there was no trouble since. */
  get wasCalm(): boolean {
    return this.#startedMs >= this.#quickUntilMs
  }

  get #isCalm(): boolean {
    return this.#isGranted && this.wasCalm
  }

  /** If the protocol was not called for longer than this, the process stood still. */
  get longestGapMs(): number {
    return ((this.#isCalm ? CALM_EVERY : 1) + 1) * this.#everyMs
  }

  /** The time since a calm round began. 0 in a quick round. */
  calmForMs(nowMs: number): number {
    return this.#isCalm ? Math.min(nowMs - this.#startedMs, this.longestGapMs) : 0
  }

  started(nowMs: number, isTroubled: boolean): void {
    if (isTroubled || !this.#isGranted || nowMs - this.#startedMs > this.longestGapMs) this.hurry(nowMs)
    this.#startedMs = nowMs
    this.#isGranted = false
    this.nextMs = nowMs + this.#everyMs
  }

  /** Call this when all voters have granted the newest request. */
  granted(): void {
    if (this.#isGranted) return
    this.#isGranted = true
    if (this.#isCalm) this.nextMs = this.#startedMs + CALM_EVERY * this.#everyMs
  }

  /** A calm shard joins the round of a voter, because it is awake anyway. So if one voter asks quickly, all do. */
  voterAsked(nowMs: number): void {
    if (this.calmForMs(nowMs) >= JOIN_AFTER * this.#everyMs) this.nextMs = Math.min(this.nextMs, nowMs)
  }

  hurry(nowMs: number): void {
    this.#quickUntilMs = nowMs + QUICK_FOR * this.#everyMs
    this.nextMs = Math.min(this.nextMs, Math.max(nowMs, this.#startedMs + this.#everyMs))
  }

  /** Makes a round due now. */
  restart(nowMs: number): void {
    this.hurry(nowMs)
    this.nextMs = nowMs
  }
}
