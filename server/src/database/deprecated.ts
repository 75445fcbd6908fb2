/** What `@tickmesh/server/database` exported in earlier releases, and the commands no longer use. */
import { subjectOf as subjectOfBan } from '../connections/ip-range-set.ts'
import { AuditLog } from '../store/audit-log.ts'
import type { Database } from '../store/database.ts'
import { checkedBan as checkBan } from '../store/stored-bans.ts'
import type { TickTimer } from '../tick/tick-timer.ts'
import { type Accounts, accountsFor } from './accounts.ts'

/** @deprecated Use `server.accounts.ban`, which takes an account or an address. */
export const subjectOf = subjectOfBan

/** @deprecated Use `server.accounts.ban`, which checks the ban. */
export const checkedBan = checkBan

/** @deprecated Use `server.accounts`. */
export function accountsOf(
  database: Pick<Database, 'request'>,
  timer: TickTimer,
  onDeleted = () => {},
): Pick<Accounts, 'export' | 'delete'> {
  const record = new AuditLog(
    () => {},
    () => Math.floor(Math.random() * 2 ** 32),
  )
  record.database = database
  return accountsFor(
    { database, timer, record, games: () => [], writeBan: (ban) => database.request('ban', ban), onScores: onDeleted },
    'a program',
  )
}

export {
  /** @deprecated Use `AuditLog`. */
  AuditLog as ActionRecord,
} from '../store/audit-log.ts'
