/** Decides when a silent link counts as lost. The server first gets a ping, and time to answer it. */
export const DEFAULT_SILENCE_MS = 4_000
/** If more time than this passes between two checks, the page was suspended. Hidden tabs still check once a second. */
const SLEPT_MS = 1_500
/** The longest time between two checks. */
export const POLL_MS = 1_000
/** After the page was suspended, the server has this long to answer. */
const WAKE_MS = 1_000
/** When the network may have changed, a link that has been silent for longer than this counts as lost. */
const DOUBT_MS = 500
/** Until the server was asked, silence counts up to this share of the limit. A busy page may not have read its link. */
const UNASKED_SHARE = 0.8

export class ConnectionWatchdog {
  /** When to call `look` again at the latest. */
  nextMs = 0
  /** Since when the link counts as silent. */
  receivedMs: number
  #limitMs: number
  #lookedMs: number
  #askedMs = Number.NEGATIVE_INFINITY

  constructor(nowMs: number, limitMs: number) {
    this.#limitMs = limitMs
    this.receivedMs = nowMs
    this.#lookedMs = nowMs
  }

  /** A shorter limit counts from now, because the server had no reason to meet it before. */
  limitTo(limitMs: number, nowMs: number): void {
    if (limitMs < this.#limitMs) this.receivedMs = nowMs
    this.#limitMs = limitMs
  }

  /** Call this when the network may have changed. Works like `look`, but with less patience. */
  doubt(nowMs: number): 'ask' | 'lost' {
    if (nowMs - this.receivedMs > DOUBT_MS) return 'lost'
    this.receivedMs = Math.min(this.receivedMs, nowMs - this.#limitMs + WAKE_MS)
    this.#askedMs = nowMs
    return 'ask'
  }

  /** If this returns `ask`, send a ping and keep checking. A client that `rests` asks later, because the server's beat may take half of the limit. */
  look(nowMs: number, rests = false): 'fine' | 'ask' | 'lost' {
    const slept = nowMs - this.#lookedMs > SLEPT_MS
    this.#lookedMs = nowMs
    if (slept) this.receivedMs = Math.max(this.receivedMs, nowMs - this.#limitMs + WAKE_MS)
    else if (this.#askedMs < this.receivedMs)
      this.receivedMs = Math.max(this.receivedMs, nowMs - this.#limitMs * UNASKED_SHARE)
    const silentMs = nowMs - this.receivedMs
    const askMs = this.#limitMs * (rests ? 0.75 : 0.5)
    this.nextMs = Math.min(nowMs + POLL_MS, this.receivedMs + (silentMs > askMs ? this.#limitMs : askMs) + 1)
    if (silentMs > this.#limitMs) return 'lost'
    const asks = slept || (silentMs > askMs && nowMs - this.#askedMs > this.#limitMs / 2)
    if (asks) this.#askedMs = nowMs
    return asks ? 'ask' : 'fine'
  }
}
