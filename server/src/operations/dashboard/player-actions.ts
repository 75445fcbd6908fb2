/**
 * The console's actions for accounts, bans, leaderboards and the audit log. Actions that only read give null without a
 * database.
 */
import { NetError } from '@tickmesh/shared'
import { checked, readAuditLog, readBans } from '../../database/account-context.ts'
import type { Accounts } from '../../database/accounts.ts'
import type { CharacterChange } from '../../features/saves/admin-character-edits.ts'
import { roomsOfAccount } from '../../host/list-rooms.ts'
import type { BanOptions } from '../../store/stored-bans.ts'
import type { Action, Actions, Args, ShardAnswer } from './admin-action.ts'

const SHOWN_BANS = 200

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
function editOptions({ character, id, force, strict, dryRun }: Args) {
  return {
    character: checked(character, 'character'),
    id: checked(id, 'id'),
    force: force === true,
    strict: typeof strict === 'boolean' ? strict : undefined,
    dryRun: dryRun === true,
  }
}

export const PLAYER_ACTIONS: Actions = {
  'account.find': reading((accounts, { text }) => accounts.find(checked(text, 'text to find'))),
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
  'account.delete': recorded((accounts, { account }) => accounts.delete(checked(account))),
  'character.history': reading((accounts, args) =>
    accounts.history(checked(args.account), { character: checked(args.character, 'character') }),
  ),
  'character.change': recorded((accounts, args) =>
    accounts.change(checked(args.account), args.changes as CharacterChange[], editOptions(args)),
  ),
  'character.goBack': recorded((accounts, args) =>
    accounts.goBack(checked(args.account), Number(args.serial), editOptions(args)),
  ),
  bans: {
    needs: 'read',
    async run({ search }, { record: { database }, lobby }) {
      const ofLobby = [...(lobby()?.unstoredBans() ?? [])].map((subject) => ({
        subject,
        ms: null,
        reason: '',
        isOfLobby: true,
      }))
      const stored = database ? await readBans(database) : []
      const all = [...stored, ...ofLobby.filter(({ subject }) => !stored.some((ban) => ban.subject === subject))]
      const found = all.filter(({ subject, reason }) => `${subject} ${reason}`.includes(String(search ?? '')))
      return { hasDatabase: database !== undefined, count: found.length, bans: found.slice(0, SHOWN_BANS) }
    },
  },
  // These two also work without a database, as `server.ban` does.
  ban: {
    needs: 'change',
    isRecorded: true,
    run: ({ subject, ms, reason }, { bans, who }) => bans.ban(subject, { ms, reason } as BanOptions, who),
  },
  unban: { needs: 'change', isRecorded: true, run: ({ subject }, { bans, who }) => bans.unban(subject, who) },
  'lobby.unban': {
    needs: 'change',
    isRecorded: true,
    run: ({ subject }, { lobby, record, who }) => record.inLobby(who, () => lobby()?.unban(checked(subject))),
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
