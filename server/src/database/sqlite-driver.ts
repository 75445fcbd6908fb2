/** Loads SQLite: Node's own from 22.13 on, and before that a build for WebAssembly. Both write the same files. */
import type { Row, Value } from './transaction.ts'

export interface SqliteStatement {
  all(values: readonly Value[]): Row[]
  free(): void
}

export interface Sqlite {
  exec(sql: string): void
  prepare(sql: string): SqliteStatement
  close(): void
}

interface NodeSqlite {
  readonly DatabaseSync: new (
    path: string,
  ) => Omit<Sqlite, 'prepare'> & { prepare(sql: string): { all(...values: Value[]): Row[] } }
}

/** Returns a function that opens a file, or `:memory:`. */
export async function loadSqlite(): Promise<(path: string) => Sqlite> {
  const own = process.getBuiltinModule?.('node:sqlite') as NodeSqlite | undefined
  if (own !== undefined)
    return (path) => {
      const database = new own.DatabaseSync(path)
      return withStatements(database, (sql) => {
        const statement = database.prepare(sql)
        return { all: (values) => statement.all(...values).map((row) => ({ ...row })), free() {} }
      })
    }
  const { Database } = (await import('node-sqlite3-wasm')).default
  return (path) => {
    const database = new Database(path)
    return withStatements(database, (sql) => {
      const statement = database.prepare(sql)
      const free = (): void => {
        try {
          statement.finalize()
        } catch {
          // The statement is freed. SQLite only repeats its last error.
        }
      }
      return { all: (values) => statement.all([...values]), free }
    })
  }
}

function withStatements(database: Omit<Sqlite, 'prepare'>, prepare: Sqlite['prepare']): Sqlite {
  return { prepare, exec: (sql) => database.exec(sql), close: () => database.close() }
}
