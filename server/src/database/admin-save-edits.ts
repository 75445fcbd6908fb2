/** Writes rows for an operator. It takes and saves them as a room does, so it never overwrites what a room has. */
import type { Requests } from '../store/database.ts'
import { isPlayerKey, splitKey } from '../store/row-key.ts'
import type { RowChange, Silence, Written } from '../store/store-api.ts'
import type { TickTimer } from '../tick/tick-timer.ts'
import { retryWhileLocked } from './retry-while-locked.ts'

export interface Rewrite {
  /** As in `take`. */
  readonly isEdit?: boolean
  readonly isQuiet?: boolean
  /** Called while the row is locked, so that it cannot change. If the save is lost, it is called again. Undefined leaves the row as it is. */
  contentOf(key: string, now: Written, run: string): Promise<Written | undefined>
}

const BATCH_ROWS = 32
const RETRY_MS = 250
const SAVE = 'rewrite'

/** A player whose character is in a room is removed first. Returns the keys of the rows that rooms did not give up. */
export async function rewriteRows(
  database: Requests,
  timer: TickTimer,
  keys: readonly string[],
  rewrite: Rewrite,
): Promise<readonly string[]> {
  let left = keys
  await retryWhileLocked(database, timer, RETRY_MS, async (silence) => {
    const locked: string[] = []
    for (let at = 0, size = 1; at < left.length; at += size) {
      // Worlds are large, so each gets a save of its own.
      size = left.slice(at, at + BATCH_ROWS).every(isPlayerKey) ? BATCH_ROWS : 1
      locked.push(...(await rewriteOnce(database, left.slice(at, at + size), rewrite, silence)))
    }
    left = locked
    return locked.length === 0
  })
  return left
}

/** Returns the keys of the rows that another run holds. */
export async function rewriteOnce(database: Requests, keys: string[], rewrite: Rewrite, silence: Silence) {
  const run = await database.request('openRun', null)
  const rows: RowChange[] = []
  const { isEdit, isQuiet } = rewrite
  let save = ''
  const take = async (key: string): Promise<void> => {
    const account = isPlayerKey(key) ? splitKey(key).id : undefined
    const taken = await database.request('take', { run, key, account, ...silence, isEdit, isQuiet })
    if (taken.kind !== 'taken') return
    rows.push({
      key,
      hold: taken.hold,
      content: await rewrite.contentOf(key, taken, run),
      frees: true,
      mayBeFree: false,
    })
  }
  try {
    await Promise.all(keys.map(take))
    if (rows.length === 0 || (await database.request('save', { run, id: SAVE, known: [''], rows })) !== 'saved')
      return keys
    save = SAVE
    return keys.filter((key) => !rows.some((row) => row.key === key))
  } finally {
    // After an error, this frees the rows. If it fails too, the run falls silent, like that of a room that has crashed.
    await database.request('endRun', { run, save }).catch(() => {})
  }
}
