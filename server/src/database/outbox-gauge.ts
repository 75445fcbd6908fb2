/**
 * Counts the outbox for metrics and the console. It asks a serverless database only while the server uses that anyway, so
 * that a scrape does not keep it awake.
 */
import type { Requests } from '../store/database.ts'
import type { OutboxCount } from '../store/outbox-api.ts'

/** The sums over all games in the database. Every server that uses this database reports the same figures. */
export type OutboxTotals = Omit<OutboxCount, 'game'>

interface GaugeParts {
  readonly database: Requests
  nowMs(): number
  /** How many requests of this process the database has answered. Undefined if the database never sleeps. */
  readonly answered: (() => number) | undefined
}

const MAX_IDLE_MS = 1_800_000

export class OutboxGauge {
  readonly #parts: GaugeParts
  #last: { readonly totals: OutboxTotals; readonly atMs: number } | undefined
  /** What `answered` returns if nothing has followed the last count. */
  #quietAnswered: number | undefined
  #counting: Promise<void> | undefined

  constructor(parts: GaugeParts) {
    this.#parts = parts
  }

  /** Never rejects. While the database is away, it returns the last totals, if there are any. */
  async read(): Promise<OutboxTotals | undefined> {
    if (this.#mayHaveChanged()) this.#counting ??= this.#count()
    await this.#counting
    return this.last
  }

  get last(): OutboxTotals | undefined {
    if (this.#last === undefined) return undefined
    const { totals, atMs } = this.#last
    return totals.pending === 0 ? totals : { ...totals, oldestAgeMs: totals.oldestAgeMs + this.#parts.nowMs() - atMs }
  }

  /** The next `read` asks the database. */
  forget(): void {
    this.#quietAnswered = undefined
  }

  #mayHaveChanged(): boolean {
    const { answered, nowMs } = this.#parts
    if (answered === undefined || answered() !== this.#quietAnswered) return true
    if (this.#last === undefined || this.#last.totals.pending === 0) return false
    // Another process may have emptied the outbox. An idle server checks that less often as the effects get older.
    return nowMs() - this.#last.atMs > Math.min(MAX_IDLE_MS, this.#last.totals.oldestAgeMs / 4)
  }

  async #count(): Promise<void> {
    const { database, nowMs, answered } = this.#parts
    this.#quietAnswered = answered && answered() + 1
    const games = await database.request('countEffects', null).catch(() => undefined)
    this.#counting = undefined
    if (games === undefined) return
    const sum = (name: 'pending' | 'parked') => games.reduce((total, game) => total + game[name], 0)
    const oldestAgeMs = Math.max(0, ...games.map((game) => game.oldestAgeMs))
    this.#last = { totals: { pending: sum('pending'), parked: sum('parked'), oldestAgeMs }, atMs: nowMs() }
  }
}
