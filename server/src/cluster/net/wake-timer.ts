/** The timer of a cluster node. It fires when the node has something to do. */

/** The timer fires at least this often. */
const MAX_WAIT_MS = 1_000

export class WakeTimer {
  readonly #nowMs: () => number
  readonly #wake: (nowMs: number) => void
  #timer: NodeJS.Timeout | undefined
  #dueMs = Number.POSITIVE_INFINITY

  constructor(nowMs: () => number, wake: (nowMs: number) => void) {
    this.#nowMs = nowMs
    this.#wake = wake
  }

  /** Makes the timer fire at this time or earlier. It does no harm if it fires too early. */
  arm(nextMs: number): void {
    const nowMs = this.#nowMs()
    const dueMs = Math.max(nowMs, Math.min(nextMs, nowMs + MAX_WAIT_MS))
    if (this.#timer !== undefined && dueMs >= this.#dueMs) return
    clearTimeout(this.#timer)
    this.#dueMs = dueMs
    this.#timer = setTimeout(() => this.#fire(), Math.ceil(dueMs - nowMs))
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
