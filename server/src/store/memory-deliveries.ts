/** The deliveries of the store in memory. delivery-sql.ts does the same in SQL. */
import {
  type DeliveryOperations,
  type DeliveryState,
  MAX_PENDING_DELIVERIES,
  RECEIPT_DAYS,
  type SettledDelivery,
  type StoredDelivery,
  type WaitingDeliveries,
} from './delivery-api.ts'

export interface DeliveryTables {
  nowMs(): number
  /** Creates the character's row, if there is none. */
  addRow(key: string, account: string): void
  /** The save session that holds the row. Undefined if the row is free. */
  holderOf(key: string): string | undefined
}

interface Row {
  readonly delivery: StoredDelivery
  readonly account: string
  readonly addedMs: number
  state: DeliveryState
  outcome: string | null
}

const RECEIPT_MS = RECEIPT_DAYS * 86_400_000

const isOpen = ({ state }: Row) => state === 'pending' || state === 'dropping'

export class MemoryDeliveries {
  readonly #tables: DeliveryTables
  /** Both by the delivery's id. The oldest comes first. */
  readonly #rows = new Map<string, Row>()
  readonly #receipts = new Map<string, { readonly fingerprint: string; readonly atMs: number }>()

  constructor(tables: DeliveryTables) {
    this.#tables = tables
  }

  readonly operations: DeliveryOperations = {
    addDelivery: ({ account, fingerprint, ...delivery }) => {
      const { id, owner } = delivery
      this.#forgetOldReceipts()
      const known = this.#receipts.get(id)
      if (known !== undefined) return known.fingerprint === fingerprint ? 'repeated' : 'conflict'
      if (this.pendingOf([owner]).length >= MAX_PENDING_DELIVERIES) return 'full'
      this.#tables.addRow(owner, account)
      this.addReceipt(id, fingerprint)
      this.#rows.set(id, { delivery, account, addedMs: this.#tables.nowMs(), state: 'pending', outcome: null })
      return 'added'
    },
    readDeliveries: ({ run, keys, handlers, except, limit }) => {
      const skipped = new Set(except)
      return this.pendingOf(keys.filter((key) => this.#tables.holderOf(key) === run))
        .filter(({ id, handler }) => (handler === null || handlers.includes(handler)) && !skipped.has(id))
        .slice(0, limit)
    },
    deliveryStatus: ({ id, owner }) => {
      this.#forgetOldReceipts()
      const { state = this.#receipts.has(id) ? 'applied' : 'unknown', outcome = null } = this.#rows.get(id) ?? {}
      return { state, outcome, isHeld: this.#tables.holderOf(owner) !== undefined }
    },
    forgetEdit: ({ id, outcome }) => {
      const row = this.#rows.get(id)
      if (row === undefined || isOpen(row) || row.outcome !== outcome) return null
      this.#rows.delete(id)
      if (row.state !== 'applied') this.#receipts.delete(id)
      return null
    },
    listDeliveries: ({ account: wanted, skip, limit }) =>
      [...this.#rows.values()]
        .flatMap(({ delivery, account, state, outcome, addedMs }) =>
          state === 'applied' || state === 'dropped' || account !== (wanted ?? account)
            ? []
            : { ...delivery, state, outcome, ageMs: this.#tables.nowMs() - addedMs },
        )
        .slice(skip, skip + limit),
    dropDelivery: ({ id }) => {
      const row = this.#rows.get(id)
      if (row?.state === 'pending') row.state = 'dropping'
      if (row?.state === 'refused') row.state = 'dropped'
      return null
    },
  }

  pendingOf(owners: readonly string[]): StoredDelivery[] {
    return [...this.#rows.values()].flatMap(({ delivery, state }) =>
      state === 'pending' && owners.includes(delivery.owner) ? delivery : [],
    )
  }

  settle({ id, state, outcome }: SettledDelivery): void {
    const row = this.#rows.get(id)
    if (row === undefined || !isOpen(row)) return
    if (state === 'applied' && outcome === undefined) this.#rows.delete(id)
    else Object.assign(row, { state, outcome: outcome ?? null })
  }

  addReceipt(id: string, fingerprint = ''): void {
    if (!this.#receipts.has(id)) this.#receipts.set(id, { fingerprint, atMs: this.#tables.nowMs() })
  }

  erase(account: string): void {
    for (const [id, row] of this.#rows) if (row.account === account) this.#rows.delete(id)
  }

  waitingFor(runs: readonly string[]): WaitingDeliveries[] {
    const groups = new Map<string, WaitingDeliveries>()
    for (const { delivery, state } of [...this.#rows.values()].filter(isOpen)) {
      const { id, owner: key, handler } = delivery
      const run = this.#tables.holderOf(key)
      if (run === undefined || !runs.includes(run)) continue
      const dropping = state === 'dropping' ? id : null
      const group = JSON.stringify([key, handler, dropping])
      groups.set(group, { run, key, handler, dropping, count: (groups.get(group)?.count ?? 0) + 1 })
    }
    return [...groups.values()]
  }

  #forgetOldReceipts(): void {
    for (const [id, { atMs }] of this.#receipts) {
      if (this.#tables.nowMs() - atMs <= RECEIPT_MS) return
      if (!this.#rows.has(id)) this.#receipts.delete(id)
    }
  }
}
