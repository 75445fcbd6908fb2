/** Whom an operator means by a name or an id. A ban takes any string, so a name or a typo would ban no one. */
import { NetError } from '@tickmesh/shared'
import { parseAddress } from '../connections/ip-range-set.ts'
import type { FoundAccount } from '../store/admin-api.ts'
import type { Requests } from '../store/database.ts'
import { readAuditLog } from './account-context.ts'
import { type Accounts, searchAccounts } from './accounts.ts'

/** A search reads this many names from each shard and table. Its answer says if there are more. */
export const MAX_MATCHES = 2_000

export function isExactMatch({ by, name }: FoundAccount, text: string): boolean {
  return by !== 'name' || name.toLowerCase() === text.toLowerCase()
}

/** The account that `text` names beyond doubt: by its id, or else as the only one with this name or login. */
export function onlyMatch<Found extends FoundAccount>(found: readonly Found[], text: string, isComplete: boolean) {
  const exact = found.filter((one) => isExactMatch(one, text))
  return exact.find(({ by }) => by === 'id') ?? (isComplete && exact.length === 1 ? exact[0] : undefined)
}

export function hasData({ characters, scores, logins, names = [], lastSeenMs }: Awaited<ReturnType<Accounts['get']>>) {
  return characters.length + scores.length + logins.length + names.length > 0 || lastSeenMs !== undefined
}

const isAddress = (subject: string) => parseAddress(subject.replace(/\/64$/, '')) !== undefined

/** Whether this is an address, or an id that the database knows. */
export async function isKnownSubject(subject: string, accounts?: Accounts, database?: Requests): Promise<boolean> {
  if (isAddress(subject)) return true
  const data = await accounts?.get(subject)
  if (data && (hasData(data) || data.ban)) return true
  // A game may save nothing about a player whom an operator has just kicked.
  const entries = database ? await readAuditLog(database, { account: subject }) : []
  return entries.some(({ action }) => action === 'room.kick')
}

/** Turns a name into its account, by the database alone. Rejects with BAD_ARGUMENT if `text` is ambiguous or unknown. */
export async function banTarget(text: string, accounts: Accounts, database: Requests): Promise<string> {
  // A player may have an address as its name, which must not divert the ban of that address.
  if (isAddress(text)) return text
  const { found, isCut } = await searchAccounts(database, text, MAX_MATCHES)
  const only = onlyMatch(found, text, !isCut)
  if (only !== undefined) return only.account
  if (found.length === 0 && (await isKnownSubject(text, accounts, database))) return text
  const problem = found.length === 0 ? 'is no known id or name' : 'does not name exactly one account'
  const advice = 'Find the id with "npx tickmesh account find NAME". For an id that is not known here, add --force.'
  throw new NetError('BAD_ARGUMENT', `no ban was changed, because "${text}" ${problem}.`, advice)
}
