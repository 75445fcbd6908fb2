/** Puts characters and worlds back to the state before a conversion. */
import { runToCompletion } from '@tickmesh/shared/internal'
import { wakeOfText } from '../features/worlds/stored-world.ts'
import type { Requests } from '../store/database.ts'
import { isPlayerKey, playerKey, splitKey, WORLD_PREFIX } from '../store/row-key.ts'
import type { EarlierState } from '../store/store-api.ts'
import type { TickTimer } from '../tick/tick-timer.ts'
import { type Rewrite, rewriteRows } from './admin-save-edits.ts'

export interface Undo {
  /** The conversion's name, such as `main@2`. */
  readonly cause: string
  /** Conversions from this time on stay. */
  readonly beforeMs: number
  /** Also empties the characters that have no state from before the migration. */
  readonly resets?: boolean | undefined
}

const PAGE_ROWS = 500
const MIGRATION = /^([\w.-]+)@(\d+)$/

/** An undo is a conversion, too, so it can be undone. */
export const undoOf = (cause: string): string => `undo:${cause}`

/** Yields the earlier states of each row that has some, of all rows, or of those of one account or one room. */
export async function* statesByRow(
  database: Requests,
  { account, world }: { readonly account?: string | undefined; readonly world?: string | undefined },
): AsyncGenerator<readonly EarlierState[]> {
  if (account !== undefined) {
    const { earlier = [] } = await database.request('exportAccount', { account })
    for (const key of new Set(earlier.map((state) => state.key))) yield await statesOf(database, key)
    return
  }
  for (let from = world === undefined ? '' : WORLD_PREFIX; ;) {
    const rows = Map.groupBy(await database.request('earlierStates', { from, limit: PAGE_ROWS }), ({ key }) => key)
    for (const [key, states] of rows) {
      if (world === undefined || splitKey(key).id === world) yield states
      from = `${key}\x01`
    }
    if (rows.size < PAGE_ROWS) return
  }
}

/** Returns the row's state before the conversion. Undefined if the conversion has not touched the row, or is undone. */
export function stateBefore(states: readonly EarlierState[], { cause, beforeMs }: Undo): EarlierState | undefined {
  const isUndone = (after: number, name: string): boolean =>
    states.some((later) => later.serial > after && later.cause === undoOf(name) && !isUndone(later.serial, later.cause))
  const state = states.findLast((one) => one.atMs < beforeMs && includes(one, cause))
  return state === undefined || isUndone(state.serial, cause) ? undefined : state
}

/** A character that went from version 0 to 3 in one step has passed `main@2`, too. */
function includes(state: EarlierState, cause: string): boolean {
  const [asked, made] = [cause, state.cause].map((name) => MIGRATION.exec(name))
  if (!isPlayerKey(state.key) || !asked || !made || asked[1] !== made[1]) return state.cause === cause
  return state.cause === cause || (state.version < Number(asked[2]) && Number(asked[2]) < Number(made[2]))
}

/** Whether a build without the migration `cause` rejects this row. */
export function needsMigration(key: string, version: number, cause: string): boolean {
  const [, name = '', number] = MIGRATION.exec(cause) ?? []
  return key.startsWith(playerKey(name, '')) && Number(number) > 0 && version >= Number(number)
}

/** A player whose character is in a room is removed first. Returns the keys of the rows that rooms did not give up. */
export async function undoRows(
  database: Requests,
  timer: TickTimer,
  keys: readonly string[],
  undo: Undo,
): Promise<readonly string[]> {
  const conversion = undoOf(undo.cause)
  const refilled = new Set<string>()
  const contentOf: Rewrite['contentOf'] = async (key, now) => {
    // The row may have changed since the plan was made. Now it cannot.
    const state = stateBefore(await statesOf(database, key), undo)
    if (state === undefined && undo.resets && needsMigration(key, now.version, undo.cause))
      return { version: 0, data: null, conversion, boards: { name: '', scores: {} } }
    const earlier = state && (await database.request('earlierContent', { key, serial: state.serial }))
    if (!earlier) return undefined
    if (now.data === null) refilled.add(key)
    const scores = Object.fromEntries(earlier.scores.map(({ board, score }) => [board, score]))
    const boards = { name: earlier.scores[0]?.name ?? '', scores }
    const content = { version: earlier.version, data: earlier.data, conversion, boards }
    if (isPlayerKey(key)) return content
    // The world's time goes on from that state. A world in pieces finds its next timer when it wakes.
    const wake = runToCompletion(wakeOfText(earlier.data))
    return { ...content, wake: wake === undefined ? { ageMs: 0, inMs: 0 } : wake }
  }
  const locked = await rewriteRows(database, timer, keys, { contentOf })
  // The replaced state marks an undo as done, but an empty row leaves none. A second write does.
  return [...new Set([...locked, ...(await rewriteRows(database, timer, [...refilled], { contentOf }))])]
}

async function statesOf(database: Requests, key: string): Promise<readonly EarlierState[]> {
  return (await database.request('earlierStates', { from: key, limit: 1 })).filter((state) => state.key === key)
}
