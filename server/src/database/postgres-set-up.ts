/** The statements with which each server brings PostgreSQL's tables and procedures up to date, in one transaction. */
import { closeToPublic } from '../cluster/net/tie-breakers/postgres-revoke-public.ts'
import { BATCHED } from './connection-pool-queue.ts'
import { POSTGRES_GUEST_TRIGGERS } from './guest-triggers.ts'
import { CREATE_OUTBOX, OUTBOX } from './outbox-table.ts'
import { SWEEP, TRANSACTIONS } from './sql-statements.ts'
import { batchOf, procedureOf, type StoredProcedure } from './stored-procedures.ts'
import { ADDITIONS, CREATE_META, MIGRATIONS, READ_ADDITIONS, READ_FORMAT } from './table-schema.ts'

export const SET_UP_MS = 10_000

const STATEMENTS = { ...TRANSACTIONS, sweep: SWEEP }

export const BATCH_PROCEDURE = batchOf(BATCHED.map((name) => [name, STATEMENTS[name]]))
export const PROCEDURES = new Map([
  ...Object.entries(STATEMENTS).map(([name, statements]) => [name, procedureOf(name, statements)] as const),
  ['batch', BATCH_PROCEDURE],
])

/** Saves lock their run first. So they wait here, before they hold a table that the set-up changes. */
const STOP_SAVES = 'LOCK TABLE tickmesh_runs'

/** Shards may start at once, so they take turns by a lock. Its number is "tick" in ASCII. */
export const SET_UP = [
  'SET TRANSACTION ISOLATION LEVEL READ COMMITTED',
  'SET LOCAL synchronous_commit = on',
  'SET LOCAL row_security = off',
  `SET LOCAL lock_timeout = ${SET_UP_MS}`,
  'SELECT pg_advisory_xact_lock(1953063787)',
  `DO $all$ BEGIN
    IF to_regclass('tickmesh_meta') IS NULL THEN ${CREATE_META}; END IF;
    IF (${READ_FORMAT}) > ${MIGRATIONS.length} THEN RETURN; END IF;
    ${MIGRATIONS.map((sql, at) => `IF (${READ_FORMAT}) = ${at} THEN ${sql}; END IF;`).join('\n')}
    ${ADDITIONS.map((sql, at) => `IF (${READ_ADDITIONS}) = ${at} THEN ${STOP_SAVES}; ${sql}; END IF;`).join('\n')}
    IF to_regclass('${OUTBOX}') IS NULL THEN ${CREATE_OUTBOX}; END IF;
    IF NOT EXISTS (${POSTGRES_GUEST_TRIGGERS.find}) THEN ${STOP_SAVES}; ${POSTGRES_GUEST_TRIGGERS.create}; END IF;
    ${[...PROCEDURES.values()].map(({ name, create }) => `IF to_regproc('${name}') IS NULL THEN ${create}; END IF;`).join('\n')}
  END $all$`,
  closeToPublic('tickmesh_'),
  closeToPublic(OUTBOX),
  READ_FORMAT,
]

/** The tables that the user cannot both read and write. */
export const DENIED_TABLES = `SELECT relname::text FROM pg_class, unnest('{SELECT,INSERT,UPDATE,DELETE}'::text[]) AS needed
  WHERE relname ~ '^tickmesh2?_' AND relkind = 'r' AND pg_table_is_visible(oid)
  AND (row_security_active(oid) OR NOT has_table_privilege(oid, needed))`

/** Returns each `StoredProcedure`, the newest first. One of another release counts only if its creator may write saves. */
export const STORED_PROCEDURES = `SELECT proname::text AS name, array_remove(proargnames, 'answer') AS inputs,
    has_function_privilege(oid, 'EXECUTE') AND NOT prosrc ~ ANY (ARRAY(${DENIED_TABLES})) AS usable
  FROM pg_proc WHERE proname ~ '^tickmesh_[a-z]+_[0-9a-f]{8}$' AND pg_function_is_visible(oid)
  AND (proname = ANY ('{${[...PROCEDURES.values()].map(({ name }) => name)}}') OR has_table_privilege(proowner, 'tickmesh_saved', 'UPDATE'))
  ORDER BY oid DESC`

/** A user that cannot migrate the tables, or use the added ones, gets the procedure that an earlier release has left. */
export function chooseProcedure(operation: string, stored: readonly StoredProcedure[]): StoredProcedure | undefined {
  const current = stored.find(({ name }) => name === PROCEDURES.get(operation)?.name)
  if (current?.usable) return current
  return stored.find(({ name, usable }) => usable && name.startsWith(`tickmesh_${operation.toLowerCase()}_`)) ?? current
}
