/** Reads all saved characters and worlds from a temporary copy of the database. */
import { randomUUID } from 'node:crypto'
import { rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { NetError } from '@tickmesh/shared'
import { isWorldKey } from '../store/row-key.ts'
import { piecesOf } from '../store/world-pieces.ts'
import { backUp, isOwned } from './back-up.ts'
import { existingLocation, unusable } from './open-store.ts'
import { SqliteBackupFile } from './sqlite-backup-file.ts'
import type { SqliteStore } from './sqlite-store.ts'
import { pieceName } from './world-piece-sql.ts'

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
        if (typeof data === 'string') yield withPieces(copy.store, { key: String(key), version: Number(version), data })
  } catch (error) {
    throw error instanceof NetError ? error : unusable(where, error)
  } finally {
    copy?.close()
    if (path !== undefined) remove(path)
  }
}

/** Gives a world in pieces their text. If one is missing, it gets none, and so counts as damaged. */
export function withPieces(store: Pick<SqliteStore, 'query'>, row: StoredRow): StoredRow {
  const pieces = isWorldKey(row.key) ? piecesOf(row) : undefined
  if (pieces === undefined) return row
  let data = ''
  for (let at = 0; at < pieces.count; at++) {
    const [piece] = store.query('SELECT value FROM tickmesh_meta WHERE name = ?', [
      pieceName(row.key, pieces.chain, at),
    ])
    if (piece === undefined) return { ...row, data: '' }
    data += piece.value
  }
  return { ...row, data }
}

function remove(path: string): void {
  for (const part of ['', '-wal']) rmSync(path + part, { force: true })
}
