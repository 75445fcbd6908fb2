/** The database of a simulated cluster: the real SQL on SQLite in memory. It counts the coins after each transaction. */
import type { SeededRandom } from '@tickmesh/shared'
import { OUTBOX } from '../../../server/src/database/outbox-table.ts'
import type { loadSqlite } from '../../../server/src/database/sqlite-driver.ts'
import { SqliteStore } from '../../../server/src/database/sqlite-store.ts'
import { SILENT_MS } from '../../../server/src/features/saves/save-lock-timeout.ts'
import type { OutboxEntry } from '../../../server/src/store/outbox-api.ts'
import type { Answer, Given, Operation, Store } from '../../../server/src/store/store-api.ts'
import { type CoinCensus, READ_ROWS, type SavedRow } from '../saves/coins/coin-census.ts'
import { OutboxClaims } from './outbox-claims.ts'
import type { ServerHome } from './play/gameplay-api.ts'
import type { SimEnvironment } from './sim-environment.ts'
import { StoreConnection } from './store-connection.ts'

export type OpenSqlite = Awaited<ReturnType<typeof loadSqlite>>
type Around = Pick<SimEnvironment, 'time' | 'trace' | 'invariants' | 'rules'>

interface Backup {
  readonly atMs: number
  readonly rows: readonly SavedRow[]
}

const FREQUENT_READS: ReadonlySet<Operation> = new Set(['readHandover', 'bans'])
const BROKEN = { ok: false, problem: 'the connection broke' } as const

export class SimDatabase {
  readonly line: StoreConnection
  readonly census: CoinCensus
  readonly claims: OutboxClaims
  /** The results of ranked matches that have changed ratings. */
  readonly results: Given<'rate'>[] = []
  readonly counts = { transactions: 0, saves: 0, savesFenced: 0, runsDeleted: 0, restores: 0 }
  /** The rows after each transaction that has changed them. */
  readonly versions: Backup[] = []
  /** Runs that another room has deleted for their silence. */
  readonly deleted = new Set<string>()
  /** Runs of which a restored backup may lack saves. */
  readonly undone = new Set<string>()
  /** When each backup was restored, and its rows. */
  readonly restores: Backup[] = []
  /** Runs whose newest save was refused. */
  readonly refused = new Set<string>()
  /** For each run: when it has last been sent a save. */
  readonly #savedMs = new Map<string, number>()
  readonly #sqlite: SqliteStore
  readonly #around: Around
  readonly #random: SeededRandom
  #clockAheadMs = 0
  #clockJumpedMs = Number.NEGATIVE_INFINITY

  constructor(open: OpenSqlite, census: CoinCensus, around: Around, random: SeededRandom) {
    this.census = census
    this.#around = around
    this.#random = random
    this.line = new StoreConnection(around.time, random)
    let ids = 0
    const nowMs = () => Math.floor(around.time.now() + this.#clockAheadMs)
    this.#sqlite = new SqliteStore(open(':memory:'), { nowMs, drawId: () => `run-${++ids}` })
    this.claims = new OutboxClaims(this.#sqlite)
    this.#sqlite.query(census.firstRows)
    this.#countCoins()
  }

  get rows(): readonly SavedRow[] {
    return this.versions.at(-1)?.rows ?? []
  }

  /** The effects that are not finished. */
  get outbox(): readonly Pick<OutboxEntry, 'id' | 'name' | 'data' | 'state' | 'error' | 'parkedBecause'>[] {
    const rows =
      this.#sqlite.query(`SELECT id, name, data, state, error, CASE WHEN state = 'parked' THEN parked_because END AS parkedBecause
      FROM ${OUTBOX} WHERE state <> 'finished'`)
    return rows as unknown as OutboxEntry[]
  }

  /** Does what `tickmesh effects retry` does. */
  retryEffect(id: string): void {
    this.#sqlite.ask('retryEffects', { ids: [id] }, () => {})
  }

  /** Connects the process that starts on this machine now. */
  link(machine: ServerHome): Store {
    const { boot, index } = machine
    const store = this.#around.rules.saves.store(this.#sqlite, machine.build)
    const wasCutOff = (sinceMs: number): boolean =>
      machine.boot !== boot ||
      machine.process === undefined ||
      Math.max(this.#clockJumpedMs, this.line.troubledMs.get(index) ?? -1, machine.clock.stoodStillMs) >= sinceMs
    return {
      ask: (name, given, done) => {
        if (machine.boot !== boot) return
        if (name === 'claimEffects') this.claims.addClaimer((given as Given<'claimEffects'>).claimer, wasCutOff)
        this.line.carry(
          index,
          () => this.#serve(store, index, name, given),
          (answer = BROKEN) => {
            if (machine.boot === boot) machine.accept(() => done(answer))
          },
        )
      },
    }
  }

  /** Does what an operator must do: the restored database has no runs. */
  restore({ atMs, rows }: Backup): void {
    const sqlite = this.#sqlite
    this.counts.restores++
    this.restores.push({ atMs: this.#around.time.now(), rows })
    for (const run of this.#runs()) this.undone.add(run)
    for (const [run, savedMs] of this.#savedMs) if (savedMs >= atMs) this.undone.add(run)
    sqlite.query('DELETE FROM tickmesh_saved')
    sqlite.query('DELETE FROM tickmesh_runs')
    // These backups lack the outbox. An order must not outlive the payment of its price.
    sqlite.query(`DELETE FROM ${OUTBOX} WHERE owner IS NOT NULL`)
    for (const row of rows) {
      const names = Object.keys(row)
      const insert = `INSERT INTO tickmesh_saved (${names.join()}) VALUES (${names.map(() => '?').join()})`
      sqlite.query(insert, Object.values({ ...row, run: null }))
    }
    this.#countCoins()
  }

  resultsOf(room: string): Given<'rate'>[] {
    return this.results.filter(({ match }) => match === room)
  }

  close(): void {
    this.#sqlite.close()
  }

  #serve<Name extends Operation>(store: Store, machine: number, name: Name, given: Given<Name>): Answer<Name> {
    const { invariants, time, trace } = this.#around
    if (this.#random.next() < this.line.weather.clockJumps) {
      this.#clockAheadMs += SILENT_MS
      this.#clockJumpedMs = time.now()
    }
    const mayDelete = name === 'take' && (given as Given<'take'>).silentMs !== undefined
    const runs = mayDelete ? this.#runs() : []
    const scores = name === 'rate' ? this.#scores() : ''
    let answer = BROKEN as Answer<Name>
    store.ask(name, given, (said) => {
      answer = said
    })
    this.counts.transactions++
    if (!answer.ok) invariants.accuse('SQL failed', `${name}: ${answer.problem}`)
    else if (name === 'save') {
      this.counts[answer.result === 'saved' ? 'saves' : 'savesFenced']++
      const { run } = given as Given<'save'>
      this.refused[answer.result === 'saved' ? 'delete' : 'add'](run)
      this.#savedMs.set(run, time.now())
    }
    if (name === 'rate' && scores !== this.#scores()) this.results.push(given as Given<'rate'>)
    const left = mayDelete ? this.#runs() : []
    for (const run of runs) if (!left.includes(run)) this.counts.runsDeleted = this.deleted.add(run).size
    trace.add(time.now(), `database, ${name}:`, machine, JSON.stringify([given, answer], withoutData))
    if (FREQUENT_READS.has(name)) return answer
    this.#countCoins()
    this.claims.read(time.now())
    return answer
  }

  #scores(): string {
    return JSON.stringify(this.#sqlite.query('SELECT * FROM tickmesh_scores'))
  }

  #runs(): string[] {
    return this.#sqlite.query('SELECT id FROM tickmesh_runs').map(({ id }) => String(id))
  }

  #countCoins(): void {
    const { invariants, time } = this.#around
    const rows = this.#sqlite.query(READ_ROWS) as unknown as SavedRow[]
    const before = this.rows
    if (rows.length === before.length && rows.every(({ data }, at) => data === before[at]?.data)) return
    this.versions.push({ atMs: time.now(), rows })
    const { doubled, missing } = this.census.count(rows)
    if (doubled.length > 0) invariants.accuse('coin doubled', doubled.join(', '))
    if (missing.length > 0) invariants.accuse('coin missing', missing.join(', '))
  }
}

function withoutData(key: string, value: unknown): unknown {
  return key === 'data' || key === 'boards' ? undefined : value
}
