/**
 * Prepares a backup for the matches that wait for the next server. Their journals may be on other machines, but each match
 * that saves has a save session in the database, and can resume only where that is unchanged.
 */
import { isRecord, parseJson } from '@tickmesh/shared/internal'
import { HANDOVER_RECORDS, IS_HANDOVER } from './deploy-handover-sql.ts'
import { IS_TOMBSTONE } from './save-session-sql.ts'
import type { SqliteBackupFile } from './sqlite-backup-file.ts'

export interface LostMatches {
  readonly count: number
  /** Not all matches have recorded their room. */
  readonly rooms: readonly string[]
  /** When the newest was last alive, in ms since 1970. */
  readonly lastSeenMs: number
}

/** The save sessions whose last save and rows are the same in both databases. */
const FITTING = `SELECT id FROM present.tickmesh_runs AS runs JOIN main.tickmesh_runs USING (id, save) WHERE NOT EXISTS (
  SELECT 1 FROM present.tickmesh_saved AS held WHERE run = runs.id
  AND NOT EXISTS (SELECT 1 FROM main.tickmesh_saved WHERE key = held.key AND hold = held.hold AND run = held.run))`
const HELD = 'FROM present.tickmesh_saved WHERE run = runs.id'
const LOST = `SELECT seen_ms, (SELECT MAX(substr(place, length(run) + 2)) ${HELD} AND substr(place, 1, length(run)) = run) AS room
  FROM present.tickmesh_runs AS runs
  WHERE id NOT IN (${FITTING}) AND NOT ${IS_TOMBSTONE} AND (save <> '' OR EXISTS (SELECT 1 ${HELD})) ORDER BY room`

/**
 * Removes from the backup what the present database knows to be out of date, so that no old copy of a match can save or
 * resume. Returns the matches that the present database would let resume, and the backup does not.
 */
export function fitMatches({ store }: SqliteBackupFile, present: string): LostMatches | undefined {
  store.query('ATTACH ? AS present', [present])
  try {
    const lost = store.query(LOST)
    store.query(`DELETE FROM main.tickmesh_runs WHERE id NOT IN (${FITTING})`)
    if (lost.length === 0) return undefined
    const lastSeenMs = lost.reduce((newest, { seen_ms }) => Math.max(newest, Number(seen_ms)), 0)
    return { count: lost.length, rooms: lost.flatMap(({ room }) => (room ? String(room) : [])), lastSeenMs }
  } finally {
    store.query('DETACH present')
  }
}

/** The rooms that a stopped server has left in the present database stay, as do the journals on a disk. */
export function keepPresentHandovers(backup: SqliteBackupFile, present: string): void {
  const { store } = backup
  store.query('ATTACH ? AS present', [present])
  try {
    store.query(`INSERT ${backup.fromPresent('tickmesh_meta')} WHERE ${IS_HANDOVER}`)
  } finally {
    store.query('DETACH present')
  }
}

/** Whether a stopped server has left rooms in this database, which no other has fetched. */
export function hasHandedOverRooms({ store }: SqliteBackupFile): boolean {
  const hasParts = (text: unknown) => isRecord(text) && Number(text.parts) > 0 && text.fetchedBy === undefined
  return store.query(HANDOVER_RECORDS).some(({ value }) => {
    const record = parseJson(String(value))
    return isRecord(record) && (hasParts(record) || hasParts(record.ended))
  })
}
