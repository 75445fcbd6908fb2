/** The database that a restore replaces. It is locked for the whole time, and changes in one step. */
import { createHash } from 'node:crypto'
import { chownSync, existsSync, mkdirSync, realpathSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { compareTables } from './copy-tables.ts'
import { databaseName } from './database-location.ts'
import { DEFAULT_DATABASE } from './default-database.ts'
import { PostgresBackupTables } from './postgres-backup-tables.ts'
import { copyFile, putInPlace, runAlone, SqliteBackupFile } from './sqlite-backup-file.ts'
import { ownFile } from './sqlite-lock-socket.ts'
import { isUrl } from './thread-messages.ts'

export interface Target {
  /** The paths of files that belong to this database begin with this. */
  readonly prefix: string
  /** Writes what the database has now into an SQLite file. */
  copyTo(path: string): Promise<void>
  replaceBy(copy: SqliteBackupFile): Promise<void>
}

export async function withTarget<Result>(where: string, work: (target: Target) => Promise<Result>): Promise<Result> {
  if (isUrl(where)) {
    const name = `postgres-${createHash('sha256').update(databaseName(where)).digest('hex').slice(0, 6)}`
    const prefix = resolve(dirname(DEFAULT_DATABASE), name)
    return PostgresBackupTables.lock(where, (tables) =>
      work({ prefix, copyTo: (path) => tables.copyTo(path), replaceBy: (copy) => tables.replaceBy(copy) }),
    )
  }
  const isNew = !existsSync(where)
  mkdirSync(dirname(where), { recursive: true, mode: 0o700 })
  if (isNew) writeFileSync(where, '', { flag: 'a', mode: 0o600 })
  const path = realpathSync(where)
  if (!statSync(path).isFile()) throw new Error(`${where} is no file. Name the database with --database.`)
  return whileOwned(path, () =>
    work({
      prefix: path,
      copyTo: (to) => copyFile(path, to),
      replaceBy: (copy) => replaceFile(path, copy),
    }).finally(() => isNew && statSync(path).size === 0 && rmSync(path)),
  )
}

/** No server can open the file meanwhile. */
export async function whileOwned<Result>(file: string, work: () => Promise<Result>): Promise<Result> {
  const release = await ownFile(file, (socket) => socket.destroy()).catch((error: Error) => {
    const isUsed = error.message.startsWith('Another server')
    throw new Error(isUsed ? `A server or another command uses ${file}. Stop it first.` : `${file}: ${error.message}`)
  })
  return work().finally(release)
}

async function replaceFile(path: string, copy: SqliteBackupFile): Promise<void> {
  const next = join(dirname(copy.path), 'next.db')
  writeFileSync(next, '', { mode: 0o600 })
  // Unlike the copy, the new file has no bytes of erased accounts. So it needs no wipe, which `user_version` would ask for.
  copy.store.query('PRAGMA user_version = 0')
  copy.store.query('VACUUM INTO ?', [next])
  const written = await SqliteBackupFile.open(next)
  await compareTables(copy.tables, copy, written).finally(() => written.close())
  const { uid, gid } = statSync(path)
  if (process.getuid?.() === 0) chownSync(next, uid, gid)
  // The old log would damage the new file, so it must go. Its saves first move into the old file, in case of a kill.
  await runAlone(path, 'PRAGMA wal_checkpoint(TRUNCATE)').catch((error: unknown) => {
    if (!/malformed|not a database/.test(String(error))) throw error
  })
  for (const part of ['-wal', '-shm', '-journal']) rmSync(path + part, { force: true })
  putInPlace(next, path)
}
