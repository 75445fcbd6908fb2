/** The timer of a cluster node. It fires when the node has something to do. */

/** The timer fires at least this often. */
const MAX_WAIT_MS = 1_000

export class NodeTickTimer {
  readonly #nowMs: () => number
  readonly #wake: (nowMs: number) => void
  #timer: NodeJS.Timeout | undefined
  #nextMs = Number.POSITIVE_INFINITY
  #dueMs = Number.POSITIVE_INFINITY

  constructor(nowMs: () => number, wake: (nowMs: number) => void) {
    this.#nowMs = nowMs
    this.#wake = wake
  }

  /** Makes the timer fire at this time, instead of the time that was set before. */
  arm(nextMs: number): void {
    if (this.#timer !== undefined && nextMs === this.#nextMs) return
    this.#nextMs = nextMs
    const nowMs = this.#nowMs()
    // Many calls in a row must not put off work that is due.
    if (this.#timer !== undefined && this.#dueMs <= nowMs && nextMs <= nowMs) return
    const dueMs = Math.max(nowMs, Math.min(nextMs, nowMs + MAX_WAIT_MS))
    clearTimeout(this.#timer)
    this.#dueMs = dueMs
    // Node counts whole milliseconds, so a timer can fire up to 1 ms early. That would cost a second wake-up.
    this.#timer = setTimeout(() => this.#fire(), Math.round(dueMs - nowMs) + 1)
  }

  stop(): void {
    clearTimeout(this.#timer)
    this.#timer = undefined
  }

  #fire(): void {
    this.#timer = undefined
    this.#wake(this.#nowMs())
  }
}
