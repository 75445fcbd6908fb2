/** Runs the operations on SQLite, synchronously. A server has this in a thread of its own. */
import type { DatabaseSync, StatementSync } from 'node:sqlite'
import type { Answer, Given, Operation, Store } from '../store/store-api.ts'
import { SQLITE_GUEST_TRIGGERS } from './guest-triggers.ts'
import { SWEEP, TRANSACTIONS } from './sql-statements.ts'
import { ADDITIONS, CREATE_META, checkFormat, MIGRATIONS, READ_ADDITIONS, READ_FORMAT } from './table-schema.ts'
import { failure } from './thread-messages.ts'
import { type Found, PARAMETER, type Row, type Statements, type Value, valuesOf } from './transaction.ts'

export interface SqliteHost {
  nowMs(): number
  drawId(): string
}

export interface SqliteRequest<Name extends Operation = Operation> {
  readonly name: Name
  readonly given: Given<Name>
  done(answer: Answer<Name>): void
}

/** SQLite runs one transaction at a time, so it needs no locks. It compares texts by their bytes anyway. */
function translated(sql: string): string {
  return sql
    .replace(/ FOR UPDATE( SKIP LOCKED)?| COLLATE "\w+"/g, '')
    .replace(/(DROP TRIGGER IF EXISTS \w+) ON \w+/g, '$1')
    .replace(/jsonb_array_elements(_text)?/g, 'json_each')
    .replaceAll('jsonb_agg(jsonb_build_object', 'json_group_array(json_object')
    .replaceAll('AS jsonb', 'AS text')
    .replaceAll('GREATEST', 'MAX')
    .replaceAll('octet_length', 'length')
}

export class SqliteStore implements Store {
  readonly #sqlite: DatabaseSync
  readonly #host: SqliteHost
  readonly #prepared = new Map<string, { readonly statement: StatementSync; readonly names: readonly string[] }>()

  /** Creates or migrates the tables. If that throws, `sqlite` is closed. */
  constructor(sqlite: DatabaseSync, host: SqliteHost) {
    this.#sqlite = sqlite
    this.#host = host
    try {
      // The exclusive lock keeps other programs out, because wipes and backups use the file's bytes directly.
      sqlite.exec('PRAGMA locking_mode = EXCLUSIVE; PRAGMA journal_mode = WAL; PRAGMA journal_size_limit = 16777216')
      sqlite.exec('PRAGMA foreign_keys = ON; PRAGMA temp_store = MEMORY; PRAGMA cache_size = -16384')
      sqlite.exec('PRAGMA secure_delete = ON')
      this.#transact(true, () => {
        // In a stored file, the trigger `tickmesh_rolled_back` takes a repeated `CREATE_META` for a rollback.
        if (this.query(`SELECT 1 FROM sqlite_master WHERE name = 'tickmesh_meta'`).length === 0)
          sqlite.exec(CREATE_META)
        const format = Number(this.query(READ_FORMAT)[0]?.format)
        checkFormat(format)
        for (const migration of MIGRATIONS.slice(format)) sqlite.exec(translated(migration))
        const additions = Number(this.query(READ_ADDITIONS)[0]?.additions)
        for (const addition of ADDITIONS.slice(additions)) sqlite.exec(translated(addition))
        if (this.query(SQLITE_GUEST_TRIGGERS.find).length === 0) sqlite.exec(SQLITE_GUEST_TRIGGERS.create)
        sqlite.exec(SQLITE_GUEST_TRIGGERS.reopen)
      })
    } catch (error) {
      this.close()
      throw error
    }
  }

  ask<Name extends Operation>(name: Name, given: Given<Name>, done: (answer: Answer<Name>) => void): void {
    this.askAll([{ name, given, done }])
  }

  /** Commits the requests together, so they wait for the disk only once. A request that fails does not fail the others. */
  askAll<Name extends Operation>(requests: readonly SqliteRequest<Name>[]): void {
    let answers: (() => void)[]
    try {
      const isDurable = requests.some(({ name }) => TRANSACTIONS[name].isDurable)
      answers = this.#transact(isDurable, () =>
        requests.map(({ name, given, done }) => {
          const transaction = TRANSACTIONS[name]
          const result = transaction.result(this.#run(transaction, valuesOf(transaction, given)), given)
          // In all releases, this says that the file awaits a wipe.
          if (name === 'deleteAccount' && result === 'deleted') this.#sqlite.exec('PRAGMA user_version = 1')
          return () => done({ ok: true, result })
        }),
      )
    } catch (error) {
      answers = requests.map((one) => () => (requests.length > 1 ? this.askAll([one]) : one.done(failure(error))))
    }
    for (const answer of answers) answer()
  }

  sweep(): void {
    this.#transact(SWEEP.isDurable, () => this.#run(SWEEP, {}))
  }

  /** Runs one statement, with `?` for each value. */
  query(sql: string, values: readonly Value[] = []): Row[] {
    return this.#sqlite.prepare(sql).all(...values) as Row[]
  }

  close(): void {
    this.#sqlite.close()
  }

  #transact<Result>(isDurable: boolean, work: () => Result): Result {
    try {
      this.#sqlite.exec(`PRAGMA synchronous = ${isDurable ? 'FULL' : 'NORMAL'}; BEGIN IMMEDIATE`)
      const result = work()
      this.#sqlite.exec('COMMIT')
      return result
    } catch (error) {
      // After some errors, SQLite has rolled back by itself. The savepoint then begins a transaction to roll back.
      this.#sqlite.exec('SAVEPOINT failed; ROLLBACK')
      throw error
    }
  }

  #run({ steps }: Statements, given: Readonly<Record<string, Value>>): Found {
    const now = this.#host.nowMs()
    const read = (name: string) =>
      name === 'now' ? now : name === 'drawn' ? this.#host.drawId() : (given[name] ?? null)
    const found: Record<string, Row[]> = {}
    for (const step of steps) {
      if (typeof step !== 'string' && step.needs !== undefined && !found[step.needs]?.length) continue
      const { statement, names } = this.#prepare(typeof step === 'string' ? step : step.sql)
      const rows = statement.all(...names.map(read)) as Row[]
      if (typeof step === 'string') continue
      found[step.as] = rows
      if (step.endsIf === (rows.length > 0 ? 'some' : 'none')) break
    }
    return found
  }

  #prepare(sql: string) {
    return this.#prepared.getOrInsertComputed(sql, () => ({
      statement: this.#sqlite.prepare(translated(sql).replace(PARAMETER, '?')),
      names: [...sql.matchAll(PARAMETER)].map(([, name = '']) => name),
    }))
  }
}
