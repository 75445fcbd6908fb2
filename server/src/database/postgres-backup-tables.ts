/** All tables of a PostgreSQL within one long transaction, for a backup or a restore. */
import { SILENT_MS } from '../features/saves/save-lock-timeout.ts'
import { columnsOf, copyTables, type Table, type Tables } from './copy-tables.ts'
import { SET_UP } from './postgres-set-up.ts'
import { connectionsTo, explained, run } from './postgres-store.ts'
import { SqliteBackupFile } from './sqlite-backup-file.ts'
import { ADDITIONS, checkFormat, READ_FORMAT } from './table-schema.ts'
import type { Row } from './transaction.ts'

type Query = (sql: string, values?: string[]) => Promise<Row[]>

const CONNECT_MS = 15_000
/** Numbers keep all digits, row security hides no row, and the locks of a frozen command end after ten minutes. */
const SETTINGS = `SET LOCAL extra_float_digits = 3; SET LOCAL row_security = off; SET LOCAL statement_timeout = 0;
  SET LOCAL idle_in_transaction_session_timeout = '10min'`
/** The table of an authority belongs to a cluster, and not to its saves. */
const READ_COLUMNS = `SELECT relname::text AS name, json_agg(attname) AS columns FROM pg_class JOIN pg_attribute ON attrelid = pg_class.oid
  WHERE relname ~ '^tickmesh2?_' AND relname <> 'tickmesh_authority' AND relkind = 'r' AND pg_table_is_visible(pg_class.oid)
  AND attnum > 0 AND NOT attisdropped GROUP BY relname`
const LIVING_RUNS = `SELECT 1 FROM tickmesh_runs WHERE abs(extract(epoch FROM clock_timestamp()) * 1000 - seen_ms) < ${SILENT_MS}`
/** A cursor counts rows, not bytes. So there is one cursor for each size of rows. */
const SIZES = [
  { bytes: '< 4096', rows: 2_000 },
  { bytes: 'BETWEEN 4096 AND 131072', rows: 64 },
  { bytes: '> 131072', rows: 1 },
]

export class PostgresBackupTables implements Tables {
  readonly #query: Query
  readonly #tables: readonly Table[]

  private constructor(query: Query, tables: readonly Row[]) {
    this.#query = query
    this.#tables = tables as readonly unknown[] as readonly Table[]
  }

  /** Shows the tables as they are at one moment, while servers go on saving. Writes nothing. */
  static read(url: string, work: (tables: PostgresBackupTables) => Promise<void>): Promise<void> {
    return inSession(url, async (query) => {
      if ((await query(READ_COLUMNS)).length === 0)
        throw new Error('The database has no tables tickmesh_*, so no game has saved in it.')
      // The lock comes before the snapshot, which would otherwise see empty tables after a restore.
      await query(
        `BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY; ${SETTINGS}; LOCK tickmesh_meta IN ACCESS SHARE MODE`,
      )
      checkFormat(Number((await query(READ_FORMAT))[0]?.format))
      await work(new PostgresBackupTables(query, await query(READ_COLUMNS)))
    })
  }

  /** Creates what is missing, and keeps all servers out. Nothing counts before `replaceBy` has committed. */
  static lock<Result>(url: string, work: (tables: PostgresBackupTables) => Promise<Result>): Promise<Result> {
    return inSession(url, async (query) => {
      const [state] = await query(['BEGIN', SETTINGS, ...SET_UP].join('; '))
      checkFormat(Number(state?.format))
      if (state?.waitsForBackup) throw new Error('A backup is reading the tables. Try again when it has ended.')
      const locked = new PostgresBackupTables(query, await query(READ_COLUMNS))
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
    for (const { bytes, rows } of SIZES) {
      await this.#query(`DECLARE copied NO SCROLL CURSOR FOR SELECT row_to_json(copied.*) AS row FROM "${table.name}" AS copied
                         WHERE octet_length(ROW(copied.*)::text) ${bytes}`)
      for (let count = rows; count === rows;) {
        const batch = await this.#query(`FETCH ${rows} FROM copied`)
        count = batch.length
        yield batch.map(({ row }) => row as Row)
      }
      await this.#query('CLOSE copied')
    }
  }

  async insert(table: Table, rows: readonly Row[]): Promise<void> {
    const [name, columns] = [`"${table.name}"`, columnsOf(table)]
    const sql = `INSERT INTO ${name} (${columns}) SELECT ${columns} FROM json_populate_recordset(NULL::${name}, $1)`
    await this.#query(sql, [JSON.stringify(rows)])
  }

  /** Writes a new SQLite file. */
  async copyTo(path: string): Promise<void> {
    const copy = await SqliteBackupFile.create(path)
    try {
      refuseUnknown('The database', this.#tables, copy.tables)
      copy.store.query('DELETE FROM tickmesh_meta')
      // The tables of an earlier release lack the additions, but the file has them.
      const tables = copy.tables.flatMap(({ name }) => this.#tables.filter((table) => table.name === name))
      await copyTables(tables, this, copy)
      copy.store.query(`REPLACE INTO tickmesh_meta VALUES ('additions', '${ADDITIONS.length}')`)
    } finally {
      copy.close()
    }
  }

  async replaceBy(copy: SqliteBackupFile): Promise<void> {
    refuseUnknown('The file', copy.tables, this.#tables)
    await this.#query(`TRUNCATE ${namesOf(copy.tables)}`)
    await copyTables(copy.tables, copy, this)
    await this.#query('COMMIT').catch((error: Error) => {
      throw new Error(
        `${error.message} This was the last step, so it may have worked. The database has either all of the old data, or all of the new.`,
      )
    })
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
  return tables.map(({ name }) => `"${name}"`).join(', ')
}

function refuseUnknown(owner: string, tables: readonly Table[], known: readonly Table[]): void {
  const placesOf = (all: readonly Table[]) =>
    all.flatMap(({ name, columns }) => columns.map((column) => `${name}.${column}`))
  const unknown = placesOf(tables).find((place) => !placesOf(known).includes(place))
  if (unknown !== undefined)
    throw new Error(
      `${owner} has the column ${unknown}, which this Tickmesh cannot copy. Use the newer Tickmesh, or rename a table of your own.`,
    )
}
