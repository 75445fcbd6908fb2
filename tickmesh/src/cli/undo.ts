/** `tickmesh undo`: lists the conversions whose earlier states the database keeps, and undoes one. */
import {
  type EarlierState,
  needsMigration,
  savedRows,
  stateBefore,
  statesByRow,
  type Undo,
  undoOf,
  undoRows,
} from '@tickmesh/server/database'
import { isPlayerKey } from '@tickmesh/server/internal'
import { messageOf } from '@tickmesh/shared/internal'
import { FLAG, readArguments, TEXT } from '../commands/command-line.ts'
import { DATABASE_FLAGS } from '../commands/game-database.ts'
import { ProjectError } from '../project/project-error.ts'
import { printable } from './escape-control-characters.ts'
import { OPERATOR, recordIn, timer, withDatabase } from './with-database.ts'

const FLAGS = { ...DATABASE_FLAGS, account: TEXT, world: TEXT, before: TEXT, reset: FLAG, yes: FLAG } as const
const SHOWN_ROWS = 10
const LOCKED_OUT =
  'The old build locks their players out. Deploy a fixed migration, which keeps their progress, or let them start from scratch:'
const WARNING = `Their progress since then is lost. What they have traded or dropped since then can be doubled or lost.
First stop all servers of the build that converted them, or it converts them again. A player who is online is removed.`

type Rows = AsyncIterable<readonly EarlierState[]>
type Saved = { readonly key: string; readonly version: number }

export async function run(args: readonly string[]): Promise<number> {
  const { values, names } = readArguments(args, FLAGS, 1)
  const [cause] = names
  if (values.account !== undefined && values.world !== undefined)
    throw new ProjectError('Give --account or --world, not both.')
  if (values.yes && cause === undefined) throw new ProjectError('Name the conversion. "npx tickmesh undo" lists them.')
  const beforeMs = readTime(values.before)
  if (values.reset && values.before !== undefined)
    throw new ProjectError('--reset cannot tell when a character was created. Use --account in place of --before.')
  await withDatabase(values, async (database, where) => {
    const { account, world, reset } = values
    const rows = statesByRow(database, values)
    if (cause === undefined) return console.log(await list(rows, beforeMs))
    const undo = { cause, beforeMs, resets: reset }
    const { found, undoable } = await plan(rows, undo)
    const listStranded = async (advice: string): Promise<string[]> => {
      if (world !== undefined || !/^[^:]+@\d+$/.test(cause)) return []
      const own =
        account === undefined ? undefined : await database.request('exportAccount', { account, isBrief: true })
      const keys = (await migratedKeys(own?.characters ?? savedRows(where), undo)).filter((key) => !undoable.has(key))
      const head = `These have no state from before ${cause}, usually because they were created since:`
      if (keys.length > 0) console.log([head, ...keys.map((key) => `  ${quoted(key)}`), advice].join('\n'))
      return keys
    }
    const keys = reset ? [...found, ...(await listStranded('They start from scratch.'))] : found
    if (keys.length > 0) console.log(WARNING)
    let locked: readonly string[] = []
    if (values.yes && keys.length > 0) {
      locked = await undoRows(database, timer, keys, undo)
      const flags = (['world', 'before', 'reset'] as const).flatMap((flag) =>
        values[flag] ? `${flag}: ${values[flag]}` : [],
      )
      const count = keys.length - locked.length
      const detail = [`${cause} in ${count} of ${keys.length} rows`, ...flags].join(', ')
      await recordIn(database).add({ by: OPERATOR, action: 'undo', account, detail })
      if (count > 0)
        console.log(`Undid the conversion of ${count}. To reverse this: ${commandFor(undoOf(cause), values)}`)
    }
    // A reset of all accounts would also undo the conversions that --before has spared.
    const scope = values.before === undefined ? values : { ...values, account: account ?? 'ID' }
    // Listing copies the database, so the undo does not wait for it.
    if (!reset) await listStranded(`${LOCKED_OUT}\n  ${commandFor(cause, scope)} --reset --yes`)
    if (keys.length === 0)
      throw new ProjectError(
        `Nothing is left to undo of "${cause}". "npx tickmesh undo" lists the conversions. --account takes an id, not a name.`,
      )
    if (!values.yes) console.log('Nothing was changed. To do it, add --yes.')
    if (locked.length > 0)
      throw new ProjectError(
        `Running rooms still use ${locked.length} of them, such as ${quoted(locked[0])}. Stop their servers, and run this again.`,
      )
  })
  return 0
}

/** An undo of the same rows in the same database. A URL may contain a password, so it is left for the operator to fill in. */
function commandFor(cause: string, values: Readonly<Record<string, unknown>>): string {
  const flags = ['account', 'world', ...Object.keys(DATABASE_FLAGS)].flatMap((flag) => {
    const value = values[flag]
    if (typeof value !== 'string') return []
    if (flag === 'database' && /:\/\//.test(value) && !value.startsWith('env:')) return '--database URL'
    return `--${flag} ${/^[\w@:./-]+$/.test(value) ? value : quoted(value)}`
  })
  return ['npx tickmesh undo', cause, ...flags].join(' ')
}

async function list(rows: Rows, beforeMs: number): Promise<string> {
  const byCause = new Map<string, EarlierState[]>()
  for await (const states of rows)
    for (const state of states)
      if (stateBefore(states, { cause: state.cause, beforeMs }) === state)
        byCause.getOrInsert(state.cause, []).push(state)
  if (byCause.size === 0) return 'There is no conversion to undo.'
  const lines = [...byCause].map(([cause, states]) => `${cause}: ${summaryOf(states)}`)
  return `${lines.sort().join('\n')}\n"npx tickmesh undo NAME" shows what undoing one would do.`
}

/** The characters that the old build rejects. Reading all rows needs disk space, and an undo must work without that. */
async function migratedKeys(rows: AsyncIterable<Saved> | Iterable<Saved>, { cause, resets }: Undo): Promise<string[]> {
  const keys: string[] = []
  try {
    for await (const { key, version } of rows) if (needsMigration(key, version, cause)) keys.push(key)
  } catch (error) {
    if (resets) throw error
    console.warn(`Cannot list the characters created since ${cause}, which the old build rejects: ${messageOf(error)}`)
  }
  return keys
}

/** Prints the rows that would go back, and returns their keys. `undoable` also has those that --before spares. */
async function plan(rows: Rows, undo: Undo): Promise<{ found: string[]; undoable: Set<string> }> {
  const found: EarlierState[] = []
  const undoable = new Set<string>()
  for await (const states of rows) {
    found.push(...[stateBefore(states, undo) ?? []].flat())
    const state = stateBefore(states, { ...undo, beforeMs: Number.POSITIVE_INFINITY })
    if (state !== undefined) undoable.add(state.key)
  }
  if (found.length > 0) console.log(`These go back to their state before ${undo.cause}: ${summaryOf(found)}.`)
  for (const { key, atMs } of found.slice(0, SHOWN_ROWS)) console.log(`  ${quoted(key)} to ${timeOf(atMs)}`)
  if (found.length > SHOWN_ROWS) console.log(`  and ${found.length - SHOWN_ROWS} more`)
  return { found: found.map(({ key }) => key), undoable }
}

function summaryOf(states: readonly EarlierState[]): string {
  const times = states.map(({ atMs }) => atMs).sort((a, b) => a - b)
  const kind = isPlayerKey(states[0]?.key ?? '') ? 'character' : 'world'
  if (states.length === 1) return `1 ${kind}, converted at ${timeOf(times[0])}`
  return `${states.length} ${kind}s, converted from ${timeOf(times[0])} to ${timeOf(times.at(-1))}`
}

function quoted(key = ''): string {
  return printable(JSON.stringify(key))
}

function timeOf(ms = 0): string {
  return `${new Date(ms).toISOString().slice(0, 19)}Z`
}

/** Without its zone, a time would depend on the machine. */
function readTime(text: string | undefined): number {
  if (text === undefined) return Number.POSITIVE_INFINITY
  if (/^\d{4}-\d\d-\d\dT.+(Z|[+-]\d\d:\d\d)$/.test(text) && Date.parse(text) > 0) return Date.parse(text)
  throw new ProjectError(`--before is "${text}", but must be a time with its zone, such as 2030-01-31T18:00Z.`)
}
