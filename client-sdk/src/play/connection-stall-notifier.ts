/**
 * Reports when play stops and when it continues. Play stops while the room is paused, while the server has been silent
 * for longer than the client can predict, and while the page is suspended, as on a sleeping machine. If only the page
 * was suspended, just the continuation is reported.
 */

/** What `room.onStall` reports: when to show "reconnecting...", and when to hide it. */
export type Stall =
  | {
      /** The server is silent, has paused the room, or has stopped waiting for this player's inputs. No input is predicted. */
      readonly kind: 'waiting'
    }
  | {
      /** Play continues from the server's state. */
      readonly kind: 'resynced'
      /** How long play was stalled, in ms; 0 if only the client was suspended. */
      readonly waitedMs: number
      /** Ticks for which this player sent no input. */
      readonly skippedTicks: number
    }

/** Delayed snapshots arrive in bursts, and play may soon stop again. So a stall ends when play has run this long. */
const STEADY_MS = 200
/** If more time than this passes between two calls, the page itself was busy or suspended. */
const BUSY_MS = 200
/** After that, what has arrived meanwhile gets this long to be read, before the server counts as silent. */
const READ_MS = 250

export class ConnectionStallNotifier {
  readonly #report: (stall: Stall) => void
  #sinceMs = Number.NaN
  #steadySinceMs = Number.NaN
  #skippedTicks = 0
  #calledMs = Number.NaN
  /** When play stopped after the page was busy, if that was not reported yet. */
  #suspectedMs = Number.NaN

  constructor(report: (stall: Stall) => void = () => {}) {
    this.#report = report
  }

  waits(nowMs: number): void {
    this.#steadySinceMs = Number.NaN
    const wasBusy = nowMs - this.#calledMs > BUSY_MS
    this.#calledMs = nowMs
    if (!Number.isNaN(this.#sinceMs)) return
    if (wasBusy && Number.isNaN(this.#suspectedMs)) this.#suspectedMs = nowMs
    if (nowMs - this.#suspectedMs < READ_MS) return
    this.#sinceMs = nowMs
    this.#report({ kind: 'waiting' })
  }

  /** Call this while play runs, with the number of ticks just skipped. Returns true when a stall is over. */
  resume(nowMs: number, skippedTicks: number): boolean {
    this.#calledMs = nowMs
    this.#suspectedMs = Number.NaN
    const waited = !Number.isNaN(this.#sinceMs)
    if (!waited && skippedTicks <= 0) return false
    this.#skippedTicks += skippedTicks
    if (Number.isNaN(this.#steadySinceMs)) this.#steadySinceMs = nowMs
    if (waited && nowMs - this.#steadySinceMs < STEADY_MS) return false
    const stall: Stall = {
      kind: 'resynced',
      waitedMs: waited ? this.#steadySinceMs - this.#sinceMs : 0,
      skippedTicks: this.#skippedTicks,
    }
    this.#sinceMs = Number.NaN
    this.#steadySinceMs = Number.NaN
    this.#skippedTicks = 0
    this.#report(stall)
    return true
  }
}
