/**
 * Notices that the server's clock and ours run at speeds too different to synchronize. It only reports that.
 *
 * Each exchange of timestamps bounds the offset between the clocks, whatever the network does. So if two exchanges have
 * bounds that do not overlap, the offset has moved. A suspend or a failover moves it once, but a wrong speed keeps
 * moving it at the same rate.
 */

/** A smaller move may come from rounded timestamps. */
const TOLERANCE_MS = 40
/** The synchronized clock easily follows this drift. */
const HARMLESS_DRIFT = 0.005
/** A faster move from one exchange to the next is a jump. */
const MAX_DRIFT = 0.5
/** This many moves in a row must have about the same rate. */
const MOVES = 3
const MIN_MOVE_MS = 1_000
/** Without a move for this long, the clocks count as agreeing. */
const MAX_MOVE_MS = 30_000

class Offset {
  atMs = Number.NaN
  offsetMs = 0
  errorMs = 0

  copy(other: Offset): void {
    this.atMs = other.atMs
    this.offsetMs = other.offsetMs
    this.errorMs = other.errorMs
  }

  /** True if `drift` cannot explain the difference from an earlier offset. */
  hasMoved(from: Offset, drift: number): boolean {
    const explainedMs = this.errorMs + from.errorMs + TOLERANCE_MS + drift * (this.atMs - from.atMs)
    return Math.abs(this.offsetMs - from.offsetMs) > explainedMs
  }
}

export class ClockDriftDetector {
  /** How much faster the server's clock runs, in whole percent. Undefined while the clocks agree. */
  driftPct: number | undefined
  readonly #now = new Offset()
  readonly #previous = new Offset()
  /** The offset from which the next move is measured. */
  readonly #start = new Offset()
  #moves = 0
  #lastDrift = 0
  #takenPct: number | undefined

  /** Whether the drift has changed since the last call. The server must then be told, because it cannot measure it. */
  takeChange(): boolean {
    const hasChanged = this.driftPct !== this.#takenPct
    this.#takenPct = this.driftPct
    return hasChanged
  }

  onSample(sentMs: number, serverReceivedMs: number, serverSentMs: number, receivedMs: number): void {
    const now = this.#now
    const start = this.#start
    this.#previous.copy(now)
    now.atMs = receivedMs
    now.offsetMs = (serverReceivedMs - sentMs + serverSentMs - receivedMs) / 2
    now.errorMs = Math.abs(serverReceivedMs - sentMs - now.offsetMs)
    const passedMs = receivedMs - start.atMs
    if (now.hasMoved(this.#previous, MAX_DRIFT)) this.#moves = 0
    else if (!(passedMs < MAX_MOVE_MS)) {
      this.#moves = 0
      this.driftPct = undefined
    } else if (passedMs > MIN_MOVE_MS && now.hasMoved(start, HARMLESS_DRIFT)) {
      // An exchange that met a stall proves the move, but would exaggerate it.
      if (now.errorMs - start.errorMs > HARMLESS_DRIFT * passedMs) return
      this.#onMove((now.offsetMs - start.offsetMs) / passedMs)
    } else if (start.errorMs < now.errorMs + TOLERANCE_MS) {
      // The start stays, unless it was measured during a stall.
      return
    }
    start.copy(now)
  }

  #onMove(drift: number): void {
    this.#moves = Math.abs(drift - this.#lastDrift) < Math.abs(drift) / 2 ? this.#moves + 1 : 1
    this.#lastDrift = drift
    if (this.#moves >= MOVES && Math.abs(drift) <= MAX_DRIFT) this.driftPct = Math.round(100 * drift)
  }
}
