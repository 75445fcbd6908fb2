/** The database of a simulated cluster: the real SQL on SQLite in memory. It counts the coins after each transaction. */
import type { SeededRandom } from '@tickmesh/shared'
import { OUTBOX } from '../../../server/src/database/outbox-table.ts'
import { withPieces } from '../../../server/src/database/read-all-saves.ts'
import type { loadSqlite } from '../../../server/src/database/sqlite-driver.ts'
import { SqliteStore } from '../../../server/src/database/sqlite-store.ts'
import { pieceName } from '../../../server/src/database/world-piece-sql.ts'
import { SILENT_MS } from '../../../server/src/features/saves/save-lock-timeout.ts'
import type { OutboxEntry } from '../../../server/src/store/outbox-api.ts'
import { isWorldKey } from '../../../server/src/store/row-key.ts'
import { isAbsent, recordOf, shardsIn } from '../../../server/src/store/shard-record.ts'
import type { Answer, Given, Operation, Store } from '../../../server/src/store/store-api.ts'
import { CHAIN_LETTERS, IN_PIECES, PIECE_LETTERS, piecesOf, rowOf } from '../../../server/src/store/world-pieces.ts'
import { type CoinCensus, purseIn, READ_ROWS, type SavedRow } from '../../restart/coin-census.ts'
import type { Purse } from '../../restart/coin-game.ts'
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
/** A piece is not durable before its save. So a crash of the database may lose it, although it was confirmed. */
const LOST_PIECES = 0.05

export class SimDatabase {
  readonly line: StoreConnection
  readonly census: CoinCensus
  readonly claims: OutboxClaims
  /** The results of ranked matches that have changed ratings. */
  readonly results: Given<'rate'>[] = []
  readonly counts = { transactions: 0, saves: 0, savesFenced: 0, runsDeleted: 0, restores: 0 }
  readonly pieceCounts = { addedPieces: 0, incompleteSaves: 0, pieceReads: 0 }
  /** The rows after each transaction that has changed them. A world in pieces has their text. */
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
  /** For each run: whether the shard that has last saved it has a disk of its own, and has been down since. */
  readonly #isDown = new Map<string, () => boolean>()
  /** The last rows of erased characters. Their coins must not turn up anywhere else. */
  readonly #erased = new Map<string, SavedRow>()
  readonly #sqlite: SqliteStore
  readonly #around: Around
  readonly #random: SeededRandom
  /** The text of the pieces that the world's row names. */
  #joined = { row: '', data: '' }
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

  /** Whether any save so far has had such a character. */
  hasEverSaved(account: string, fits: (character: Purse) => boolean): boolean {
    const isOwn = ({ key }: SavedRow) => key.endsWith(`:${account}`)
    return this.versions.findLast(({ rows }) => rows.some(isOwn) && fits(purseIn(rows, account))) !== undefined
  }

  /** Does what `tickmesh effects retry` does. */
  retryEffect(id: string): void {
    this.#sqlite.ask('retryEffects', { ids: [id] }, () => {})
  }

  /** Does what `tickmesh forget-shard` does, for each absent shard whose machine no longer exists. */
  forgetShardsBut(names: readonly (string | undefined)[]): void {
    this.#sqlite.ask('swapShards', { before: null, record: '', untilMs: 0 }, (answer) => {
      const before = answer.ok ? answer.result.record : ''
      const kept = shardsIn(before).filter((shard) => !isAbsent(shard) || names.includes(shard.name))
      if (kept.length < shardsIn(before).length) this.#sqlite.ask('swapShards', { before, ...recordOf(kept) }, () => {})
    })
  }

  /** Connects the process that starts on this machine now. */
  link(machine: ServerHome): Store {
    const { boot, index } = machine
    const store = this.#around.rules.saves.store(this.#sqlite, machine.build)
    const wasCutOff = (sinceMs: number): boolean =>
      machine.boot !== boot ||
      machine.process === undefined ||
      Math.max(this.#clockJumpedMs, this.line.troubledMs.get(index) ?? -1, machine.clock.stoodStillMs) >= sinceMs
    let isListed = false
    const isDown = () => isListed && machine.boot === boot && machine.process === undefined
    return {
      ask: (name, given, done) => {
        if (machine.boot !== boot) return
        if (name === 'claimEffects') this.claims.addClaimer((given as Given<'claimEffects'>).claimer, wasCutOff)
        this.line.carry(
          index,
          () => {
            if (name === 'swapShards' && machine.boot === boot)
              isListed ||= (given as Given<'swapShards'>).before !== null
            if (name === 'save' && machine.boot === boot) this.#isDown.set((given as Given<'save'>).run, isDown)
            return this.#serve(store, index, name, given)
          },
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
    sqlite.query(`DELETE FROM tickmesh_meta WHERE name LIKE 'piece of %'`)
    // These backups lack the outbox. An order must not outlive the payment of its price.
    sqlite.query(`DELETE FROM ${OUTBOX} WHERE owner IS NOT NULL`)
    for (const row of rows) {
      const names = Object.keys(row)
      const insert = `INSERT INTO tickmesh_saved (${names.join()}) VALUES (${names.map(() => '?').join()})`
      sqlite.query(insert, Object.values({ ...row, ...this.#restorePieces(row), run: null }))
    }
    this.#countCoins()
  }

  /** Returns the content of the row, if its world is in pieces. */
  #restorePieces({ key, version, data }: SavedRow) {
    if (!isWorldKey(key) || version !== IN_PIECES || data === null) return undefined
    const chain = `${this.counts.restores}`.padStart(CHAIN_LETTERS, '0')
    const count = Math.ceil(data.length / PIECE_LETTERS)
    for (let at = 0; at < count; at++) {
      const text = data.slice(at * PIECE_LETTERS, (at + 1) * PIECE_LETTERS)
      this.#sqlite.query('INSERT INTO tickmesh_meta VALUES (?, ?)', [pieceName(key, chain, at), text])
    }
    return rowOf({ chain, count })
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
    if (name === 'addPiece' && this.#random.next() < LOST_PIECES) return { ok: true, result: null } as Answer<Name>
    if (name === 'addPiece') this.pieceCounts.addedPieces++
    if (name === 'readPieces') this.pieceCounts.pieceReads++
    // Only a save deletes pieces.
    if (name === 'save') this.#joined.row = ''
    const mayDelete = name === 'take' && (given as Given<'take'>).silentMs !== undefined
    const runs = mayDelete ? this.#runs() : []
    const scores = name === 'rate' ? this.#scores() : ''
    let answer = BROKEN as Answer<Name>
    store.ask(name, given, (said) => {
      answer = said
    })
    this.counts.transactions++
    if (!answer.ok) invariants.accuse('SQL failed', `${name}: ${answer.problem}`)
    else if (answer.result === 'incomplete') this.pieceCounts.incompleteSaves++
    else if (name === 'save') {
      this.counts[answer.result === 'saved' ? 'saves' : 'savesFenced']++
      const { run } = given as Given<'save'>
      this.refused[answer.result === 'saved' ? 'delete' : 'add'](run)
      this.#savedMs.set(run, time.now())
    }
    if (name === 'deleteAccount' && answer.ok && answer.result === 'deleted')
      for (const row of this.rows)
        if (row.key.endsWith(`:${(given as Given<'deleteAccount'>).account}`)) this.#erased.set(row.key, row)
    if (name === 'rate' && scores !== this.#scores()) this.results.push(given as Given<'rate'>)
    const left = mayDelete ? this.#runs() : []
    for (const run of runs.filter((run) => !left.includes(run))) {
      this.counts.runsDeleted = this.deleted.add(run).size
      if (this.#isDown.get(run)?.() === true) invariants.accuse('late journal lost its rows', run)
    }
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

  #withPieces(row: SavedRow): SavedRow {
    const { key, version, data } = row
    if (data === null || !isWorldKey(key) || piecesOf(row) === undefined) return row
    if (this.#joined.row !== data)
      this.#joined = { row: data, data: withPieces(this.#sqlite, { key, version, data }).data }
    return { ...row, data: this.#joined.data }
  }

  #countCoins(): void {
    const { invariants, time } = this.#around
    const rows = (this.#sqlite.query(READ_ROWS) as unknown as SavedRow[]).map((row) => this.#withPieces(row))
    const before = this.rows
    if (rows.length === before.length && rows.every(({ data }, at) => data === before[at]?.data)) return
    this.versions.push({ atMs: time.now(), rows })
    // A backup may have brought an erased character back.
    const isGone = (erased: SavedRow) => this.counts.restores === 0 || rows.every(({ key }) => key !== erased.key)
    const { doubled, missing } = this.census.count([...rows, ...[...this.#erased.values()].filter(isGone)])
    if (doubled.length > 0) invariants.accuse('coin doubled', doubled.join(', '))
    if (missing.length > 0) invariants.accuse('coin missing', missing.join(', '))
  }
}

function withoutData(key: string, value: unknown): unknown {
  const isText = typeof value === 'string' && value.length > 1_000
  return key === 'data' || key === 'boards' || isText ? undefined : value
}
