/**
 * Flow control for the quick matches that this shard asks for. Only a few of them are at the matchmaker at a time, and
 * the others wait here, or are refused here. So a crowd of any size costs the matchmaker only the searches that it serves.
 */
import { type Answer, busy } from './peer-rpc.ts'

interface WindowHost {
  readonly calls: { readonly nowMs: number }
  shardCount(): number
}

interface Search {
  readonly send: (nowMs: number, answer: (answer: Answer) => void) => void
  readonly done: (answer: Answer) => void
  readonly sinceMs: number
}

/** All shards share `inAll` places in equal parts, within the two bounds. */
const WINDOW = { inAll: 2_048, min: 32, max: 256 }
/** A search gives up its place after this time, so that slow rooms do not hold up the players of other rooms. */
const PLACE_MS = 1_000
const MAX_WAITING = 10_000
const MAX_WAIT_MS = 7_000
/** A search is refused at once if it would probably wait longer than this. */
const LONG_WAIT_MS = 5_000
/** The pace of the line is measured for this long before it is trusted. The measure then spans up to `PACE_MS`. */
const MEASURE_MS = 250
const PACE_MS = 4_000
const RETRY_MS = { min: 2_000, max: 10_000 }

export class QuickMatchFlowControl {
  readonly #host: WindowHost
  readonly #waiting = new Set<Search>()
  /** When each search with a place was sent, oldest first. */
  readonly #sent = new Map<Search, number>()
  /** How many searches have left the line since `sinceMs`. */
  readonly #pace = { count: 0, sinceMs: 0 }
  #isAdvancing = false

  constructor(host: WindowHost) {
    this.#host = host
  }

  /** Calls `send` when it is the search's turn. `done` is called once: with the answer, or with a refusal. */
  add(send: Search['send'], nowMs: number, done: Search['done']): void {
    if (this.#waiting.size === 0) Object.assign(this.#pace, { count: 0, sinceMs: nowMs })
    const waitMs = this.#expectedWaitMs(nowMs)
    if (waitMs > LONG_WAIT_MS || this.#waiting.size >= MAX_WAITING) return done(overloaded(waitMs))
    this.#waiting.add({ send, done, sinceMs: nowMs })
    this.advance(nowMs)
  }

  advance(nowMs: number): void {
    // An answer may come during `send`. The loop below then uses the place that it frees.
    if (this.#isAdvancing || this.#waiting.size === 0) return
    this.#isAdvancing = true
    try {
      for (const [search, sentMs] of this.#sent) {
        if (nowMs < sentMs + PLACE_MS) break
        this.#sent.delete(search)
      }
      for (const search of this.#waiting) {
        const isLate = nowMs >= search.sinceMs + MAX_WAIT_MS
        if (!isLate && this.#sent.size >= this.#size) break
        this.#waiting.delete(search)
        if (isLate) search.done(overloaded(this.#expectedWaitMs(nowMs)))
        else this.#send(search, nowMs)
      }
    } finally {
      this.#isAdvancing = false
    }
  }

  get #size(): number {
    return Math.min(WINDOW.max, Math.max(WINDOW.min, Math.floor(WINDOW.inAll / this.#host.shardCount())))
  }

  #send(search: Search, nowMs: number): void {
    const pace = this.#pace
    if (nowMs - pace.sinceMs > PACE_MS)
      Object.assign(pace, { count: pace.count / 2, sinceMs: (pace.sinceMs + nowMs) / 2 })
    pace.count++
    this.#sent.set(search, nowMs)
    search.send(nowMs, (answer) => {
      this.#sent.delete(search)
      search.done(answer)
      this.advance(this.#host.calls.nowMs)
    })
  }

  #expectedWaitMs(nowMs: number): number {
    const { count, sinceMs } = this.#pace
    if (nowMs - sinceMs < MEASURE_MS) return 0
    // Even without any answer, all places come free once in `PLACE_MS`.
    return this.#waiting.size * Math.min((nowMs - sinceMs) / count, PLACE_MS / this.#size)
  }
}

/** The refusal of a search that would have to wait for `waitMs`. */
export function overloaded(waitMs: number): Answer {
  return busy('too many players are looking for a match.', Math.min(RETRY_MS.max, Math.max(RETRY_MS.min, waitMs)))
}
