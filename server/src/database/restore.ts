/**
 * Puts the tables of an SQLite file into a database: that restores a backup, or moves to PostgreSQL. All work is done on
 * copies, and the database changes in one last step.
 */

import { randomUUID } from 'node:crypto'
import { existsSync, realpathSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { isOwned } from './back-up.ts'
import { IS_HANDOVER } from './deploy-handover-sql.ts'
import { seeAllGuests } from './guest-sql.ts'
import { fitMatches, hasHandedOverRooms, keepPresentHandovers, type LostMatches } from './kept-matches.ts'
import { type Reapplied, reapplyBansAndErasures } from './reapply-bans-and-erasures.ts'
import { type Target, whileOwned, withTarget } from './restore-target.ts'
import { copyFile, inFolder, putInPlace, SqliteBackupFile } from './sqlite-backup-file.ts'
import { failure } from './thread-messages.ts'

/** Which data a restore may replace: none, that of the backup's own game, or any. */
export type Replaces = 'nothing' | 'own' | 'anything'

export interface RestoreOptions {
  /** Restores even if matches that wait for the next server are then lost. */
  readonly dropsMatches?: boolean | undefined
}

export interface Restored {
  readonly characters: number
  readonly worlds: number
  /** The file with what the database had before, and what was taken over from it. Undefined if it was empty. */
  readonly before: (Reapplied & { readonly kept: string }) | undefined
}

const TO_REPLACE = 'To restore anyway, add --replace. The present data is then kept in a file.'
const TO_DROP = 'To restore anyway, and give those matches up, add --drop-matches.'
const MAX_NAMED_ROOMS = 10
const COUNT = `SELECT COUNT(account) AS characters, COUNT(*) - COUNT(account) AS worlds FROM tickmesh_saved WHERE data IS NOT NULL`

/** `file` is never changed. Both places are absolute. Throws an Error whose message has the remedy. */
export async function restore(
  file: string,
  where: string,
  replaces: Replaces,
  options: RestoreOptions = {},
): Promise<Restored> {
  if (!existsSync(file) || !statSync(file).isFile()) throw new Error(`There is no file ${file}.`)
  const source = realpathSync(file)
  if (existsSync(where) && realpathSync(where) === source)
    throw new Error(`${file} is the database itself. Name a backup.`)
  const work = () =>
    withTarget(where, (target) =>
      inFolder(`${target.prefix}.unfinished-restore`, async (folder) => {
        const copy = await checkedCopy(source, join(folder, 'backup.db'))
        return replace(target, copy, join(folder, 'present.db'), replaces, options).finally(() => copy.close())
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

async function replace(
  target: Target,
  copy: SqliteBackupFile,
  present: string,
  replaces: Replaces,
  options: RestoreOptions,
): Promise<Restored> {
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
  // A move changes nothing, so all matches resume.
  if (replaces !== 'nothing') {
    const loss = keepMatches(copy, present, carried)
    if (loss !== undefined && options.dropsMatches !== true) throw new Error(`${loss} ${TO_DROP}`)
    // The visits since the backup may be lost.
    copy.store.query(seeAllGuests(String(Date.now())))
  }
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

/** Returns which matches would be lost, and how to avoid that. Undefined if there are none. */
function keepMatches(copy: SqliteBackupFile, present: string, carried: Reapplied | undefined): string | undefined {
  // If a server has resumed the backup's rooms since, they would pay out again.
  const hadRooms = hasHandedOverRooms(copy)
  copy.store.query(`DELETE FROM tickmesh_meta WHERE ${IS_HANDOVER}`)
  // Nothing is known about a damaged database, so each save session stays. It refuses a match that has saved since.
  if (carried?.problem !== undefined) return undefined
  if (statSync(present).size > 0) keepPresentHandovers(copy, present)
  if (carried !== undefined) return lossText(fitMatches(copy, present))
  if (!hadRooms || hasHandedOverRooms(copy)) return undefined
  return 'The backup has matches that a stopped server has left for the next one. If no server has run since, use "tickmesh move-database", which keeps them.'
}

function lossText(lost: LostMatches | undefined): string | undefined {
  if (lost === undefined) return undefined
  const { count, rooms, lastSeenMs } = lost
  const named = rooms.slice(0, MAX_NAMED_ROOMS).map((room) => `"${room}"`)
  const which = named.length === 0 ? '' : ` (${named.join(', ')}${count > named.length ? ', …' : ''})`
  return `Unfinished matches have saved since the backup, so they could not resume, and what is at stake in them would be lost: ${count}${which}, last seen at ${new Date(lastSeenMs).toISOString()}. Start the server, let them end or close them in the console, stop it, and try again.`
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
