/** Finds players for the console: in the rooms of all shards, and in the database. */
import { NetError } from '@tickmesh/shared'
import { checked } from '../../database/account-context.ts'
import { searchAccounts } from '../../database/accounts.ts'
import { isExactMatch, MAX_MATCHES, onlyMatch } from '../../database/ban-target.ts'
import type { RoomHost } from '../../host/room-host.ts'
import { playerNameOf } from '../../room/seats/player-name.ts'
import { accountOf, isStorableName } from '../../store/account.ts'
import type { FoundAccount } from '../../store/admin-api.ts'
import type { ActionContext, Actions, Args, ShardAnswer } from './admin-action.ts'

export type SearchPage = Awaited<ReturnType<typeof search>>
type Online = ReturnType<typeof onlineHere>

const PAGE_ACCOUNTS = 25
const MAX_NAMED = 100

export const SEARCH_ACTIONS: Actions = {
  'account.find': { needs: 'read', run: search },
  'account.names': { needs: 'read', run: namesOf },
  'account.online': { needs: 'read', at: 'all', run: (args, { host }) => onlineHere(host, args) },
}

/** How many entries a list leaves out before its page. */
export function skipOf({ skip = 0 }: Args): number {
  if (typeof skip === 'number' && Number.isSafeInteger(skip) && skip >= 0) return skip
  throw new NetError('BAD_ARGUMENT', `skip is ${JSON.stringify(skip)}.`, 'Pass a whole number from 0 up.')
}

/** The seated players whose name begins with `text`, or whose account is one of `accounts`. */
function onlineHere({ runner }: RoomHost, { text, accounts }: Args) {
  const prefix = typeof text === 'string' ? text.toLowerCase() : undefined
  const ids = new Set(Array.isArray(accounts) ? accounts : [])
  const players = []
  for (const room of runner.rooms.values())
    for (const player of room.seats.players) {
      const account = accountOf(player.who.identity)
      if (account === undefined || !isStorableName(account) || player.forRules.isBot) continue
      const { name = '', isNameUnverified } = playerNameOf(room, player)
      if (ids.has(account) || (prefix !== undefined && name.toLowerCase().startsWith(prefix)))
        players.push({ account, name, isNameUnverified, room: room.id })
    }
  return { players: players.slice(0, MAX_MATCHES), isCut: players.length > MAX_MATCHES }
}

async function search(args: Args, { accounts, record: { database }, call }: ActionContext) {
  const [text, skip] = [checked(args.text, 'text to find'), skipOf(args)]
  const [answers, saved] = await Promise.all([
    call('account.online', { text, accounts: [text] }) as Promise<ShardAnswer<Online>[]>,
    accounts && database && searchAccounts(database, text, MAX_MATCHES),
  ])
  const seats = answers.flatMap(({ result }) => result?.players ?? [])
  const online = new Set(seats.map(({ account }) => account))
  const matches = new Map<string, FoundAccount & { isNameUnverified?: boolean }>()
  for (const { account, name, isNameUnverified } of seats)
    matches.set(account, { account, name, isNameUnverified, by: account === text ? 'id' : 'name' })
  for (const one of saved?.found ?? []) matches.set(one.account, one)
  const rank = (one: FoundAccount) =>
    one.by !== 'name' ? 0 : (online.has(one.account) ? 1 : 3) + (isExactMatch(one, text) ? 0 : 1)
  const all = [...matches.values()].sort(
    (a, b) => rank(a) - rank(b) || (a.name + a.account < b.name + b.account ? -1 : 1),
  )
  const page = all.slice(skip, skip + PAGE_ACCOUNTS).map(async (one) => {
    const { rooms = [], lastSeenMs } = (await accounts?.get(one.account)) ?? {}
    const seated = seats.flatMap(({ account, room }) => (account === one.account ? room : []))
    return { ...one, rooms: [...new Set([...seated, ...rooms])], lastSeenMs }
  })
  const isCut = saved?.isCut === true || answers.some(({ result }) => result?.isCut)
  const missing = answers.flatMap(({ shard, error }) => (error === undefined ? [] : { shard, error }))
  return {
    found: await Promise.all(page),
    count: all.length,
    pageSize: PAGE_ACCOUNTS,
    isCut,
    missing,
    only: onlyMatch(all, text, !isCut && missing.length === 0),
  }
}

/** Returns a name for each of `accounts`, or an empty string. A saved name goes before that of a seat. */
async function namesOf({ accounts: ids }: Args, { accounts, record: { database }, call }: ActionContext) {
  if (!Array.isArray(ids) || ids.length > MAX_NAMED)
    throw new NetError('BAD_ARGUMENT', `"accounts" must be a list of at most ${MAX_NAMED} ids.`)
  const answers = (await call('account.online', { accounts: ids })) as ShardAnswer<Online>[]
  const seats = answers.flatMap(({ result }) => result?.players ?? [])
  const names: string[] = []
  // One at a time, so that saves never queue behind a hundred requests.
  for (const id of ids) {
    const found = accounts && (await database?.request('findAccounts', { text: checked(id), limit: 0 }))
    const seat = seats.find(({ account }) => account === id)
    const ofSeat = seat?.name && seat.isNameUnverified ? `${seat.name} (unverified)` : seat?.name
    names.push(found?.find(({ by }) => by === 'id')?.name || ofSeat || '')
  }
  return names
}
