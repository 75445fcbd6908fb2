/** Reads all saved characters and worlds from a temporary copy of the database. */
import { randomUUID } from 'node:crypto'
import { rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { NetError } from '@tickmesh/shared'
import { backUp, isOwned } from './back-up.ts'
import { existingLocation, unusable } from './open-store.ts'
import { SqliteBackupFile } from './sqlite-backup-file.ts'

export interface StoredRow {
  readonly key: string
  readonly version: number
  readonly data: string
}

/** Throws BAD_STATE. */
export async function* savedRows(given: string): AsyncGenerator<StoredRow> {
  const where = existingLocation(given)
  let path: string | undefined
  let copy: SqliteBackupFile | undefined
  try {
    // A running server writes the copy itself, and may be allowed to write only beside its database.
    path = join((await isOwned(where)) ? dirname(where) : tmpdir(), `tickmesh-copy-${randomUUID()}.db`)
    await backUp(where, path)
    copy = await SqliteBackupFile.open(path)
    // The open file stays readable, and a command that is killed from now on leaves no player's data behind.
    if (process.platform !== 'win32') remove(path)
    for (const rows of copy.batches({ name: 'tickmesh_saved', columns: ['key', 'version', 'data'] }))
      for (const { key, version, data } of rows)
        if (typeof data === 'string') yield { key: String(key), version: Number(version), data }
  } catch (error) {
    throw error instanceof NetError ? error : unusable(where, error)
  } finally {
    copy?.close()
    if (path !== undefined) remove(path)
  }
}

function remove(path: string): void {
  for (const part of ['', '-wal', '.lock']) rmSync(path + part, { recursive: true, force: true })
}
