/** What the parts of `server.accounts` work with. A server and the command `tickmesh account` each bring their own. */
import { NetError } from '@tickmesh/shared'
import type { SavingGame } from '../features/characters/saved-fields.ts'
import { isStorableName } from '../store/account.ts'
import { RECORD_ENTRIES } from '../store/admin-api.ts'
import type { AuditLog } from '../store/audit-log.ts'
import type { Requests } from '../store/database.ts'
import type { Ban } from '../store/store-api.ts'
import type { TickTimer } from '../tick/tick-timer.ts'

export interface AccountContext {
  /** The rooms of this region are shown by their ids alone. */
  readonly region?: string | undefined
  readonly database: Requests
  readonly timer: TickTimer
  readonly record: AuditLog
  /** A changed character must fit these games. */
  games(): readonly SavingGame[] | Promise<readonly SavingGame[]>
  writeBan(ban: Ban): Promise<unknown>
  /**
   * The rooms of this process in which the account has a seat. The database knows only the rooms that have the
   * account's character.
   */
  roomsOf?(account: string): readonly string[]
  /** Called before a character changes. A stored match cannot give up its characters until it runs again. */
  resumeStored?(): Promise<void> | undefined
  /** Called when a character has got a delivery or an edit. */
  onDelivery?(key: string): void
  /** Called when the answers that the server keeps of leaderboards are out of date. */
  onScores?(): void
}

/** Throws BAD_ARGUMENT. */
export function checked(text: unknown, what = 'account'): string {
  if (typeof text === 'string' && isStorableName(text)) return text
  throw new NetError('BAD_ARGUMENT', `the ${what} is ${JSON.stringify(text)}.`, 'Pass a string of 1 to 200 characters.')
}

/** A server that has only a file of bans can read these two, too. */
export async function readBans(database: Requests): Promise<readonly Ban[]> {
  const { bans = [] } = await database.request('bans', { revision: '' })
  return bans.toSorted((a, b) => (a.subject < b.subject ? -1 : 1))
}

export function readAuditLog(database: Requests, { account, skip = 0 }: { account?: unknown; skip?: unknown }) {
  if (typeof skip !== 'number' || !Number.isInteger(skip) || skip < 0 || skip > RECORD_ENTRIES)
    throw new NetError('BAD_ARGUMENT', `skip is ${skip}.`, `Pass a whole number from 0 to ${RECORD_ENTRIES}.`)
  return database.request('record', { account: account === undefined ? null : checked(account), skip, limit: 100 })
}
