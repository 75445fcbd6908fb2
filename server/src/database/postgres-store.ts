/** Runs the operations on PostgreSQL, over a few connections. A server has this in a thread of its own. */
import { randomUUID } from 'node:crypto'
import { NetError } from '@tickmesh/shared'
import type { Given, Operation } from '../store/store-api.ts'
import { NOT_MIGRATED } from '../store/unknown-operation.ts'
import { isPermanentError, postgresAt, postgresProblem, sqlStateOf } from '../store-client/postgres-url.ts'
import {
  ANSWER_MS,
  ConnectionPoolQueue,
  DEFAULT_CONNECTIONS,
  type Queued,
  type QueueHost,
} from './connection-pool-queue.ts'
import { HAS_EDIT_TRIGGERS } from './edit-triggers.ts'
import {
  BATCH_PROCEDURE,
  chooseProcedure,
  DENIED_TABLES,
  PROCEDURES,
  SET_UP,
  SET_UP_MS,
  STORED_PROCEDURES,
} from './postgres-set-up.ts'
import { TRANSACTIONS } from './sql-statements.ts'
import { batchCallOf, type Call, callOf, type StoredProcedure } from './stored-procedures.ts'
import { CREATE_META, checkFormat, MIGRATIONS, READ_FORMAT } from './table-schema.ts'
import { type Backend, failure, type Opening, type Outcome, type Request, type Warn } from './thread-messages.ts'
import { type Found, type Transaction, type Value, valuesOf } from './transaction.ts'

const DEADLOCK = '40P01'
const UNDEFINED_TABLE = '42P01'
const NO_PRIVILEGE = '42501'
const GRANT = 'Connect as the user that owns the tables tickmesh*, or as a member of it, with CREATE on its schema.'
const LIMITED = `${NOT_MIGRATED}, so saves work as in the earlier Tickmesh. Later features are off, which can include the outbox, deliveries, the lock on an absent shard's saves, save history, undo, seasons, score deletion, guests' retention and the audit log. Start once as the owner of the tables tickmesh*, grant this user all rights on them, and restart.`
const DEFERRED =
  'a backup or another long query is reading the tables, so their migration waits for its end. Until then, saves work as in the earlier Tickmesh, and later features are off. The server keeps trying, and needs no restart.'
const NO_TRIGGERS =
  'this user may not create the triggers for edits, so accounts.change disconnects an online player. Start once as the owner of the tables tickmesh*, or GRANT TRIGGER ON tickmesh_earlier, tickmesh2_outbox to this user, and restart.'
const RETRY_MIGRATION_MS = 5_000
/** A call that times out is undone. A sweep may have to delete large rows, and nothing waits for it. */
const SWEEP_MS = 10_000

/** A migration builds indexes, so it gets another second for each megabyte of its tables. */
const READ_EXTRA_MS = `SELECT (pg_relation_size(to_regclass('tickmesh_scores')) + pg_relation_size(to_regclass('tickmesh_saved'))) / 1000 AS ms`
const READ_SET_UP = [
  'SET LOCAL row_security = off',
  `SELECT (${READ_FORMAT}), ${HAS_EDIT_TRIGGERS} AS "hasEditTriggers", COALESCE(json_agg(found), '[]') AS stored
   FROM (${STORED_PROCEDURES}) AS found`,
]

const tablesIn = (sql: unknown) => `ANY ('{${[...new Set(JSON.stringify(sql).match(/tickmesh2?_\w+/g))]}}')`
/** Fails as a save would, if the database is read-only or the user lacks a right. Changes nothing. */
const TRY_WRITING = [
  'SET LOCAL row_security = off',
  `SET LOCAL lock_timeout = ${ANSWER_MS}`,
  `DO $try$ DECLARE denied text; BEGIN
    UPDATE tickmesh_meta SET value = '' WHERE false;
    SELECT relname INTO denied FROM (${DENIED_TABLES}) AS tables WHERE relname = ${tablesIn(MIGRATIONS)} OR relname = ${tablesIn(TRANSACTIONS)}
      AND NOT EXISTS (SELECT FROM (${STORED_PROCEDURES}) AS stored WHERE usable AND name ~ '^tickmesh_save_');
    IF denied IS NOT NULL THEN RAISE insufficient_privilege USING MESSAGE = 'permission denied for table ' || denied; END IF;
  END $try$`,
  READ_FORMAT,
]

type Postgres = Awaited<ReturnType<typeof postgresAt>>

/** Throws if a setting is wrong. If PostgreSQL is only away, the server starts, and later requests set it up. */
export async function openPostgresStore(opening: Opening, warn?: Warn): Promise<Backend> {
  const { where, mustWrite, connections = DEFAULT_CONNECTIONS } = opening
  const postgres = await connectionsTo(where, connections)
  const store = new PostgresStore(postgres, connections, warn)
  try {
    await store.setUp()
    if (mustWrite) await run(postgres, TRY_WRITING, ANSWER_MS)
  } catch (error) {
    if (error instanceof RequestError && !error.isLasting) return store
    await store.close()
    throw error
  }
  return store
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
  /** A batch calls the procedures of this release, so the user must be able to use all of them. */
  #canBatch = false
  #hasEditTriggers = false
  readonly #warn: Warn | undefined
  #setUp: Promise<readonly StoredProcedure[]> | undefined
  /** Set once the migration has had to wait for a backup. */
  #retry: NodeJS.Timeout | undefined
  #isClosed = false

  constructor(postgres: Postgres, connections: number, warn: Warn | undefined) {
    this.#postgres = postgres
    this.#warn = warn
    const host: QueueHost = {
      nowMs: () => performance.now(),
      connected: () => postgres.connections.connected,
      connect: (done) =>
        void this.#connect().then(
          () => done(),
          (error: unknown) => done(failure(error)),
        ),
      canBatch: () => this.#canBatch,
      send: (requests, done) =>
        void this.#send(requests).then(done, (error: unknown) =>
          done({ ...failure(error), isRefused: error instanceof RequestError && error.state !== '' }),
        ),
    }
    this.#queue = new ConnectionPoolQueue(host, connections)
  }

  setUp(): Promise<readonly StoredProcedure[]> {
    this.#setUp ??= this.#migrate().catch((error: unknown) => {
      this.#setUp = undefined
      throw error
    })
    return this.#setUp
  }

  async #migrate(): Promise<readonly StoredProcedure[]> {
    const { ms } = await run(this.#postgres, [READ_EXTRA_MS], SET_UP_MS)
    let refusal: RequestError | undefined
    const state = await run(this.#postgres, SET_UP, SET_UP_MS + Number(ms)).catch((error: RequestError) => {
      // Without tables, there is no earlier release to fall back on.
      if (error.state !== NO_PRIVILEGE || ms === null) throw error
      refusal = error
    })
    const { format, stored, hasEditTriggers } = await run(this.#postgres, READ_SET_UP, SET_UP_MS)
    checkFormat(format)
    if (refusal !== undefined && chooseProcedure('save', stored) === undefined) throw refusal
    this.#hasEditTriggers = hasEditTriggers
    if (state?.waitsForBackup) {
      if (this.#retry === undefined) this.#warn?.(DEFERRED)
      this.#migrateLater()
    } else if ([...PROCEDURES].some(([operation, { name }]) => chooseProcedure(operation, stored)?.name !== name))
      this.#warn?.(LIMITED)
    else {
      this.#canBatch = chooseProcedure('batch', stored)?.usable === true
      if (!hasEditTriggers) this.#warn?.(NO_TRIGGERS)
    }
    return stored
  }

  /** Requests do not wait for these attempts. */
  #migrateLater(): void {
    if (this.#isClosed) return
    const attempt = () =>
      this.#migrate().then(
        (stored) => {
          this.#setUp = Promise.resolve(stored)
        },
        () => this.#migrateLater(),
      )
    this.#retry = setTimeout(attempt, RETRY_MIGRATION_MS).unref()
  }

  handle({ name, given }: Request, done: (outcome: Outcome) => void): void {
    if (name === 'backUp') done(failure('Only the owner of an SQLite file writes backups'))
    else this.#queue.add({ name, given }, done)
  }

  sweep(): Promise<void> {
    return new Promise((resolve) => this.#queue.add({ name: 'sweep', given: null }, () => resolve()))
  }

  async close(): Promise<void> {
    this.#isClosed = true
    clearTimeout(this.#retry)
    this.#queue.clear()
    this.#postgres.connections.close()
  }

  async #connect(): Promise<void> {
    const { connections, at } = this.#postgres
    const signal = AbortSignal.timeout(ANSWER_MS)
    await connections.add(signal).catch((error: unknown) => Promise.reject(explained(at, error, signal)))
  }

  async #send(requests: readonly Queued[]): Promise<Outcome[]> {
    const stored = await this.setUp()
    const calls = requests.map(({ name, given }) => {
      const procedure = chooseProcedure(name, stored)
      if (procedure === undefined) throw new Error(NOT_MIGRATED)
      // An erasure must tell tables that this user lacks from a database that is away.
      if (name === 'worldStates' && !procedure.usable) throw new Error(NOT_MIGRATED)
      // A server finds the outbox by this request. It must find none if its saves would leave their effects out.
      if (name === 'keyedEffects' && !chooseProcedure('save', stored)?.inputs.includes('_effects'))
        throw new Error(NOT_MIGRATED)
      // Likewise, a world must not go into pieces that its save would neither check nor clean up.
      if (name === 'addPiece' && !chooseProcedure('save', stored)?.inputs.includes('_lastpiece'))
        throw new Error(NOT_MIGRATED)
      // Each edit begins with this request. Its save must keep the id.
      if (name === 'editStatus' && !chooseProcedure('save', stored)?.inputs.includes('_receipts'))
        throw new Error(NOT_MIGRATED)
      const values = name === 'sweep' ? {} : valuesOf(transactionOf(name), given as Given<Operation>)
      return callOf(procedure, { ...values, drawn: randomUUID() })
    })
    const [only] = calls
    const found: Found[] =
      only !== undefined && calls.length === 1
        ? [await this.#call(only, requests[0]?.name === 'sweep' ? SWEEP_MS : ANSWER_MS)]
        : await this.#call(batchCallOf(BATCH_PROCEDURE, calls), ANSWER_MS)
    const missing = this.#hasEditTriggers ? {} : { missingTriggers: [] }
    return requests.map((request, at) => outcomeOf(request, { ...found[at], ...missing }))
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
export function explained(at: Postgres['at'], error: unknown, signal?: AbortSignal): Error {
  return new RequestError(postgresProblem(at, error, signal ?? new AbortController().signal, GRANT), error)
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
    throw explained(at, error, patience.signal)
  } finally {
    clearTimeout(timer)
  }
}
