/**
 * Puts the tables of an SQLite file into a database: that restores a backup, or moves to PostgreSQL. All work is done on
 * copies, and the database changes in one last step.
 */

import { randomUUID } from 'node:crypto'
import { existsSync, realpathSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { isOwned } from './back-up.ts'
import { FORGET_HANDOVERS } from './deploy-handover-sql.ts'
import { seeAllGuests } from './guest-sql.ts'
import { type Reapplied, reapplyBansAndErasures } from './reapply-bans-and-erasures.ts'
import { type Target, whileOwned, withTarget } from './restore-target.ts'
import { copyFile, inFolder, putInPlace, SqliteBackupFile } from './sqlite-backup-file.ts'
import { failure } from './thread-messages.ts'

/** Which data a restore may replace: none, that of the backup's own game, or any. */
export type Replaces = 'nothing' | 'own' | 'anything'

export interface Restored {
  readonly characters: number
  readonly worlds: number
  /** The file with what the database had before, and what was taken over from it. Undefined if it was empty. */
  readonly before: (Reapplied & { readonly kept: string }) | undefined
}

const TO_REPLACE = 'To restore anyway, add --replace. The present data is then kept in a file.'
const COUNT = `SELECT COUNT(account) AS characters, COUNT(*) - COUNT(account) AS worlds FROM tickmesh_saved WHERE data IS NOT NULL`

/** `file` is never changed. Both places are absolute. Throws an Error whose message has the remedy. */
export async function restore(file: string, where: string, replaces: Replaces): Promise<Restored> {
  if (!existsSync(file) || !statSync(file).isFile()) throw new Error(`There is no file ${file}.`)
  const source = realpathSync(file)
  if (existsSync(where) && realpathSync(where) === source)
    throw new Error(`${file} is the database itself. Name a backup.`)
  const work = () =>
    withTarget(where, (target) =>
      inFolder(`${target.prefix}.unfinished-restore`, async (folder) => {
        const copy = await checkedCopy(source, join(folder, 'backup.db'))
        return replace(target, copy, join(folder, 'present.db'), replaces).finally(() => copy.close())
      }),
    )
  if (replaces === 'nothing') return whileOwned(source, work)
  // A backup may lie in a read-only folder, where it cannot be locked.
  if (await isOwned(source)) throw new Error(`A server uses ${file}. Stop it, or copy the file with "tickmesh backup".`)
  return work()
}

async function checkedCopy(file: string, path: string): Promise<SqliteBackupFile> {
  await copyFile(file, path)
  let copy: SqliteBackupFile | undefined
  try {
    copy = await SqliteBackupFile.open(path)
    await copy.check()
    return copy
  } catch (error) {
    copy?.close()
    const remedy =
      'Name a file that "tickmesh backup" or a server has written. For a file of pg_dump, use psql or pg_restore.'
    throw new Error(
      `${file} is damaged, or no database that this Tickmesh can read (${failure(error).problem}). ${remedy}`,
    )
  }
}

async function replace(target: Target, copy: SqliteBackupFile, present: string, replaces: Replaces): Promise<Restored> {
  // The database refuses each save of a run that it lacks. So no journal and no surviving server can write its old state.
  copy.store.query('DELETE FROM tickmesh_runs')
  await target.copyTo(present)
  const carried = await carryFrom(present, copy)
  if (carried !== undefined && replaces === 'nothing')
    throw new Error('The database has data already. Name an empty one, or replace its data with "tickmesh restore".')
  if (carried?.problem !== undefined && replaces === 'own')
    throw new Error(
      `The present database cannot be read (${carried.problem}). So players who were erased since the backup may return, and later bans and unbans may be lost. ${TO_REPLACE}`,
    )
  if (carried?.isForeign === true && replaces === 'own')
    throw new Error(
      `The database has other players than the backup. Check that both are of the same game. ${TO_REPLACE}`,
    )
  copy.store.query(FORGET_HANDOVERS)
  // The visits since the backup may be lost.
  if (replaces !== 'nothing') copy.store.query(seeAllGuests(String(Date.now())))
  // An idle server may outlast the restore. A new revision makes it read the bans again.
  copy.store.query(`UPDATE tickmesh_meta SET value = ? WHERE name = 'ban_revision'`, [randomUUID()])
  const [{ characters, worlds } = {}] = copy.store.query(COUNT)
  const kept = `${target.prefix}-before-${new Date().toISOString().replace(/[:.]/g, '-')}.db`
  if (carried !== undefined) {
    // An attempt to read a damaged file may have changed it.
    if (carried.problem !== undefined) await target.copyTo(kept)
    else putInPlace(present, kept)
  }
  await target.replaceBy(copy)
  return { characters: Number(characters), worlds: Number(worlds), before: carried && { ...carried, kept } }
}

/** Returns undefined if the present database is empty. */
async function carryFrom(path: string, backup: SqliteBackupFile): Promise<Reapplied | undefined> {
  if (statSync(path).size === 0) return undefined
  let present: SqliteBackupFile | undefined
  try {
    present = await SqliteBackupFile.open(path)
    const { store } = present
    const filled = store.query(
      `SELECT name FROM sqlite_master WHERE type = 'table' AND name NOT IN ('tickmesh_meta', 'tickmesh_runs')`,
    )
    if (filled.every(({ name }) => store.query(`SELECT 1 FROM "${name}" LIMIT 1`).length === 0)) return undefined
  } catch (error) {
    if (present === undefined)
      return { erased: 0, bans: 0, missing: 0, isForeign: false, problem: failure(error).problem }
  } finally {
    present?.close()
  }
  return reapplyBansAndErasures(backup, path)
}
