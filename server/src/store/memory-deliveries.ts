/** The deliveries of the store in memory. delivery-sql.ts does the same in SQL. */
import {
  ANY_GAME,
  APPLIED,
  type DeliveryOperations,
  MAX_PENDING_DELIVERIES,
  RECEIPT_DAYS,
  type WaitingDeliveries,
} from './delivery-api.ts'
import { isWaitingDelivery, type OutboxRow } from './memory-outbox.ts'

export interface DeliveryTables {
  readonly outbox: Map<string, OutboxRow>
  nowMs(): number
  /** Creates the character's row, if there is none. */
  addRow(key: string, account: string): void
  /** Undefined if the row is free. */
  holderOf(key: string): { run: string; seenMs: number } | undefined
}

const RECEIPT_MS = RECEIPT_DAYS * 86_400_000

const isRefused = ({ state, answer }: OutboxRow) =>
  (state === 'parked' && answer?.startsWith(APPLIED) !== true) || (state === 'finished' && answer === undefined)

export class MemoryDeliveries {
  readonly #tables: DeliveryTables
  /** By the delivery's id. The oldest comes first. */
  readonly #receipts = new Map<string, { readonly fingerprint: string; readonly atMs: number }>()

  constructor(tables: DeliveryTables) {
    this.#tables = tables
  }

  readonly operations: DeliveryOperations = {
    addDelivery: ({ answer, fingerprint, ...delivery }) => {
      const { outbox, nowMs, addRow } = this.#tables
      const { id, owner, account } = delivery
      this.#forgetOldReceipts()
      const known = this.#receipts.get(id)
      if (known !== undefined) return known.fingerprint === fingerprint ? 'repeated' : 'conflict'
      if (this.#waiting().filter(({ effect }) => effect.owner === owner).length >= MAX_PENDING_DELIVERIES) return 'full'
      addRow(owner, account)
      this.addReceipt(id, fingerprint)
      const effect = { ...delivery, game: ANY_GAME, room: '' }
      const times = { addedMs: nowMs(), dueMs: nowMs() }
      outbox.set(id, { effect, state: 'answered', answer, origin: '', ...times, attempts: 0, crashes: 0 })
      return 'added'
    },
    readDeliveries: ({ run, keys, names, except, limit }) => {
      const { holderOf } = this.#tables
      const [owners, skipped] = [new Set(keys), new Set(except)]
      const deliveries = this.#waiting().flatMap(({ effect: { account, owner = '', ...effect }, answer }) => {
        const isWanted = owners.has(owner) && names.includes(effect.name) && !skipped.has(effect.id)
        return isWanted && holderOf(owner)?.run === run ? { ...effect, owner, answer } : []
      })
      return deliveries.slice(0, limit)
    },
    editStatus: ({ id, owner, silentMs }) => {
      const { outbox, holderOf, nowMs } = this.#tables
      const isHeld = nowMs() - (holderOf(owner)?.seenMs ?? Number.NEGATIVE_INFINITY) < silentMs
      const row = outbox.get(id)
      this.#forgetOldReceipts()
      if (row === undefined) return { state: this.#receipts.has(id) ? 'applied' : 'unknown', outcome: null, isHeld }
      if (row.state === 'answered') return { state: 'pending', outcome: null, isHeld }
      return { state: isRefused(row) ? 'refused' : 'applied', outcome: row.answer ?? null, isHeld }
    },
    forgetEdit: ({ id, outcome }) => {
      const row = this.#tables.outbox.get(id)
      if (row === undefined || row.state === 'answered' || (row.answer ?? null) !== outcome) return null
      this.#tables.outbox.delete(id)
      if (isRefused(row)) this.#receipts.delete(id)
      return null
    },
  }

  addReceipt(id: string, fingerprint = ''): void {
    if (!this.#receipts.has(id)) this.#receipts.set(id, { fingerprint, atMs: this.#tables.nowMs() })
  }

  waitingFor(runs: readonly string[]): WaitingDeliveries[] {
    const counts = new Map<string, WaitingDeliveries>()
    for (const { effect } of this.#waiting()) {
      const { owner: key = '', name } = effect
      const run = this.#tables.holderOf(key)?.run
      if (run === undefined || !runs.includes(run)) continue
      const group = JSON.stringify([key, name])
      counts.set(group, { run, key, name, count: (counts.get(group)?.count ?? 0) + 1 })
    }
    return [...counts.values()]
  }

  #waiting(): OutboxRow[] {
    return [...this.#tables.outbox.values()].filter(isWaitingDelivery)
  }

  #forgetOldReceipts(): void {
    for (const [id, { atMs }] of this.#receipts) {
      if (this.#tables.nowMs() - atMs <= RECEIPT_MS) return
      if (!this.#tables.outbox.has(id)) this.#receipts.delete(id)
    }
  }
}
