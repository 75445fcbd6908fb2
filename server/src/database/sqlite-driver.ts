/** Loads SQLite on demand, so that a server without a database never does. */
import type { DatabaseSync } from 'node:sqlite'

/** Returns a function that opens a file, or `:memory:`. */
export async function loadSqlite(): Promise<(path: string) => DatabaseSync> {
  const sqlite = await import('node:sqlite')
  return (path) => new sqlite.DatabaseSync(path)
}
