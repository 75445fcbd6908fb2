/** Deletes the guests who have stayed away, in small batches between the requests of running servers. */
import { messageOf } from '@tickmesh/shared/internal'
import type { Log } from '../log/log-line.ts'
import type { RetentionOptions } from '../store/retention-options.ts'
import type { AccountContext } from './account-context.ts'

const HOUR_MS = 3_600_000
const DAY_MS = 24 * HOUR_MS
const PAGE_GUESTS = 250
const BATCH_GUESTS = 25
/** A game can show this many places of a leaderboard, so their guests stay. */
const KEPT_PLACES = 100
/** With more leaderboards, their places are read again. */
const MAX_KNOWN_BOARDS = 1_000

export interface Pruning {
  readonly days: number
  readonly isDryRun: boolean
  /** The operator's name, for the audit log. */
  readonly by: string
}

type Parts = Pick<AccountContext, 'database' | 'timer' | 'record'>

/** Returns a function that prunes if that is due. Call it after a request, so that it never wakes a database. */
export function dailyPruning(parts: Parts, { guestDays: days, dryRun = false }: RetentionOptions, log: Log) {
  let dueMs = Number.NEGATIVE_INFINITY
  return async (): Promise<void> => {
    if (days === undefined || parts.timer.nowMs() < dueMs) return
    dueMs = Number.POSITIVE_INFINITY
    try {
      const message = await pruneGuests(parts, { days, isDryRun: dryRun, by: 'retention' })
      log({ level: 'info', event: 'retention', message })
      dueMs = parts.timer.nowMs() + DAY_MS
    } catch (error) {
      const message = `pruning guests has failed, and runs again in an hour: ${messageOf(error)}`
      log({ level: 'warn', event: 'retention-failed', message })
      dueMs = parts.timer.nowMs() + HOUR_MS
    }
  }
}

/** Returns a sentence about the result. It rejects at the first failed request, and may then simply run again. */
export async function pruneGuests(
  { database, timer, record }: Parts,
  { days, isDryRun, by }: Pruning,
): Promise<string> {
  const absentMs = days * DAY_MS
  const leaders = new Map<string, ReadonlySet<string>>()
  let [guests, deleted] = [0, 0]

  /** Leaves the database to others for as long as the request has taken. */
  const request: typeof database.request = async (name, given) => {
    const startMs = timer.nowMs()
    const result = await database.request(name, given)
    await new Promise<void>((resolve) => timer.wakeAt(2 * timer.nowMs() - startMs, resolve))
    return result
  }

  async function isLeader(account: string, boards: readonly string[]): Promise<boolean> {
    for (const board of boards) {
      if (leaders.size > MAX_KNOWN_BOARDS) leaders.clear()
      if (!leaders.has(board)) {
        const { top } = await request('board', { board, limit: KEPT_PLACES, account: null })
        leaders.set(board, new Set(top.map((entry) => entry.account)))
      }
      if (leaders.get(board)?.has(account)) return true
    }
    return false
  }

  async function prunePage(after: string): Promise<string | undefined> {
    const { examined, last, absent } = await request('absentGuests', { after, limit: PAGE_GUESTS, absentMs })
    const due: string[] = []
    for (const { account, boards } of absent) if (!(await isLeader(account, boards))) due.push(account)
    guests += examined
    while (due.length > 0) {
      const accounts = due.splice(0, BATCH_GUESTS)
      deleted += (isDryRun ? accounts : await request('deleteGuests', { accounts, absentMs })).length
    }
    return examined < PAGE_GUESTS ? undefined : last
  }

  const summary = () => `${deleted} of ${guests} recorded guests, not seen for ${days} days`
  try {
    for (let after: string | undefined = ''; after !== undefined;) after = await prunePage(after)
  } finally {
    if (deleted > 0 && !isDryRun) await record.add({ by, action: 'prune-guests', detail: summary() })
  }
  return `${isDryRun ? 'Would delete' : 'Deleted'} ${summary()}.`
}
