/** An SQLite file that only this command uses: the copy of a backup or of a database. */
import { randomUUID } from 'node:crypto'
import {
  closeSync,
  createReadStream,
  existsSync,
  fsyncSync,
  mkdirSync,
  openSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { writeFile } from 'node:fs/promises'
import { dirname } from 'node:path'
import type { DatabaseSync, SQLOutputValue } from 'node:sqlite'
import { columnsOf, type DescribedTable, quoted, type Table, type Tables } from './copy-tables.ts'
import { loadSqlite } from './sqlite-driver.ts'
import { SqliteStore } from './sqlite-store.ts'
import type { Row, Value } from './transaction.ts'

const BATCH_ROWS = 2_000
const BATCH_CHARACTERS = 2_000_000
const READ_TABLES = `SELECT json_object('name', tables.name, 'columns', json_group_array(columns.name),
    'types', json_group_object(columns.name, columns.type),
    'key', json_group_array(columns.name ORDER BY pk) FILTER (WHERE pk > 0)) AS description
  FROM sqlite_master AS tables, pragma_table_info(tables.name) AS columns
  WHERE tables.type = 'table' AND (tables.name GLOB 'tickmesh_*' OR tables.name GLOB 'tickmesh2_*')
  GROUP BY tables.rowid ORDER BY tables.rowid`

export class SqliteBackupFile implements Tables {
  readonly path: string
  readonly store: SqliteStore
  readonly #sqlite: DatabaseSync
  #isOpen = true

  private constructor(path: string, sqlite: DatabaseSync) {
    this.path = path
    this.#sqlite = sqlite
    this.store = new SqliteStore(sqlite, { nowMs: Date.now, drawId: randomUUID })
  }

  /** In the order of their creation, which the foreign keys allow. */
  get tables(): DescribedTable[] {
    return this.store.query(READ_TABLES).map(({ description }) => JSON.parse(String(description)))
  }

  static async create(path: string): Promise<SqliteBackupFile> {
    if (path !== ':memory:') writeFileSync(path, '', { mode: 0o600 })
    return new SqliteBackupFile(path, await openFile(path))
  }

  /** Brings the tables up to date. Throws unless the file is one of Tickmesh. */
  static async open(path: string): Promise<SqliteBackupFile> {
    await runAlone(path, 'SELECT 1 FROM tickmesh_meta, tickmesh_saved LIMIT 0')
    return new SqliteBackupFile(path, await openFile(path))
  }

  /** Throws if the file's structure is damaged. SQLite has no checksums, so it cannot see a changed letter. */
  async check(): Promise<void> {
    const verdict = String(this.store.query('PRAGMA integrity_check(1)')[0]?.integrity_check)
    if (verdict !== 'ok') throw new Error(verdict.replaceAll('\n', ' '))
    const blank = await SqliteBackupFile.create(':memory:')
    const known = blank.tables
    blank.close()
    for (const { name, columns } of known) this.#sqlite.exec(`SELECT ${columns} FROM ${name} LIMIT 0`)
  }

  /** Reads row by row, because a single row may have megabytes. Rows may be deleted meanwhile. */
  *batches(table: Table): Generator<readonly Row[]> {
    const sql = `SELECT rowid AS rowid, ${columnsOf(table)} FROM main.${quoted(table.name)} WHERE rowid > ? ORDER BY rowid LIMIT 1`
    const statement = this.#sqlite.prepare(sql)
    statement.setReadBigInts(true)
    const after = (rowid: bigint): Row | undefined => {
      const row = statement.get(rowid)
      return row && Object.fromEntries(Object.entries(row).map(([column, value]) => [column, portableValue(value)]))
    }
    let row = after(-(2n ** 63n))
    while (row !== undefined) {
      const rows: Row[] = []
      for (let size = 0; row !== undefined && size < BATCH_CHARACTERS && rows.length < BATCH_ROWS;) {
        rows.push(row)
        size += Object.values(row).join().length
        row = after(BigInt(String(row.rowid)))
      }
      yield rows
    }
  }

  insert(table: Table, rows: readonly Row[]): void {
    const { name, columns } = table
    const statement = this.#sqlite.prepare(
      `INSERT INTO ${quoted(name)} (${columnsOf(table)}) VALUES (${columns.map(() => '?')})`,
    )
    this.#sqlite.exec('BEGIN')
    for (const row of rows) statement.run(...columns.map((column) => row[column] as Value))
    this.#sqlite.exec('COMMIT')
  }

  /** Follows `INSERT` or `REPLACE`, to copy a table's rows from the attached database `present`. Either may have more columns. */
  fromPresent(table: string): string {
    const namesIn = (database: string) => `SELECT name FROM pragma_table_info(?1, '${database}')`
    const shared = this.store.query(`${namesIn('main')} INTERSECT ${namesIn('present')}`, [table])
    const columns = columnsOf({ columns: shared.map(({ name }) => String(name)) })
    return `INTO main.${table} (${columns}) SELECT ${columns} FROM present.${table}`
  }

  close(): void {
    if (this.#isOpen) this.store.close()
    this.#isOpen = false
  }
}

/** What JSON cannot hold becomes the text that PostgreSQL has for it. */
function portableValue(value: SQLOutputValue): Value {
  if (value instanceof Uint8Array) return `\\x${Buffer.from(value).toString('hex')}`
  if (typeof value !== 'bigint') return value
  return Number.isSafeInteger(Number(value)) ? Number(value) : String(value)
}

async function openFile(path: string): Promise<DatabaseSync> {
  return (await loadSqlite())(path)
}

/** Under an exclusive lock, SQLite creates no `-shm` file beside the database. */
export async function runAlone(path: string, sql: string): Promise<void> {
  const sqlite = await openFile(path)
  try {
    sqlite.exec(`PRAGMA locking_mode = EXCLUSIVE; ${sql}`)
  } finally {
    sqlite.close()
  }
}

/** After a crash, the file is whole only with its write-ahead log or rollback journal, so this copies those, too. */
export async function copyFile(from: string, to: string): Promise<void> {
  for (const part of ['', ...['-wal', '-journal'].filter((log) => existsSync(from + log))])
    await writeFile(to + part, createReadStream(from + part), { mode: 0o600, flush: true })
}

/** Gives `work` an empty private folder, and removes it afterwards. What a killed command has left there is deleted. */
export async function inFolder<Result>(folder: string, work: (folder: string) => Promise<Result>): Promise<Result> {
  const remove = () => rmSync(folder, { recursive: true, force: true })
  remove()
  mkdirSync(folder, { recursive: true, mode: 0o700 })
  return work(folder).finally(remove)
}

/** Gives a closed file its name, so that a power cut leaves either all of it, or what had that name before. */
export function putInPlace(from: string, to: string): void {
  flush(from, 'r+')
  renameSync(from, to)
  if (process.platform !== 'win32') flush(dirname(to), 'r')
}

function flush(path: string, flags: string): void {
  const file = openSync(path, flags)
  try {
    fsyncSync(file)
  } finally {
    closeSync(file)
  }
}
