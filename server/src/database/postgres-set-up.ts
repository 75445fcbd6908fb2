/**
 * The statements with which each server brings PostgreSQL's tables and procedures up to date, in one transaction.
 *
 * A backup holds a read lock on every table, perhaps for hours. A statement that waits for an `ACCESS EXCLUSIVE` lock would
 * make all saves queue behind it. So none does: an addition that alters a table is left for a later attempt.
 */
import { closeToPublic } from '../store-client/postgres-revoke-public.ts'
import { BATCHED } from './connection-pool-queue.ts'
import { postgresEditTriggers } from './edit-triggers.ts'
import { POSTGRES_GUEST_TRIGGERS } from './guest-triggers.ts'
import { EFFECTS_OF_SAVE } from './outbox-sql.ts'
import { CREATE_OUTBOX, OUTBOX } from './outbox-table.ts'
import { SWEEP, TRANSACTIONS } from './sql-statements.ts'
import { batchOf, extendedCopyOf, type Procedure, procedureOf, type StoredProcedure } from './stored-procedures.ts'
import { ADDITIONS, CREATE_META, MIGRATIONS, READ_ADDITIONS, READ_FORMAT } from './table-schema.ts'

export const SET_UP_MS = 10_000

const STATEMENTS = { ...TRANSACTIONS, sweep: SWEEP }

export const BATCH_PROCEDURE = batchOf(BATCHED.map((name) => [name, STATEMENTS[name]]))
export const PROCEDURES = new Map([
  ...Object.entries(STATEMENTS).map(([name, statements]) => [name, procedureOf(name, statements)] as const),
  ['batch', BATCH_PROCEDURE],
])

/** Saves lock their run first. So they wait here, before they hold a table that the set-up changes. Readers do not. */
const STOP_SAVES = 'LOCK TABLE tickmesh_runs IN EXCLUSIVE MODE'
/** A table that another user has added would be closed to the owner. */
const REQUIRE_OWNER = `IF NOT pg_has_role((SELECT relowner FROM pg_class WHERE oid = 'tickmesh_runs'::regclass), 'USAGE') THEN
  RAISE insufficient_privilege USING MESSAGE = 'must be owner of table tickmesh_runs'; END IF`

const grantsOn = (table: string) => `SELECT grantee, privilege_type FROM pg_class,
  aclexplode(COALESCE(relacl, acldefault('r', relowner))) WHERE oid = '${table}'::regclass`
/**
 * Gives the new outbox to the users of the older tables, including their owner, so an upgrade needs no GRANT. A role that
 * may only read the saves gets nothing. The role 0 is PUBLIC.
 */
const COPY_GRANTS = `EXECUTE COALESCE((SELECT string_agg(format('GRANT %s ON ${OUTBOX} TO %s', privilege_type,
    CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END), '; ')
  FROM (${grantsOn('tickmesh_saved')} INTERSECT ${grantsOn('tickmesh_runs')}) AS grants), '')`

const tablesOf = (sql: string, verbs: string) => [
  ...new Set(Array.from(sql.matchAll(new RegExp(`(?:${verbs}) TABLE (\\w+)`, 'g')), ([, table = '']) => table)),
]
/** These are missing, or lack columns, while an addition waits. */
const WAITING_TABLES = new RegExp(`\\b(?:${tablesOf(ADDITIONS.join(), 'ALTER|CREATE').join('|')})\\b`)
const IS_COMPLETE = `(${READ_ADDITIONS}) >= ${ADDITIONS.length}`

/** The first lock stops only autovacuum. A failed attempt gives its locks back, so saves go on between the attempts. */
function addition(sql: string, at: number): string {
  const altered = tablesOf(sql, 'ALTER')
  return `IF (${READ_ADDITIONS}) = ${at} THEN
    ${altered.map((table) => `LOCK TABLE ${table} IN SHARE UPDATE EXCLUSIVE MODE;`).join(' ')}
    FOR attempt IN 1 .. 20 LOOP
      BEGIN
        ${STOP_SAVES};
        ${altered.map((table) => `LOCK TABLE ${table} NOWAIT;`).join(' ')}
        ${sql};
        EXIT;
      EXCEPTION WHEN lock_not_available THEN PERFORM pg_sleep(0.02);
      END;
    END LOOP;
  END IF;`
}

/** Until its tables are complete, a procedure does not exist, so `chooseProcedure` takes that of an earlier release. */
function procedure({ name, create }: Procedure): string {
  // The outbox reads only the first columns of other tables.
  const hasTables = WAITING_TABLES.test(create) && !/^tickmesh_\w*effect/.test(name) ? `AND ${IS_COMPLETE}` : ''
  return `IF to_regproc('${name}') IS NULL ${hasTables} THEN ${create}; END IF;`
}

const IS_TRUSTED = `has_table_privilege(proowner, 'tickmesh_saved', 'UPDATE')`
/** While an addition waits, saves use a copy of this procedure that also changes the outbox. */
const NEWEST_SAVE = `SELECT oid, proname, proargnames, prosrc FROM pg_proc
  WHERE proname ~ '^tickmesh_save_[0-9a-f]{8}$' AND pg_function_is_visible(oid) AND ${IS_TRUSTED} ORDER BY oid DESC LIMIT 1`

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
    ${ADDITIONS.map(addition).join('\n')}
    IF to_regclass('${OUTBOX}') IS NULL THEN ${REQUIRE_OWNER}; ${CREATE_OUTBOX}; ${COPY_GRANTS}; END IF;
    IF ${IS_COMPLETE} AND NOT EXISTS (${POSTGRES_GUEST_TRIGGERS.find}) THEN ${STOP_SAVES}; ${POSTGRES_GUEST_TRIGGERS.create}; END IF;
    IF ${IS_COMPLETE} THEN ${postgresEditTriggers(STOP_SAVES)} END IF;
    ${[...PROCEDURES.values()].map(procedure).join('\n')}
    IF NOT ${IS_COMPLETE} THEN ${extendedCopyOf(NEWEST_SAVE, EFFECTS_OF_SAVE)}; END IF;
  END $all$`,
  closeToPublic('tickmesh_'),
  closeToPublic(OUTBOX),
  `SELECT (${READ_FORMAT}), NOT ${IS_COMPLETE} AS "waitsForBackup"`,
]

/** The tables that the user cannot both read and write. */
export const DENIED_TABLES = `SELECT relname::text FROM pg_class, unnest('{SELECT,INSERT,UPDATE,DELETE}'::text[]) AS needed
  WHERE relname ~ '^tickmesh2?_' AND relkind = 'r' AND pg_table_is_visible(oid)
  AND (row_security_active(oid) OR NOT has_table_privilege(oid, needed))`

/** Returns each `StoredProcedure`, the newest first. One of another release counts only if its creator may write saves. */
export const STORED_PROCEDURES = `SELECT proname::text AS name, array_remove(proargnames, 'answer') AS inputs,
    has_function_privilege(oid, 'EXECUTE') AND NOT prosrc ~ ANY (ARRAY(${DENIED_TABLES})) AS usable
  FROM pg_proc WHERE proname ~ '^tickmesh_[a-z]+_[0-9a-f]{8}$' AND pg_function_is_visible(oid)
  AND (proname = ANY ('{${[...PROCEDURES.values()].map(({ name }) => name)}}') OR ${IS_TRUSTED})
  ORDER BY oid DESC`

/** A user that cannot migrate the tables, or use the added ones, gets the procedure that an earlier release has left. */
export function chooseProcedure(operation: string, stored: readonly StoredProcedure[]): StoredProcedure | undefined {
  const current = stored.find(({ name }) => name === PROCEDURES.get(operation)?.name)
  if (current?.usable) return current
  return stored.find(({ name, usable }) => usable && name.startsWith(`tickmesh_${operation.toLowerCase()}_`)) ?? current
}
