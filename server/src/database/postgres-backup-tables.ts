/** All tables of a PostgreSQL within one long transaction, for a backup or a restore. */
import { SILENT_MS } from '../features/saves/save-lock-timeout.ts'
import {
  addMissing,
  columnsOf,
  copyTables,
  type DescribedTable,
  portableType,
  quoted,
  type Table,
  type Tables,
} from './copy-tables.ts'
import { CLOSE_TO_PUBLIC, SET_UP } from './postgres-set-up.ts'
import { connectionsTo, explained, run } from './postgres-store.ts'
import { SqliteBackupFile } from './sqlite-backup-file.ts'
import { ADDITIONS, checkFormat, READ_ADDITIONS, READ_FORMAT } from './table-schema.ts'
import type { Row } from './transaction.ts'

type Query = (sql: string, values?: string[]) => Promise<Row[]>

const CONNECT_MS = 15_000
/** Numbers keep all digits, row security hides no row, and the locks of a frozen command end after ten minutes. */
const SETTINGS = `SET LOCAL extra_float_digits = 3; SET LOCAL row_security = off; SET LOCAL statement_timeout = 0;
  SET LOCAL idle_in_transaction_session_timeout = '10min'`
/** The table of an authority belongs to a cluster, and not to its saves. */
const READ_TABLES = `SELECT relname::text AS name, json_agg(attname ORDER BY attnum) AS columns,
    json_object_agg(attname, format_type(atttypid, atttypmod)) AS types,
    COALESCE(json_agg(attname ORDER BY array_position(conkey, attnum)) FILTER (WHERE attnum = ANY (conkey)), '[]') AS key
  FROM pg_class JOIN pg_attribute ON attrelid = pg_class.oid LEFT JOIN pg_constraint ON conrelid = pg_class.oid AND contype = 'p'
  WHERE relname ~ '^tickmesh2?_' AND relname <> 'tickmesh_authority' AND relkind = 'r' AND pg_table_is_visible(pg_class.oid)
  AND attnum > 0 AND NOT attisdropped GROUP BY pg_class.oid, relname ORDER BY pg_class.oid`
const LIVING_RUNS = `SELECT 1 FROM tickmesh_runs WHERE abs(extract(epoch FROM clock_timestamp()) * 1000 - seen_ms) < ${SILENT_MS}`
/** A cursor counts rows, not bytes. So there is one cursor for each size of rows. */
const SIZES = [
  { bytes: '< 4096', rows: 2_000 },
  { bytes: 'BETWEEN 4096 AND 131072', rows: 64 },
  { bytes: '> 131072', rows: 1 },
]

export class PostgresBackupTables implements Tables {
  readonly #query: Query
  readonly #tables: readonly DescribedTable[]

  private constructor(query: Query, tables: readonly Row[]) {
    this.#query = query
    this.#tables = tables as readonly unknown[] as readonly DescribedTable[]
  }

  /** Shows the tables as they are at one moment, while servers go on saving. Writes nothing. */
  static read(url: string, work: (tables: PostgresBackupTables) => Promise<void>): Promise<void> {
    return inSession(url, async (query) => {
      if ((await query(READ_TABLES)).length === 0)
        throw new Error('The database has no tables tickmesh_*, so no game has saved in it.')
      // The lock comes before the snapshot, which would otherwise see empty tables after a restore.
      await query(
        `BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY; ${SETTINGS}; LOCK tickmesh_meta IN ACCESS SHARE MODE`,
      )
      checkFormat(Number((await query(READ_FORMAT))[0]?.format))
      await work(new PostgresBackupTables(query, await query(READ_TABLES)))
    })
  }

  /** Creates what is missing, and keeps all servers out. Nothing counts before `replaceBy` has committed. */
  static lock<Result>(url: string, work: (tables: PostgresBackupTables) => Promise<Result>): Promise<Result> {
    return inSession(url, async (query) => {
      const [state] = await query(['BEGIN', SETTINGS, ...SET_UP].join('; '))
      checkFormat(Number(state?.format))
      if (state?.waitsForBackup) throw new Error('A backup is reading the tables. Try again when it has ended.')
      const locked = new PostgresBackupTables(query, await query(READ_TABLES))
      // The first check takes no lock, so that it does not stop the saves of a server that runs.
      for (const lock of ['', `LOCK tickmesh_meta, ${namesOf(locked.#tables)};`])
        if ((await query(`${lock} ${LIVING_RUNS} LIMIT 1`)).length > 0)
          throw new Error(
            `A server has used the database for players within the last ${SILENT_MS / 1000} s. Stop all servers, and try again.`,
          )
      return work(locked)
    })
  }

  async *batches(table: Table): AsyncGenerator<readonly Row[]> {
    // As a number in JSON, a large integer would lose digits.
    const values = table.columns.map((column) => {
      const isFloat = portableType(this.#typeOf(table, column)) === 'double precision'
      return isFloat ? quoted(column) : `${quoted(column)}::text`
    })
    for (const { bytes, rows } of SIZES) {
      await this.#query(`DECLARE copied NO SCROLL CURSOR FOR SELECT row_to_json(portable.*) AS row FROM (
        SELECT ${values} FROM ${quoted(table.name)} AS copied WHERE octet_length(ROW(copied.*)::text) ${bytes}) AS portable`)
      for (let count = rows; count === rows;) {
        const batch = await this.#query(`FETCH ${rows} FROM copied`)
        count = batch.length
        yield batch.map(({ row }) => row as Row)
      }
      await this.#query('CLOSE copied')
    }
  }

  async insert(table: Table, rows: readonly Row[]): Promise<void> {
    const values = table.columns.map((column) => `CAST(${quoted(column)} AS ${this.#typeOf(table, column)})`)
    const sql = `INSERT INTO ${quoted(table.name)} (${columnsOf(table)})
      SELECT ${values} FROM json_to_recordset($1) AS given (${table.columns.map((column) => `${quoted(column)} text`)})`
    await this.#query(sql, [JSON.stringify(rows)])
  }

  /** Writes a new SQLite file. */
  async copyTo(path: string): Promise<void> {
    const copy = await SqliteBackupFile.create(path)
    try {
      for (const statement of addMissing(this.#tables, copy.tables)) copy.store.query(statement)
      copy.store.query('DELETE FROM tickmesh_meta')
      const tables = copy.tables.flatMap(({ name }) => this.#tables.filter((table) => table.name === name))
      await copyTables(tables, this, copy)
      // The tables of an earlier release lack the additions, but the file has them.
      const additions = Math.max(ADDITIONS.length, Number(copy.store.query(READ_ADDITIONS)[0]?.additions))
      copy.store.query(`REPLACE INTO tickmesh_meta (name, value) VALUES ('additions', '${additions}')`)
    } finally {
      copy.close()
    }
  }

  /** Also empties the tables that the file lacks. */
  async replaceBy(copy: SqliteBackupFile): Promise<void> {
    const { tables } = copy
    await this.#query(
      [`TRUNCATE ${namesOf(this.#tables)}`, ...addMissing(tables, this.#tables), ...CLOSE_TO_PUBLIC].join('; '),
    )
    await copyTables(tables, copy, new PostgresBackupTables(this.#query, await this.#query(READ_TABLES)))
    await this.#query('COMMIT').catch((error: Error) => {
      throw new Error(
        `${error.message} This was the last step, so it may have worked. The database has either all of the old data, or all of the new.`,
      )
    })
  }

  #typeOf({ name }: Table, column: string): string | undefined {
    return this.#tables.find((table) => table.name === name)?.types[column]
  }
}

/** When the session ends, PostgreSQL rolls back what was not committed. */
async function inSession<Result>(url: string, work: (query: Query) => Promise<Result>): Promise<Result> {
  const postgres = await connectionsTo(url)
  try {
    // This request explains a wrong URL or login, and leaves its connection open.
    await run(postgres, ['SELECT 1'], CONNECT_MS)
    const client = await postgres.connections.session(AbortSignal.timeout(CONNECT_MS))
    return await work(async (sql, values) => {
      const results = await client.query(sql, values).catch((error) => Promise.reject(explained(postgres.at, error)))
      return [results].flat().at(-1)?.rows ?? []
    })
  } finally {
    postgres.connections.close()
  }
}

function namesOf(tables: readonly Table[]): string {
  return tables.map(({ name }) => quoted(name)).join(', ')
}
