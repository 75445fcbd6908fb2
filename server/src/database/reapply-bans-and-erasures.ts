/** Compares the copy of a backup with the present database, and repeats in it the erasures, bans and unbans made since. */

import { eraseSavedSeatsInCopy } from './erase-saved-seats.ts'
import { hashOf } from './erasure-sql.ts'
import type { SqliteBackupFile } from './sqlite-backup-file.ts'
import { failure } from './thread-messages.ts'

export interface Reapplied {
  /** How many accounts were erased again, and how many bans were added, changed or lifted. */
  erased: number
  bans: number
  /** How many characters and worlds of the backup the present database lacks, although it has noted no erasure. */
  missing: number
  /** True if the two databases have few characters and worlds in common. */
  isForeign: boolean
  /** Why some of the present database cannot be read. */
  problem?: string
}

/** `present` is the path of a closed copy. If a part of it is damaged, the other parts still count. */
export function reapplyBansAndErasures(backup: SqliteBackupFile, present: string): Reapplied {
  const { store } = backup
  const carried: Reapplied = { erased: 0, bans: 0, missing: 0, isForeign: false }
  const count = (from: string) => Number(store.query(`SELECT COUNT(*) AS count FROM ${from}`)[0]?.count)
  const steps = [
    () => {
      carried.erased = erase(backup)
    },
    () => {
      const [own, theirs] = [count('main.tickmesh_saved'), count('present.tickmesh_saved')]
      const shared = count('main.tickmesh_saved JOIN present.tickmesh_saved USING (key)')
      carried.missing = own - shared
      carried.isForeign = 2 * shared < Math.min(own, theirs)
    },
    () => {
      // Only erasing and pruning remove rows. So a database that lacks none has grown from the backup's state.
      const hasGrown = carried.problem === undefined && carried.missing === 0
      const hasBanned = count(`present.tickmesh_meta WHERE name = 'ban_revision' AND value <> '0'`) > 0
      carried.bans = ban(backup, hasGrown && hasBanned)
    },
    // With this record, the restore of another backup repeats the decisions, too.
    () =>
      store.query(
        `INSERT ${backup.fromPresent('tickmesh_decisions')} WHERE true ON CONFLICT DO UPDATE SET at_ms = MAX(at_ms, excluded.at_ms)`,
      ),
    // A restore does not take back that operators have acted.
    () => store.query(`REPLACE ${backup.fromPresent('tickmesh_record')}`),
  ]
  store.query('ATTACH ? AS present', [present])
  for (const step of steps)
    try {
      step()
    } catch (error) {
      carried.problem ??= failure(error).problem
    }
  store.query('DETACH present')
  return carried
}

/**
 * Erases the accounts that were erased after the backup. An account that was erased before the backup, and has come
 * back, stays.
 */
function erase(backup: SqliteBackupFile): number {
  const { store, tables } = backup
  const hashes = newer(backup, 'erased', 'present', 'main')
  const before = hashes.size
  if (before > 0) eraseSavedSeatsInCopy(store, (account) => hashes.has(hashOf(account)))
  const places = tables.flatMap(({ name, columns }) => (columns.includes('account') ? { name, column: 'account' } : []))
  // A guest may have nothing but a last visit.
  for (const { name, column } of before > 0 ? [...places, { name: 'tickmesh_decisions', column: 'hash' }] : [])
    for (const rows of backup.batches({ name, columns: [column] }))
      for (const { [column]: account } of rows) {
        if (typeof account !== 'string' || !hashes.delete(hashOf(account))) continue
        // A save session of the backup must not keep the account's character.
        store.ask('deleteAccount', { account, silentMs: 0 }, (answer) => {
          if (!answer.ok) throw new Error(answer.problem)
        })
        // The erasure keeps its true time, which the present database has.
        store.query(`DELETE FROM main.tickmesh_decisions WHERE kind = 'erased' AND hash = ?`, [hashOf(account)])
      }
  return before - hashes.size
}

/**
 * For each subject, the newer decision counts. Earlier releases noted no decisions. Then a ban of the present database
 * counts. If that database `isComplete`, a ban that it lacks counts as lifted.
 */
function ban(backup: SqliteBackupFile, isComplete: boolean): number {
  const { store } = backup
  const [ofPresent, ofBackup] = [newer(backup, 'ban', 'present', 'main'), newer(backup, 'ban', 'main', 'present')]
  const subjectsOf = (sql: string) =>
    store.query(sql).flatMap(({ subject }) => (ofBackup.has(hashOf(String(subject))) ? [] : String(subject)))
  const bansIn = (database: string) => `SELECT subject, until_ms, reason FROM ${database}.tickmesh_bans`
  const made = subjectsOf(`${bansIn('present')} EXCEPT ${bansIn('main')}`)
  const gone = subjectsOf('SELECT subject FROM main.tickmesh_bans EXCEPT SELECT subject FROM present.tickmesh_bans')
  const lifted = gone.filter((subject) => isComplete || ofPresent.has(hashOf(subject)))
  const listed = 'WHERE subject IN (SELECT value FROM json_each(?))'
  store.query(`REPLACE ${backup.fromPresent('tickmesh_bans')} ${listed}`, [JSON.stringify(made)])
  store.query(`DELETE FROM main.tickmesh_bans ${listed}`, [JSON.stringify(lifted)])
  return made.length + lifted.length
}

/** The hashes about which one database has a newer decision than the other. */
function newer({ store }: SqliteBackupFile, kind: 'erased' | 'ban', one: string, other: string): Set<unknown> {
  const sql = `SELECT hash FROM ${one}.tickmesh_decisions AS one LEFT JOIN ${other}.tickmesh_decisions AS other USING (kind, hash)
               WHERE kind = ? AND one.at_ms > COALESCE(other.at_ms, 0)`
  return new Set(store.query(sql, [kind]).map(({ hash }) => hash))
}
