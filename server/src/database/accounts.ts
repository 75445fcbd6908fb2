/** `server.accounts`: what an operator can do with players. The console and `tickmesh account` use it, too. */

import { NetError } from '@tickmesh/shared'
import { checkOptions, parseJson } from '@tickmesh/shared/internal'
import { subjectOf } from '../connections/ip-range-set.ts'
import { readStored } from '../features/characters/stored-character.ts'
import { type DeliverOptions, type DeliverResult, deliver } from '../features/deliveries/deliver.ts'
import { type AuditLogEntry, type FoundAccount, folded } from '../store/admin-api.ts'
import type { Requests } from '../store/database.ts'
import { inRegion, splitKey } from '../store/row-key.ts'
import type { AccountData, Ban, Silence } from '../store/store-api.ts'
import { type BanOptions, checkedBan } from '../store/stored-bans.ts'
import { type AccountContext, checked, readAuditLog, readBans } from './account-context.ts'
import { type CharacterEdits, characterEdits } from './character-edits.ts'
import { type DeliveryAdmin, deliveriesOf, deliveryAdmin, type ListedDelivery } from './delivery-admin.ts'
import { eraseSavedSeats } from './erase-saved-seats.ts'
import { hashOf } from './erasure-sql.ts'
import { type Leaderboards, leaderboardsOf } from './leaderboards.ts'
import { retryWhileLocked } from './retry-while-locked.ts'

export interface AccountExport extends Omit<AccountData, 'characters' | 'earlier' | 'rooms'> {
  readonly account: string
  /** `name` is that of `defineCharacter`. Damaged data is given as its text. */
  readonly characters: readonly { readonly name: string; readonly version: number; readonly data: unknown }[]
  /**
   * The player's effects that wait in the outbox, if there are any: those that answer to it, and those of its
   * `onLeave`. At most the oldest 1,000.
   */
  readonly pendingEffects?: readonly { readonly id: string; readonly name: string; readonly data: unknown }[]
  /** The deliveries and edits that are not applied, if there are any. */
  readonly deliveries?: readonly ListedDelivery[]
  /** The earlier saves of the characters, if any is kept. `cause` and `atMs` are as in `history`. */
  readonly earlier?: readonly (AccountExport['characters'][number] & {
    readonly cause: string
    readonly atMs: number
  })[]
}

/**
 * All functions reject with NOT_READY while the database is unreachable. Every change and export adds an entry to the
 * audit log. A delivery adds none.
 *
 *     const [found] = await server.accounts.find('Ann')
 *     await server.accounts.as('support bot').ban(found.account, { reason: 'Spam' })
 */
export interface Accounts extends Leaderboards, CharacterEdits, DeliveryAdmin {
  /** Returns the same functions, but the audit log attributes their actions to this name. */
  as(operator: string): Accounts
  /**
   * Gives `data` to the handler `rules.answers[name]`, exactly once for its `id`: in the player's room, on any shard, or at
   * the next join. The database has the delivery when this resolves. After `NOT_READY`, repeat the call.
   *
   *     await server.accounts.deliver<Order>(account, 'coins', { amount: 500 }, { id: payment.id })
   *
   * It rejects with `BAD_ARGUMENT` if there is no such handler, or if the id was used for something else.
   * It rejects with `BAD_STATE` while 1,000 deliveries wait for the character.
   *
   * A character's deliveries run in the order in which they were stored, but none waits for one whose handler throws.
   * They wait while the account is banned. If several games share the character, the first with the handler gets them.
   * Deleting or pruning the account deletes them, and their ids still count as used.
   */
  deliver<Data>(account: string, name: string, data: Data, options: DeliverOptions): Promise<DeliverResult>
  /** Finds at most 50 accounts: by their id, by a login's id at its provider, or by a name prefix. */
  find(text: string): Promise<readonly FoundAccount[]>
  /**
   * Like `export`, but returns the player's current rooms instead of the save history, and writes no audit log entry.
   */
  get(account: string): Promise<Omit<AccountExport, 'earlier'> & { readonly rooms: readonly string[] }>
  /** Returns all of an account's saved data, as JSON. */
  export(account: string): Promise<AccountExport>
  /**
   * Deletes the account's characters with their save history, its names, scores and logins. A ban stays. If its
   * character is in a room, the player is removed first. Its pending effects are still delivered, and `get` lists them
   * until then. Their answers, and its pending deliveries, are deleted. Its saved seats and kicks become anonymous.
   * Within a second, every shard removes it from all rooms, with `onLeave`, and from the lobby.
   */
  delete(account: string): Promise<void>
  /** As `server.ban` and `server.unban`. */
  ban(subject: unknown, options?: BanOptions): Promise<void>
  unban(subject: unknown): Promise<void>
  /** The bans that have not expired. The bans of `server.lobby` are not among them. */
  bans(): Promise<readonly Ban[]>
  /** Returns 100 audit log entries, newest first. The log keeps the latest 10,000. */
  record(options?: {
    readonly account?: string | undefined
    readonly skip?: number | undefined
  }): Promise<readonly AuditLogEntry[]>
}

const MAX_FOUND = 50
const MAX_EFFECTS = 1_000
const RETRY_MS = 100

export function accountsFor(parts: AccountContext, by: string): Accounts {
  const { database, record } = parts
  async function read(account: string, isBrief = false) {
    const { characters, ...rest } = await database.request('exportAccount', { account: checked(account), isBrief })
    const pendingEffects = await pendingEffectsOf(database, account)
    const deliveries = await deliveriesOf(database, account)
    return {
      account,
      characters: characters.map(readable),
      ...rest,
      ...(pendingEffects.length > 0 && { pendingEffects }),
      ...(deliveries.length > 0 && { deliveries }),
    }
  }
  async function changeBan(ban: Ban): Promise<void> {
    await parts.writeBan(ban)
    await record.addBan(by, ban)
  }
  return {
    ...leaderboardsOf(parts, by),
    ...characterEdits(parts, by),
    ...deliveryAdmin(parts, by),
    as: (operator) => accountsFor(parts, checked(operator, 'operator')),
    async deliver(account, name, data, options) {
      checkOptions('accounts.deliver', options ?? {})
      return deliver({ ...parts, games: await parts.games() }, { ...options, account, name, data })
    },
    find: (text) => findAccounts(database, text),
    async get(account) {
      const { earlier, rooms = [], ...rest } = await read(account, true)
      const here = inRegion('', parts.region)
      const named = rooms.map((room) => (room.endsWith(here) ? room.slice(0, room.length - here.length) : room))
      return { ...rest, rooms: [...new Set([...named, ...(parts.roomsOf?.(account) ?? [])])] }
    },
    async export(account) {
      const { earlier, rooms, ...rest } = await read(account)
      await record.add({ by, action: 'export', account })
      return { ...rest, ...(earlier && { earlier: earlier.map(readable) }) }
    },
    async ban(subject, options = {}) {
      checkOptions('accounts.ban', options)
      await changeBan(checkedBan(subjectOf(subject), options))
    },
    unban: async (subject) => changeBan({ ...checkedBan(subjectOf(subject), {}), ms: 0 }),
    bans: () => readBans(database),
    async record(options = {}) {
      checkOptions('accounts.record', options)
      return readAuditLog(database, options)
    },
    delete: (account) => deleteAccount(parts, by, account),
  }
}

async function deleteAccount(parts: AccountContext, by: string, account: string): Promise<void> {
  const { database, timer, record } = parts
  async function deleteRows(): Promise<void> {
    const attempt = async (silence: Silence) =>
      (await database.request('deleteAccount', { account, ...silence })) === 'deleted'
    if (await retryWhileLocked(database, timer, RETRY_MS, attempt)) return
    throw new NetError(
      'NOT_READY',
      `a room still has the character of "${account}".`,
      'Ban the account, and try again. "npx tickmesh forget-shard" says whether it waits for an absent shard.',
    )
  }
  checked(account)
  await parts.resumeStored?.()
  await deleteRows()
  parts.onScores?.()
  // An id may be a mail address, so the database forgets it.
  const detail = `an account whose id has the SHA-256 ${hashOf(account)}`
  await record.add({ by, action: 'delete', account }, { by, action: 'delete', detail })
  // This wipes a SQLite file again, which still has the bytes of the old worlds.
  if (await eraseSavedSeats(database, timer, account)) await deleteRows()
}

async function pendingEffectsOf(database: Requests, account: string) {
  const entries = await database.request('listEffects', { account, skip: 0, limit: MAX_EFFECTS })
  return entries.flatMap(({ id, name, data, state }) =>
    state === 'answered' ? [] : { id, name, data: parseJson(data) },
  )
}

function readable<Saved extends { key: string; data: string }>({ key, data, ...rest }: Saved) {
  return { name: splitKey(key).name, ...rest, data: readStored(data)?.data ?? data }
}

async function findAccounts(database: Requests, given: string): Promise<readonly FoundAccount[]> {
  return (await searchAccounts(database, given, 8 * MAX_FOUND)).found.slice(0, MAX_FOUND)
}

/** Reads at most `limit` names of each table and spelling. `isCut` says that there may be more. */
export async function searchAccounts(database: Requests, given: string, limit: number) {
  const text = checked(given, 'text to find')
  // The databases know the capitals of A to Z only. Other names are found in their usual spellings.
  const lower = text.toLowerCase()
  const spellings = [text.toUpperCase(), lower, lower.replace(/^./u, (first) => first.toUpperCase()), text]
  const distinct = [...new Map(spellings.map((one) => [folded(one), one])).values()]
  const answers = await Promise.all(distinct.map((one) => database.request('findAccounts', { text: one, limit })))
  const orderOf = ({ by, name }: FoundAccount) => `${by} ${name.toLowerCase()}`
  const found = new Map<string, FoundAccount>()
  for (const one of answers.flat().sort((a, b) => (orderOf(a) < orderOf(b) ? -1 : Number(orderOf(a) > orderOf(b)))))
    found.getOrInsert(one.account, one)
  return { found: [...found.values()], isCut: answers.some((hits) => hits.length >= limit) }
}
