/**
 * The console's actions for accounts, bans, leaderboards and the audit log. Actions that only read give null without a
 * database.
 */
import { NetError } from '@tickmesh/shared'
import { checked, readAuditLog, readBans } from '../../database/account-context.ts'
import { type Accounts, searchAccounts } from '../../database/accounts.ts'
import { hasData, isKnownSubject, MAX_MATCHES } from '../../database/ban-target.ts'
import type { CharacterChange } from '../../features/deliveries/admin-character-edits.ts'
import { roomsOfAccount } from '../../host/list-rooms.ts'
import type { BanOptions } from '../../store/stored-bans.ts'
import type { Action, ActionContext, Actions, Args, ShardAnswer } from './admin-action.ts'
import { skipOf } from './search-actions.ts'

export type BanPage = Awaited<ReturnType<typeof banPage>>

const PAGE_BANS = 100

function reading(run: (accounts: Accounts, args: Args) => unknown): Action {
  return { needs: 'read', run: (args, { accounts }) => accounts && run(accounts, args) }
}

/** The record is bounded. If a token that only reads could add to it, even by exports, it could push other entries out. */
function recorded(run: (accounts: Accounts, args: Args) => unknown): Action {
  return {
    needs: 'change',
    isRecorded: true,
    run(args, { accounts, who }) {
      if (accounts !== undefined) return run(accounts.as(who), args)
      throw new NetError(
        'BAD_STATE',
        'this server has no database, so it has no accounts.',
        'Start it with --database.',
      )
    },
  }
}

const boardOf = ({ board }: Args) => checked(board, 'leaderboard')

/** A browser may repeat a request, so each must have an id. */
function editOptions({ character, id, dryRun }: Args) {
  return {
    character: checked(character, 'character'),
    id: checked(id, 'id'),
    dryRun: dryRun === true,
  }
}

async function refuseUnknown(subject: string, { accounts, record: { database }, call }: ActionContext): Promise<void> {
  if (await isKnownSubject(subject, accounts, database)) return
  const answers = (await call('account.rooms', { account: subject })) as ShardAnswer<string[]>[]
  if (answers.some(({ result = [] }) => result.length > 0)) return
  const problem = `no one was banned, because no known account has the id "${subject}".`
  const silent = answers.flatMap(({ error }) => error ?? [])
  throw new NetError('BAD_ARGUMENT', problem, [...silent, 'Find the player first, or force the ban.'].join(' '))
}

async function banPage(args: Args, { accounts, record: { database }, lobby }: ActionContext) {
  const [search, skip] = [String(args.search ?? '').trim(), skipOf(args)]
  const stored = database ? await readBans(database) : []
  const storedSubjects = new Set(stored.map(({ subject }) => subject))
  const ofLobby = [...(lobby()?.unstoredBans() ?? [])]
    .filter((subject) => !storedSubjects.has(subject))
    .map((subject) => ({ subject, ms: null, reason: '', isOfLobby: true }))
  const byName = search !== '' && accounts && database ? await searchAccounts(database, search, MAX_MATCHES) : undefined
  const named = new Set(byName?.found.map(({ account }) => account))
  const found = [...stored, ...ofLobby].filter(
    ({ subject, reason }) => named.has(subject) || `${subject} ${reason}`.toLowerCase().includes(search.toLowerCase()),
  )
  return {
    hasDatabase: database !== undefined,
    count: found.length,
    pageSize: PAGE_BANS,
    isCut: byName?.isCut === true,
    bans: found.slice(skip, skip + PAGE_BANS),
  }
}

export const PLAYER_ACTIONS: Actions = {
  'account.get': {
    needs: 'read',
    async run({ account }, { accounts, call }) {
      if (accounts === undefined) return null
      const data = await accounts.get(checked(account))
      // In a game without characters, only the player's shard knows its room.
      const answers =
        data.rooms.length > 0 ? [] : ((await call('account.rooms', { account })) as ShardAnswer<string[]>[])
      return { ...data, rooms: [...data.rooms, ...answers.flatMap(({ result = [] }) => result)] }
    },
  },
  'account.rooms': {
    needs: 'read',
    at: 'all',
    run: ({ account }, { host }) => roomsOfAccount(host.runner, checked(account)),
  },
  'account.export': recorded((accounts, { account }) => accounts.export(checked(account))),
  'account.delete': recorded(async (accounts, { account }) => {
    const hadData = hasData(await accounts.get(checked(account)))
    await accounts.delete(checked(account))
    return { hadData }
  }),
  'character.history': reading((accounts, args) =>
    accounts.history(checked(args.account), { character: checked(args.character, 'character') }),
  ),
  'character.change': recorded((accounts, args) =>
    accounts.change(checked(args.account), args.changes as CharacterChange[], editOptions(args)),
  ),
  'character.goBack': recorded((accounts, args) =>
    accounts.goBack(checked(args.account), Number(args.serial), editOptions(args)),
  ),
  'delivery.drop': recorded(async (accounts, { account, id }) => {
    await accounts.dropDelivery(checked(account), checked(id, 'id'))
    return { isDropped: true }
  }),
  bans: { needs: 'read', run: banPage },
  // These two also work without a database, as `server.ban` does.
  ban: {
    needs: 'change',
    isRecorded: true,
    async run({ subject, ms, reason, force }, context) {
      if (force !== true) await refuseUnknown(checked(subject), context)
      await context.bans.ban(subject, { ms, reason } as BanOptions, context.who)
    },
  },
  unban: { needs: 'change', isRecorded: true, run: ({ subject }, { bans, who }) => bans.unban(subject, who) },
  'lobby.unban': {
    needs: 'change',
    isRecorded: true,
    run({ subject }, { lobby, record, who }) {
      const own = lobby()
      if (own === undefined) throw new NetError('NOT_READY', 'this server has no lobby now.', 'Try again in a second.')
      record.inLobby(who, () => own.unban(checked(subject)))
    },
  },
  boards: reading((accounts) => accounts.boards()),
  board: reading((accounts, args) => accounts.board(boardOf(args))),
  'board.remove': recorded((accounts, args) => accounts.removeScore(boardOf(args), checked(args.account))),
  'board.restore': recorded((accounts, args) => accounts.restoreScore(boardOf(args), checked(args.account))),
  'board.newSeason': recorded((accounts, args) =>
    accounts.newSeason(boardOf(args), { countsGain: args.countsGain === true, season: Number(args.season) }),
  ),
  record: { needs: 'read', run: (args, { record: { database } }) => database && readAuditLog(database, args) },
}
