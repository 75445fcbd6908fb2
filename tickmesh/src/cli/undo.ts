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
import { DATABASE_FLAGS } from '../project/game-database.ts'
import { ProjectError } from '../project/project-error.ts'
import { FLAG, readArguments, TEXT } from './command-line.ts'
import { printable } from './printable.ts'
import { OPERATOR, recordIn, timer, withDatabase } from './with-database.ts'

const FLAGS = { ...DATABASE_FLAGS, account: TEXT, world: TEXT, before: TEXT, reset: FLAG, yes: FLAG } as const
const SHOWN_ROWS = 10
const LOCKED_OUT =
  'The old build locks their players out. Deploy a fixed migration, which keeps their progress, or add --reset to let them start from scratch.'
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
    const own = account === undefined ? undefined : await database.request('exportAccount', { account, isBrief: true })
    const isMigration = world === undefined && /^[^:]+@\d+$/.test(cause)
    const keys = await plan(
      rows,
      await migratedKeys(isMigration ? (own?.characters ?? savedRows(where)) : [], undo),
      undo,
    )
    if (keys.length === 0) return
    if (!values.yes) return console.log('Nothing was changed. To do it, add --yes.')
    const held = await undoRows(database, timer, keys, undo)
    const flags = (['world', 'before', 'reset'] as const).flatMap((flag) =>
      values[flag] ? `${flag}: ${values[flag]}` : [],
    )
    const detail = [`${cause} in ${keys.length - held.length} of ${keys.length} rows`, ...flags].join(', ')
    await recordIn(database).add({ by: OPERATOR, action: 'undo', account, detail })
    const scope = (['account', 'world'] as const)
      .map((flag) => (values[flag] === undefined ? '' : ` --${flag} ${values[flag]}`))
      .join('')
    if (held.length < keys.length)
      console.log(
        `Undid the conversion of ${keys.length - held.length}. To reverse this: npx tickmesh undo ${undoOf(cause)}${scope}`,
      )
    if (held.length > 0)
      throw new ProjectError(
        `Running rooms still use ${held.length} of them, such as ${quoted(held[0])}. Stop their servers, and run this again.`,
      )
  })
  return 0
}

async function list(rows: Rows, beforeMs: number): Promise<string> {
  const byCause = new Map<string, EarlierState[]>()
  for await (const states of rows)
    for (const state of states) {
      const { cause } = state
      if (stateBefore(states, { cause, beforeMs }) !== state) continue
      if (!byCause.has(cause)) byCause.set(cause, [])
      byCause.get(cause)?.push(state)
    }
  if (byCause.size === 0) return 'There is no conversion to undo.'
  const lines = [...byCause].map(([cause, states]) => `${cause}: ${summaryOf(states)}`)
  return `${lines.sort().join('\n')}\n"npx tickmesh undo NAME" shows what undoing one would do.`
}

/** The characters that the old build rejects. Reading all rows needs disk space, and an undo must work without that. */
async function migratedKeys(
  rows: AsyncIterable<Saved> | Iterable<Saved>,
  { cause, resets }: Undo,
): Promise<Set<string>> {
  const keys = new Set<string>()
  try {
    for await (const { key, version } of rows) if (needsMigration(key, version, cause)) keys.add(key)
  } catch (error) {
    if (resets) throw error
    console.warn(`Cannot list the characters created since ${cause}, which the old build rejects: ${messageOf(error)}`)
  }
  return keys
}

/** Prints what the undo would do, and returns the keys of the rows that it changes. */
async function plan(rows: Rows, migrated: ReadonlySet<string>, undo: Undo): Promise<string[]> {
  const found: EarlierState[] = []
  const stranded = new Set(migrated)
  for await (const states of rows) {
    found.push(...[stateBefore(states, undo) ?? []].flat())
    stranded.delete(stateBefore(states, { ...undo, beforeMs: Number.POSITIVE_INFINITY })?.key ?? '')
  }
  if (found.length + stranded.size === 0)
    throw new ProjectError(
      `Nothing is left to undo of "${undo.cause}". "npx tickmesh undo" lists the conversions. --account takes an id, not a name.`,
    )
  if (found.length > 0) console.log(`These go back to their state before ${undo.cause}: ${summaryOf(found)}.`)
  for (const { key, atMs } of found.slice(0, SHOWN_ROWS)) console.log(`  ${quoted(key)} to ${timeOf(atMs)}`)
  if (found.length > SHOWN_ROWS) console.log(`  and ${found.length - SHOWN_ROWS} more`)
  if (stranded.size > 0) {
    console.log(`These have no state from before ${undo.cause}, usually because they were created since:`)
    for (const key of stranded) console.log(`  ${quoted(key)}`)
    console.log(undo.resets ? 'They start from scratch.' : LOCKED_OUT)
  }
  const keys = [...found.map(({ key }) => key), ...(undo.resets ? stranded : [])]
  if (keys.length > 0) console.log(WARNING)
  return keys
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
