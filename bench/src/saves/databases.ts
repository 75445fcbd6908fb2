/** A real database of either kind, with Tickmesh's tables, in a temporary folder. */
import { randomUUID } from 'node:crypto'
import { copyFileSync, existsSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { findServer } from '../../../scripts/install/servers.mjs'
import { openStore } from '../../../server/src/database/open-store.ts'
import { loadSqlite } from '../../../server/src/database/sqlite-driver.ts'
import { SqliteStore } from '../../../server/src/database/sqlite-store.ts'
import { startPostgres } from '../../../test/stores/postgres-process.ts'

export const DATABASES = ['postgres', 'sqlite'] as const
export type DatabaseKind = (typeof DATABASES)[number]

export interface BenchDatabase {
  /** For the option `database`. */
  readonly where: string
  /** With SQLite, no server may run meanwhile. */
  sql(text: string): Promise<unknown[]>
  end(): Promise<void>
}

/** PostgreSQL's own defaults, which the tests lower. */
const AS_INSTALLED = ['fsync=on', 'shared_buffers=128MB']

export function startDatabase(kind: DatabaseKind): Promise<BenchDatabase> {
  return kind === 'postgres' ? postgresDatabase(AS_INSTALLED) : sqliteDatabase()
}

export async function postgresDatabase(settings: readonly string[]) {
  if (findServer('postgres') === undefined)
    throw new Error('There is no PostgreSQL. Run `node scripts/install/servers.mjs`, or add --databases sqlite.')
  const postgres = await startPostgres(settings)
  const where = `postgres://admin@127.0.0.1:${postgres.port}/postgres?sslmode=disable`
  try {
    await (await openStore(where, { endsRuns: false })).close()
  } catch (error) {
    await postgres.end()
    throw error
  }
  return { ...postgres, where }
}

export async function sqliteDatabase() {
  const open = await loadSqlite()
  const dir = mkdtempSync(join(tmpdir(), 'tickmesh-saves-'))
  const where = join(dir, 'game.db')
  const query = (path: string, text: string): unknown[] => {
    const store = new SqliteStore(open(path), { nowMs: Date.now, drawId: randomUUID })
    try {
      return store.query(text)
    } finally {
      store.close()
    }
  }
  return {
    where,
    sql: async (text: string) => query(where, text),
    /** Reads a copy, so that the next server finds the files as the killed one has left them. */
    readCopy(text: string): unknown[] {
      const copy = join(dir, 'copy.db')
      for (const part of ['', '-wal']) if (existsSync(where + part)) copyFileSync(where + part, copy + part)
      return query(copy, text)
    },
    end: async () => rmSync(dir, { recursive: true, force: true }),
  }
}
