/** `tickmesh effects`: lists, retries and drops the effects in the database's outbox and in the outbox file, also while the server runs. */
import { existsSync } from 'node:fs'
import {
  bothOutboxes,
  type Database,
  DEFAULT_DATABASE,
  EFFECTS_PER_PAGE,
  OutboxFile,
  operatorRequests,
  outboxAdmin,
} from '@tickmesh/server/database'
import { outboxFileOf, processVariable, serverNeedsDatabase } from '@tickmesh/server/internal'
import { FLAG, readArguments, readCount, TEXT } from '../commands/command-line.ts'
import { DATABASE_FLAGS, presentGame } from '../commands/game-database.ts'
import { gamesOf } from '../project/game-module.ts'
import { ProjectError } from '../project/project-error.ts'
import { printable } from './escape-control-characters.ts'
import { OPERATOR, recordIn, timer, withDatabase } from './with-database.ts'

const FLAGS = { ...DATABASE_FLAGS, 'matches-dir': TEXT, game: TEXT, account: TEXT, skip: TEXT, json: FLAG } as const
const LIST_FLAGS = ['game', 'account', 'skip'] as const
const MAX_IDS = 10_000

interface Task {
  readonly outbox: ReturnType<typeof outboxAdmin>
  readonly ids: readonly string[]
  readonly flags: ReturnType<typeof readArguments<typeof FLAGS>>['values']
}

/** Each prints effects as JSON lines on stdout, and remarks on stderr. */
const VERBS: Readonly<Record<string, (task: Task) => Promise<void>>> = {
  async list({ outbox, flags: { game, account, json, ...flags } }) {
    const skip = readCount(flags.skip, '--skip', 0, 2 ** 31 - 1, 0)
    const effects = await outbox.list({ game, account, skip })
    if (json) print(effects)
    else if (effects.length === 0) console.log('The outbox has no such effects.')
    else for (const effect of effects) print(effect)
    if (effects.length === EFFECTS_PER_PAGE) console.error(`There may be more. Add --skip ${skip + effects.length}.`)
  },

  async retry({ outbox, ids, flags }) {
    const due = ids.length === 0 ? [...(await outbox.retry())] : []
    for (const id of ids) due.push(...(await outbox.retry(id)))
    for (const id of ids) if (!due.includes(id)) console.error(printable(`A server is calling "${id}" already.`))
    if (ids.length === 0)
      console.error('An effect that is parked for another reason than a crash needs a retry by its id.')
    if (flags.json) print(due)
    else console.log(`${due.length === 1 ? '1 effect is' : `${due.length} effects are`} due now.`)
  },

  async drop({ outbox, ids, flags }) {
    const dropped: object[] = []
    try {
      for (const id of ids) {
        const effect = await outbox.drop(id)
        if (flags.json) dropped.push(effect)
        else print(effect)
        // `attempts` lacks the calls that a room has made.
        console.error(printable(`A call of "${id}" may have reached your backend.`))
      }
    } finally {
      // This output is the only whole copy of what was dropped.
      if (flags.json) print(dropped)
    }
  },
}

function print(value: unknown): void {
  console.log(printable(JSON.stringify(value)))
}

export async function run(args: readonly string[]): Promise<number> {
  const { values: flags, names } = readArguments(args, FLAGS, 1 + MAX_IDS)
  const [name = '', ...words] = names
  const verb = Object.hasOwn(VERBS, name) ? VERBS[name] : undefined
  if (verb === undefined || (name === 'list' && words.length > 0) || (name === 'drop' && words.length === 0))
    throw new ProjectError('Write: npx tickmesh effects list, effects retry [ID...], or effects drop ID...')
  const stray = name === 'list' ? undefined : LIST_FLAGS.find((flag) => flags[flag] !== undefined)
  if (stray !== undefined) throw new ProjectError(`--${stray} belongs to list, not to ${name}.`)
  const { file, hasDatabase, options } = await placesOf(flags)
  const work = async (database?: Database): Promise<void> => {
    const inFile = operatorRequests(new OutboxFile(file, Date.now), timer)
    const requests = bothOutboxes(database === undefined ? [inFile] : [database, inFile])
    const outbox = outboxAdmin({ database: requests, record: recordIn(database) }, OPERATOR)
    const ids = [...new Set(words)]
    // A mistyped id changes nothing, wherever it stands.
    for (const id of ids) await outbox.pending(id)
    await verb({ outbox, ids, flags })
  }
  await (hasDatabase ? withDatabase(flags, work, options) : work())
  return 0
}

/** Looks where the server does. The game's code runs only if no database is named. */
async function placesOf(flags: Task['flags']) {
  const named = () =>
    (flags.database ?? flags['database-url-file']) ||
    processVariable('TICKMESH_DATABASE') ||
    processVariable('TICKMESH_DATABASE_URL_FILE')
  // Loading the game also loads its `.env` files.
  const game = named() === '' ? await presentGame() : undefined
  const matchesDir =
    flags['matches-dir'] || processVariable('TICKMESH_JOURNAL_DIR') || processVariable('TICKMESH_MATCHES_DIR')
  const file = outboxFileOf(matchesDir === '' ? (game?.options ?? {}) : { matchesDir })
  const database = named() || game?.options.database
  const rules = game && gamesOf(game).map((one) => one.rules)
  const usesDefault =
    game && rules ? serverNeedsDatabase(rules, game.options) : existsSync(DEFAULT_DATABASE) || !existsSync(file)
  return { file, hasDatabase: database === undefined ? usesDefault : database !== 'memory', options: game?.options }
}
