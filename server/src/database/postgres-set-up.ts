/**
 * The statements with which each server brings PostgreSQL's tables and procedures up to date, in one transaction.
 *
 * A backup holds a read lock on every table, perhaps for hours. A statement that waits for an `ACCESS EXCLUSIVE` lock would
 * make all saves queue behind it. So none does: a migration that alters a table is left for a later attempt.
 */
import { closeToPublic } from '../store-client/postgres-revoke-public.ts'
import { BATCHED } from './connection-pool-queue.ts'
import { POSTGRES_GUEST_TRIGGERS } from './guest-triggers.ts'
import { OUTBOX } from './outbox-table.ts'
import { SWEEP, TRANSACTIONS } from './sql-statements.ts'
import { batchOf, type Procedure, procedureOf } from './stored-procedures.ts'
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
 * Gives a migration's new tables to the users of the older ones, including their owner, so an upgrade needs no GRANT. A role that
 * may only read the saves gets nothing. The role 0 is PUBLIC.
 */
const copyGrants = (
  tables: string,
) => `EXECUTE COALESCE((SELECT string_agg(format('GRANT %s ON ${tables} TO %s', privilege_type,
    CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END), '; ')
  FROM (${grantsOn('tickmesh_saved')} INTERSECT ${grantsOn('tickmesh_runs')}) AS grants), '')`

/** The tables that each migration adds. */
const ADDED_TABLES = ['', `${OUTBOX}, tickmesh_deliveries, tickmesh_receipts`, 'tickmesh_wakes']

const IS_COMPLETE = `((${READ_FORMAT}) >= ${MIGRATIONS.length} AND (${READ_ADDITIONS}) >= ${ADDITIONS.length})`

/** The first lock stops only autovacuum. A failed attempt gives its locks back, so saves go on between the attempts. */
function withLocks(isDue: string, altered: readonly string[], sql: string): string {
  return `IF ${isDue} THEN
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

/** The functions of 0.9.0's triggers. Another user may have created them, and they do no harm. */
const DROP_RETIRED = `BEGIN DROP FUNCTION IF EXISTS tickmesh_edit_kept, tickmesh_edit_added, tickmesh_edit_applied;
  EXCEPTION WHEN insufficient_privilege THEN NULL; END`

/** Every backup locks `tickmesh_meta`, so that lock stands for all the tables which a migration may change. */
function migration(sql: string, at: number): string {
  const isDue = `(${READ_FORMAT}) = ${at}`
  if (at === 0) return `IF ${isDue} THEN ${sql}; END IF;`
  return withLocks(
    isDue,
    ['tickmesh_meta'],
    `${REQUIRE_OWNER}; ${sql}; ${DROP_RETIRED}; ${copyGrants(ADDED_TABLES[at] ?? '')}`,
  )
}

function addition(sql: string, at: number): string {
  return withLocks(`(${READ_ADDITIONS}) = ${at}`, [...new Set(sql.match(/(?<=ALTER TABLE )\w+/g))], sql)
}

const procedure = ({ name, create }: Procedure) => `IF to_regproc('${name}') IS NULL THEN ${create}; END IF;`

export const CLOSE_TO_PUBLIC = ['tickmesh_', 'tickmesh2_'].map(closeToPublic)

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
    ${MIGRATIONS.map(migration).join('\n')}
    ${ADDITIONS.map(addition).join('\n')}
    IF NOT ${IS_COMPLETE} THEN RETURN; END IF;
    IF NOT EXISTS (${POSTGRES_GUEST_TRIGGERS.find}) THEN ${STOP_SAVES}; ${POSTGRES_GUEST_TRIGGERS.create}; END IF;
    ${[...PROCEDURES.values()].map(procedure).join('\n')}
  END $all$`,
  ...CLOSE_TO_PUBLIC,
  `SELECT (${READ_FORMAT}), NOT ${IS_COMPLETE} AS "waitsForBackup"`,
]
