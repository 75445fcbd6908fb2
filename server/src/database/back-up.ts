/** Copies a database of either kind into a new SQLite file, while servers may run. The database stays as it is. */
import { existsSync, realpathSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { dialStore, existingLocation } from './open-store.ts'
import { PostgresBackupTables } from './postgres-backup-tables.ts'
import { copyFile, inFolder, putInPlace, SqliteBackupFile } from './sqlite-backup-file.ts'
import { dialOwner } from './sqlite-lock-socket.ts'
import { failure, isUrl } from './thread-messages.ts'

/** `file` is absolute. Throws an Error whose message has the remedy. */
export async function backUp(given: string, file: string): Promise<void> {
  const where = existingLocation(given)
  if (existsSync(file)) throw new Error(`${file} exists already. Choose another name.`)
  if (await isOwned(where)) return askOwner(where, file)
  await inFolder(`${file}.${process.pid}.unfinished`, async (folder) => {
    const copy = join(folder, 'backup.db')
    if (isUrl(where)) await PostgresBackupTables.read(where, (tables) => tables.copyTo(copy))
    else await copyUnowned(realpathSync(where), copy)
    putInPlace(copy, file)
  })
}

/** Whether a server or a command has this SQLite file open. */
export async function isOwned(where: string): Promise<boolean> {
  return !isUrl(where) && (await dialOwner(where))?.destroy() !== undefined
}

async function askOwner(where: string, file: string): Promise<void> {
  const store = await dialStore(where)
  const outcome = await store.backUp(file)
  await store.close()
  if (!outcome.ok) throw new Error(`${outcome.problem}.`)
}

/** Takes no lock, because that would keep a server from starting, and needs a folder that can be written. */
async function copyUnowned(path: string, copy: string): Promise<void> {
  const stamp = () => ['', '-wal'].map((part) => statSync(path + part, { throwIfNoEntry: false })?.mtimeMs).join()
  const before = stamp()
  await copyFile(path, copy)
  if ((await isOwned(path)) || stamp() !== before)
    throw new Error(`A server has opened ${path} while it was copied. Try again.`)
  // Closing the copy moves its write-ahead log into it.
  await SqliteBackupFile.open(copy).then(
    (opened) => opened.close(),
    (error: unknown) => {
      throw new Error(`${path} is damaged, or no database that this Tickmesh can read (${failure(error).problem}).`)
    },
  )
}
