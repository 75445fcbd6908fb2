/** `tickmesh account`: looks after the players in the game's database, also while the server runs. */
import { type Accounts, accountsFor, banTarget, pruneGuests } from '@tickmesh/server/database'
import { FLAG, readArguments, readCount, TEXT } from '../commands/command-line.ts'
import { DATABASE_FLAGS } from '../commands/game-database.ts'
import { ProjectError } from '../project/project-error.ts'
import { CHARACTER_FLAGS, CHARACTER_VERBS, gamesInFolder } from './account-character-commands.ts'
import { printable } from './escape-control-characters.ts'
import { OPERATOR, recordIn, timer, withDatabase } from './with-database.ts'

const FLAGS = {
  ...DATABASE_FLAGS,
  ...CHARACTER_FLAGS,
  force: FLAG,
  hours: TEXT,
  reason: TEXT,
  skip: TEXT,
  gain: FLAG,
} as const
/** As many as `accounts.find` returns. */
const MAX_FOUND = 50
const HOUR_MS = 3_600_000

interface Task {
  readonly accounts: Accounts
  readonly parts: Parameters<typeof pruneGuests>[0]
  /** The words after the verb. Empty if they are left out. */
  readonly id: string
  readonly second: string
  readonly flags: ReturnType<typeof readArguments<typeof FLAGS>>['values']
}

interface Verb {
  /** The words after the verb. Those in brackets may be left out. */
  readonly takes: string
  readonly flags?: readonly (keyof typeof FLAGS)[]
  /** Returns what to print. */
  run(task: Task): Promise<string>
}

const VERBS: Readonly<Record<string, Verb>> = {
  find: {
    takes: 'TEXT',
    async run({ accounts, id }) {
      const found = await accounts.find(id)
      if (found.length === MAX_FOUND) console.warn(`These are only the first ${MAX_FOUND}. The console lists more.`)
      return lines(found, 'No account was found.')
    },
  },
  show: { takes: 'ID', run: async ({ accounts, id }) => JSON.stringify(known(await accounts.get(id)), null, 2) },
  export: { takes: 'ID', run: async ({ accounts, id }) => JSON.stringify(known(await accounts.export(id)), null, 2) },
  ...CHARACTER_VERBS,
  deliveries: {
    takes: '[ID]',
    flags: ['skip'],
    async run({ accounts, id, flags }) {
      const skip = readCount(flags.skip, '--skip', 0, 1_000_000_000, 0)
      return lines(await accounts.deliveries({ account: id || undefined, skip }), 'No delivery waits.')
    },
  },
  'drop-delivery': {
    takes: 'ID KEY',
    run: ({ accounts, id, second }) => accounts.dropDelivery(id, second).then(() => 'Dropped. No room will apply it.'),
  },
  delete: {
    takes: 'ID',
    async run({ accounts, id }) {
      const before = known(await accounts.get(id))
      await accounts.delete(id)
      const deleted = isEmpty(before) ? 'Nothing was deleted.' : `Deleted the characters, scores and logins of "${id}".`
      const ids = ((await accounts.get(id)).pendingEffects ?? []).map((effect) => JSON.stringify(effect.id))
      if (ids.length === 0) return deleted
      return `${deleted} The player's pending effects (${ids.length}) stay until they are delivered. To give them up, run: npx tickmesh effects drop ${ids.join(' ')}`
    },
  },
  'prune-guests': {
    takes: 'DAYS',
    flags: ['yes'],
    async run({ parts, id, flags: { yes } }) {
      const result = await pruneGuests(parts, { days: readCount(id, 'DAYS', 0, 36_500), isDryRun: !yes, by: OPERATOR })
      return yes ? result : `${result} To delete them, add --yes.`
    },
  },
  ban: {
    takes: 'ID',
    flags: ['hours', 'reason', 'force'],
    async run({ accounts, parts, id, flags }) {
      const hours = readCount(flags.hours, '--hours', 0, 1_000_000)
      const subject = flags.force ? id : await banTarget(id, accounts, parts.database)
      await accounts.ban(subject, { reason: flags.reason, ms: hours === 0 ? undefined : hours * HOUR_MS })
      const time = `for ${hours === 0 ? 'ever' : `${hours} h`}`
      return flags.force ? `The ban of the id "${id}" is stored, ${time}.` : `Banned ${whom(subject, id)} ${time}.`
    },
  },
  unban: {
    takes: 'ID',
    flags: ['force'],
    async run({ accounts, parts, id, flags }) {
      // A banned id may also be some player's name.
      const isMeant = flags.force || (await accounts.get(id)).ban
      const subject = isMeant ? id : await banTarget(id, accounts, parts.database)
      await accounts.unban(subject)
      return `${whom(subject, id)} has no ban now.`
    },
  },
  bans: { takes: '', run: async ({ accounts }) => lines(await accounts.bans(), 'There are no bans.') },
  boards: { takes: '', run: async ({ accounts }) => lines(await accounts.boards(), 'There are no leaderboards.') },
  board: {
    takes: 'NAME',
    async run({ accounts, id }) {
      const { top, removed } = await accounts.board(id)
      const entries = [...top, ...removed.map((entry) => ({ ...entry, isRemoved: true }))]
      return lines(entries, `The leaderboard "${id}" has no entries.`)
    },
  },
  'remove-score': {
    takes: 'NAME ID',
    run: ({ accounts, id, second }) => accounts.removeScore(id, second).then(() => 'Removed, until restore-score.'),
  },
  'restore-score': {
    takes: 'NAME ID',
    run: ({ accounts, id, second }) => accounts.restoreScore(id, second).then(() => 'The entry is back.'),
  },
  'new-season': {
    takes: 'NAME',
    flags: ['gain'],
    run: async ({ accounts, id, flags }) =>
      `The past season is now the leaderboard "${await accounts.newSeason(id, { countsGain: flags.gain })}".`,
  },
  record: {
    takes: '[ID]',
    flags: ['skip'],
    async run({ accounts, id, flags }) {
      const entries = await accounts.record({
        account: id || undefined,
        skip: readCount(flags.skip, '--skip', 0, 10_000, 0),
      })
      const timed = entries.map(({ atMs, ...entry }) => ({ at: new Date(atMs).toISOString(), ...entry }))
      return lines(timed, 'The audit log has no such entries.')
    },
  },
}

type Account = Omit<Awaited<ReturnType<Accounts['get']>>, 'rooms'>

function lines(entries: readonly object[], none: string): string {
  return entries.map((entry) => JSON.stringify(entry)).join('\n') || none
}

function whom(subject: string, typed: string): string {
  return subject === typed ? `"${subject}"` : `"${subject}" (${typed})`
}

function isEmpty({ characters, scores, logins, names = [] }: Account): boolean {
  return characters.length + scores.length + logins.length + names.length === 0
}

/** Warns of an unknown account, because operators easily give a player's name instead. */
function known(data: Account): Account {
  if (isEmpty(data) && !data.ban && !data.pendingEffects && !data.deliveries)
    console.warn(
      `Nothing is saved about "${data.account}". A player's name is no account: "account find NAME" finds it.`,
    )
  return data
}

export async function run(args: readonly string[]): Promise<number> {
  const { values: flags, names } = readArguments(args, FLAGS, 3)
  const [name = '', ...words] = names
  const verb = Object.hasOwn(VERBS, name) ? VERBS[name] : undefined
  if (verb === undefined) throw new ProjectError(`Write: npx tickmesh account ${Object.keys(VERBS).join('|')}`)
  const wanted = verb.takes.match(/\S+/g) ?? []
  if (words.length > wanted.length || wanted.some((word, at) => !word.startsWith('[') && !words[at]))
    throw new ProjectError(`Write: npx tickmesh account ${name} ${verb.takes}`)
  for (const [other, { flags: theirs = [] }] of Object.entries(VERBS)) {
    const own = theirs.filter((flag) => !verb.flags?.includes(flag))
    if (own.some((flag) => flags[flag] !== undefined))
      throw new ProjectError(`--${own.join(' and --')} belong${own.length > 1 ? '' : 's'} to ${other}, not to ${name}.`)
  }
  await withDatabase(flags, async (database) => {
    const parts = { database, timer, record: recordIn(database), games: gamesInFolder }
    const accounts = accountsFor({ ...parts, writeBan: (ban) => database.request('ban', ban) }, OPERATOR)
    const text = await verb.run({ accounts, parts, id: words[0] ?? '', second: words[1] ?? '', flags })
    console.log(text.split('\n').map(printable).join('\n'))
  })
  return 0
}
