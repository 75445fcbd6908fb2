/** Runs the operations on PostgreSQL, over a few connections. A server has this in a thread of its own. */
import { randomUUID } from 'node:crypto'
import { NetError } from '@tickmesh/shared'
import type { Given, Operation } from '../store/store-api.ts'
import { isPermanentError, postgresAt, postgresProblem, sqlStateOf } from '../store-client/postgres-url.ts'
import {
  ANSWER_MS,
  ConnectionPoolQueue,
  DEFAULT_CONNECTIONS,
  type Queued,
  type QueueHost,
} from './connection-pool-queue.ts'
import { FORMER_OUTBOX } from './delivery-migration.ts'
import { BATCH_PROCEDURE, PROCEDURES, SET_UP, SET_UP_MS } from './postgres-set-up.ts'
import { TRANSACTIONS } from './sql-statements.ts'
import { batchCallOf, type Call, callOf } from './stored-procedures.ts'
import { CREATE_META, checkFormat, READ_FORMAT } from './table-schema.ts'
import { type Backend, failure, type Opening, type Outcome, type Request, type Warn } from './thread-messages.ts'
import { type Found, type Transaction, type Value, valuesOf } from './transaction.ts'

const DEADLOCK = '40P01'
const UNDEFINED_TABLE = '42P01'
const NOT_PERMITTED = '42501'
const WAITS_FOR_BACKUP = 'a backup or another long query is reading the tables, so their migration waits for its end'
/** A call that times out is undone. A sweep may have to delete large rows, and nothing waits for it. */
const SWEEP_MS = 10_000

/** A migration builds indexes, so it gets another second for each megabyte of its tables. */
const READ_EXTRA_MS = `SELECT (pg_relation_size(to_regclass('tickmesh_scores')) + pg_relation_size(to_regclass('tickmesh_saved'))
  + COALESCE(pg_relation_size(to_regclass('${FORMER_OUTBOX}')), 0)) / 1000 AS ms`

const TABLES = [...new Set(JSON.stringify(TRANSACTIONS).match(/tickmesh_\w+/g))]
const DENIED_TABLE = `SELECT 'table ' || relname FROM pg_class, unnest('{SELECT,INSERT,UPDATE,DELETE}'::text[]) AS needed
  WHERE relname = ANY ('{${TABLES}}') AND relkind = 'r' AND pg_table_is_visible(oid)
  AND (row_security_active(oid) OR NOT has_table_privilege(oid, needed))`
const DENIED_PROCEDURE = `SELECT 'procedure ' || proname FROM pg_proc
  WHERE proname = ANY ('{${[...PROCEDURES.values()].map(({ name }) => name)}}') AND pg_function_is_visible(oid)
  AND NOT has_function_privilege(oid, 'EXECUTE')`
/** Fails as a save would, if the database is read-only or the user lacks a right. Changes nothing. */
const TRY_WRITING = [
  'SET LOCAL row_security = off',
  `SET LOCAL lock_timeout = ${ANSWER_MS}`,
  `DO $try$ DECLARE denied text; BEGIN
    UPDATE tickmesh_meta SET value = '' WHERE false;
    denied = (${DENIED_TABLE} UNION ALL ${DENIED_PROCEDURE} LIMIT 1);
    IF denied IS NOT NULL THEN RAISE insufficient_privilege USING MESSAGE = 'permission denied for ' || denied; END IF;
  END $try$`,
  READ_FORMAT,
]

type Postgres = Awaited<ReturnType<typeof postgresAt>>

/**
 * Throws if a setting is wrong. If PostgreSQL is away or a backup delays its migration, the server starts, but every
 * request fails until the set-up has passed. `onRefused` gets what would have stopped the start.
 */
export async function openPostgresStore(opening: Opening, onRefused: Warn = () => {}): Promise<Backend> {
  const { where, mustWrite = false, connections = DEFAULT_CONNECTIONS } = opening
  const store = new PostgresStore(await connectionsTo(where, connections), connections, mustWrite, onRefused)
  try {
    await store.setUp()
  } catch (error) {
    if (!isRefusal(error)) return store
    await store.close()
    throw error
  }
  return store
}

/** Whether a failed set-up needs an operator. */
function isRefusal(error: unknown): boolean {
  return error instanceof RequestError ? error.isLasting : !(error instanceof MigrationDelay)
}

/** Brings the tables and procedures up to date. */
export async function migrate(postgres: Postgres): Promise<void> {
  const { ms } = await run(postgres, [READ_EXTRA_MS], SET_UP_MS)
  const { format, waitsForBackup } = await run(postgres, SET_UP, SET_UP_MS + Number(ms))
  checkFormat(format)
  if (waitsForBackup) throw new MigrationDelay(WAITS_FOR_BACKUP)
}

/** Throws if a server could not use the database now. Changes nothing. `isUnchecked`: `sslmode` turns off the check of another machine's certificate. */
export async function examinePostgres(url: string): Promise<{ readonly isUnchecked: boolean }> {
  const postgres = await connectionsTo(url)
  try {
    checkFormat((await run(postgres, TRY_WRITING, ANSWER_MS)).format)
  } catch (error) {
    if (!(error instanceof RequestError) || error.state !== UNDEFINED_TABLE) throw error
    await run(postgres, ['BEGIN', CREATE_META, 'ROLLBACK'], ANSWER_MS)
  } finally {
    postgres.connections.close()
  }
  const isTurnedOff = postgres.tls === undefined || postgres.tls.mode === 'no-verify'
  return { isUnchecked: isTurnedOff && !/^(?:\/|localhost$|127\.|::1$)/.test(postgres.at.host) }
}

class PostgresStore implements Backend {
  readonly #postgres: Postgres
  readonly #queue: ConnectionPoolQueue
  readonly #mustWrite: boolean
  readonly #onRefused: Warn
  #setUp: Promise<void> | undefined
  #reportedRefusal: string | undefined

  constructor(postgres: Postgres, connections: number, mustWrite: boolean, onRefused: Warn) {
    this.#postgres = postgres
    this.#mustWrite = mustWrite
    this.#onRefused = onRefused
    const host: QueueHost = {
      nowMs: () => performance.now(),
      connected: () => postgres.connections.connected,
      connect: (done) =>
        void this.#connect().then(
          () => done(),
          (error: unknown) => done(failure(error)),
        ),
      send: (requests, done) =>
        void this.#send(requests).then(done, (error: unknown) =>
          done({ ...failure(error), isRefused: error instanceof RequestError && error.state !== '' }),
        ),
    }
    this.#queue = new ConnectionPoolQueue(host, connections)
  }

  setUp(): Promise<void> {
    this.#setUp ??= this.#migrateAndCheck().catch((error: unknown) => {
      this.#setUp = undefined
      throw error
    })
    return this.#setUp
  }

  async #migrateAndCheck(): Promise<void> {
    await migrate(this.#postgres)
    if (this.#mustWrite) await run(this.#postgres, TRY_WRITING, ANSWER_MS)
  }

  #setUpFailed(error: unknown): never {
    const { problem } = failure(error)
    if (isRefusal(error) && problem !== this.#reportedRefusal) {
      this.#reportedRefusal = problem
      this.#onRefused(problem)
    }
    throw error
  }

  handle({ name, given }: Request, done: (outcome: Outcome) => void): void {
    if (name === 'backUp') done(failure('Only the owner of an SQLite file writes backups'))
    else this.#queue.add({ name, given }, done)
  }

  sweep(): Promise<void> {
    return new Promise((resolve) => this.#queue.add({ name: 'sweep', given: null }, () => resolve()))
  }

  async close(): Promise<void> {
    this.#queue.clear()
    this.#postgres.connections.close()
  }

  async #connect(): Promise<void> {
    const { connections, at } = this.#postgres
    const signal = AbortSignal.timeout(ANSWER_MS)
    await connections.add(signal).catch((error: unknown) => Promise.reject(explained(at, error, signal)))
  }

  async #send(requests: readonly Queued[]): Promise<Outcome[]> {
    await this.setUp().catch((error: unknown) => this.#setUpFailed(error))
    const calls = requests.map(({ name, given }) => {
      const procedure = PROCEDURES.get(name)
      if (procedure === undefined) throw new Error(`there is no operation "${name}"`)
      const values = name === 'sweep' ? {} : valuesOf(transactionOf(name), given as Given<Operation>)
      return callOf(procedure, { ...values, drawn: randomUUID() })
    })
    const [only] = calls
    const found: Found[] =
      only !== undefined && calls.length === 1
        ? [await this.#call(only, requests[0]?.name === 'sweep' ? SWEEP_MS : ANSWER_MS)]
        : await this.#call(batchCallOf(BATCH_PROCEDURE, calls), ANSWER_MS)
    return requests.map((request, at) => outcomeOf(request, found[at] ?? {}))
  }

  /** The loser of a deadlock runs again. */
  async #call({ sql, values }: Call, maxMs: number) {
    const call = () => run(this.#postgres, [sql], maxMs, values)
    const row = await call().catch((error: RequestError) => (error.state === DEADLOCK ? call() : Promise.reject(error)))
    return row.answer
  }
}

function transactionOf<Name extends Operation>(name: Name): Transaction<Name> {
  return TRANSACTIONS[name]
}

function outcomeOf({ name, given }: Queued, found: Found): Outcome {
  try {
    return { ok: true, result: name === 'sweep' ? null : transactionOf(name).result(found, given as Given<Operation>) }
  } catch (error) {
    return failure(error)
  }
}

class MigrationDelay extends Error {}

class RequestError extends Error {
  /** PostgreSQL's code for the error, or '' if it has sent none. */
  readonly state: string
  readonly isLasting: boolean

  constructor({ text }: NetError, cause: unknown) {
    // The URL and the connections come from the code for authorities, so their messages speak of an authority.
    super(text.replace('An authority', 'A database').replaceAll("authority's", "database's"))
    this.state = sqlStateOf(cause) ?? ''
    this.isLasting = isPermanentError(cause)
  }
}

export async function connectionsTo(url: string, kept = DEFAULT_CONNECTIONS): Promise<Postgres> {
  return postgresAt(url, kept).catch((error: unknown) => {
    throw error instanceof NetError ? new RequestError(error, error) : error
  })
}

/** Adds the remedy to an error of `pg`. `signal` says whether the request's time was over. */
export function explained(at: Postgres['at'], error: unknown, signal?: AbortSignal, user = 'NAME'): Error {
  const grant = `Run "npx tickmesh migrate-database --user ${user} --database URL", with the URL of the user that owns the tables tickmesh*, or may create them.`
  return new RequestError(postgresProblem(at, error, signal ?? new AbortController().signal, grant), error)
}

/** Returns the first row of the last statement. */
export async function run(
  { connections, at }: Postgres,
  statements: readonly string[],
  maxMs: number,
  values?: Value[],
) {
  const patience = new AbortController()
  const timer = setTimeout(() => patience.abort(), maxMs)
  try {
    return (await connections.run(statements, patience.signal, values))?.rows[0]
  } catch (error) {
    // Behind a pooler, the URL's user is not the role's name.
    const whoAmI = () => connections.run(['SELECT current_user AS name'], patience.signal).catch(() => undefined)
    const user = sqlStateOf(error) === NOT_PERMITTED ? (await whoAmI())?.rows[0]?.name : undefined
    throw explained(at, error, patience.signal, user)
  } finally {
    clearTimeout(timer)
  }
}
