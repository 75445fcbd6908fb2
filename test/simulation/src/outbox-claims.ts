/** Records why the outbox has counted a crash against an effect: what had happened to the process that held its claim. */
import { OUTBOX } from '../../../server/src/database/outbox-table.ts'
import type { SqliteStore } from '../../../server/src/database/sqlite-store.ts'
import { MAX_CRASHES } from '../../../server/src/store/outbox-api.ts'

/** Whether a process has died, or has been kept from renewing its claims since this time. */
export type WasCutOff = (sinceMs: number) => boolean

interface Row {
  readonly id: string
  readonly state: string
  readonly claimer: string
  readonly attempts: number
  readonly crashes: number
}

export class OutboxClaims {
  readonly #sqlite: SqliteStore
  readonly #claimers = new Map<string, WasCutOff>()
  /** For each effect in the outbox. `isExplained` has an entry for each crash that counts against it. */
  #effects = new Map<string, Row & { readonly claimedMs: number; readonly isExplained: readonly boolean[] }>()

  constructor(sqlite: SqliteStore) {
    this.#sqlite = sqlite
  }

  addClaimer(claimer: string, wasCutOff: WasCutOff): void {
    this.#claimers.set(claimer, wasCutOff)
  }

  /** Call this after each transaction that may have changed the outbox. */
  read(nowMs: number): void {
    const select = `SELECT id, state, claimer, attempts, crashes FROM ${OUTBOX} WHERE state <> 'finished'`
    const rows = this.#sqlite.query(select) as unknown as Row[]
    const entries = rows.map((row) => {
      const before = this.#effects.get(row.id)
      const isExplained = before?.isExplained.slice(0, row.crashes) ?? []
      if (before !== undefined && row.crashes > before.crashes)
        isExplained.push(this.#claimers.get(before.claimer)?.(before.claimedMs) === true)
      const claimedMs = before?.attempts === row.attempts ? before.claimedMs : nowMs
      return [row.id, { ...row, claimedMs, isExplained }] as const
    })
    this.#effects = new Map(entries)
  }

  /** Whether so many claims of this effect in a row were cut off that the outbox must park it. */
  explainsParking(id: string): boolean {
    const isExplained = this.#effects.get(id)?.isExplained ?? []
    return isExplained.length >= MAX_CRASHES && isExplained.every(Boolean)
  }
}
