/** Says when the outbox's requests keep failing. The database may work otherwise, so nothing else would report it. */
import type { Log } from '../../log/log-line.ts'

const STALLED_MS = 5_000
const REPEAT_MS = 60_000

export class OutboxStallLog {
  readonly #log: Log
  /** When each kind of request has first and last failed since it has worked. */
  readonly #failing = new Map<string, { readonly sinceMs: number; readonly lastMs: number }>()
  #loggedMs: number | undefined

  constructor(log: Log) {
    this.#log = log
  }

  failed(request: string, problem: string, nowMs: number): void {
    this.#forgetOld(nowMs)
    const { sinceMs = nowMs } = this.#failing.get(request) ?? {}
    this.#failing.set(request, { sinceMs, lastMs: nowMs })
    if (nowMs - sinceMs < STALLED_MS || (this.#loggedMs !== undefined && nowMs - this.#loggedMs < REPEAT_MS)) return
    this.#loggedMs = nowMs
    const message = `the outbox's request ${request} has failed for ${Math.round((nowMs - sinceMs) / 1000)} s: ${problem.replace(/\.$/, '')}. Pending effects are safe, but wait until it works. Look at the database's log and load.`
    this.#log({ level: 'error', event: 'outbox-stalled', message })
  }

  worked(request: string, nowMs: number): void {
    this.#failing.delete(request)
    this.#forgetOld(nowMs)
    if (this.#loggedMs === undefined || this.#failing.size > 0) return
    this.#loggedMs = undefined
    this.#log({ level: 'info', event: 'outbox-back', message: 'the outbox works again.' })
  }

  /** A request that is not repeated any more holds nothing up. */
  #forgetOld(nowMs: number): void {
    for (const [request, { lastMs }] of this.#failing) if (nowMs - lastMs > REPEAT_MS) this.#failing.delete(request)
  }
}
