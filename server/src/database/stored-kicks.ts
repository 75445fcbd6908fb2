/** Lists and lifts the kicks in a saved world. The world is not converted, and no code of the game runs. */
import { NetError } from '@tickmesh/shared'
import { messageOf } from '@tickmesh/shared/internal'
import { peopleIn, withRows } from '../features/worlds/erased-seats.ts'
import { keyframeOf, packWorld } from '../features/worlds/stored-world.ts'
import type { Kick } from '../room/api/rules-api.ts'
import { packNotes, unpackNotes } from '../room/backup/state-change-codec.ts'
import { KICKS, listedKick } from '../room/seats/kicks-state.ts'
import type { Requests } from '../store/database.ts'
import { splitKey } from '../store/row-key.ts'
import type { Silence, WorldState, Written } from '../store/store-api.ts'
import { IN_PIECES } from '../store/world-pieces.ts'
import type { TickTimer } from '../tick/tick-timer.ts'
import { rewriteOnce } from './admin-save-edits.ts'
import { runInSlices, textOf } from './read-stored-world.ts'

export interface StoredWorld {
  readonly database: Requests
  readonly timer: TickTimer
  readonly key: string
}

/** With `isHeld`, a room has the world, or had it when its server crashed. */
export async function listStoredKicks(stored: StoredWorld): Promise<{ kicks: Kick[]; isHeld: boolean }> {
  const { database, key } = stored
  const row = await database.request('history', { key })
  const state = row === null ? undefined : stateOf(key, row.now)
  const kicks = state === undefined ? [] : (await read(stored, state)).kicks
  return { kicks: kicks.map(listedKick), isHeld: row?.isHeld === true }
}

/**
 * Lifts one kick, or all. It holds the world's row meanwhile, so a room wakes either before or after. Unless `isDone`,
 * a room has the row, or may have read it too early: look for that room, and try again.
 */
export async function liftStoredKicks(stored: StoredWorld, id: string | undefined, silence: Silence) {
  const { database, timer, key } = stored
  let lifted: Kick[] = []
  let isStale = false
  async function contentOf(_key: string, now: Written): Promise<undefined> {
    const state = stateOf(key, now)
    if (state === undefined) return
    const { world, notes, kicks } = await read(stored, state)
    const kept = kicks.filter((kick) => id !== undefined && listedKick(kick).id !== id)
    if (kept.length === kicks.length) return
    const content = await runInSlices(timer, packWorld({ ...world, session: packNotes(withRows(notes, KICKS, kept)) }))
    // An erasure also rewrites a row that is held. An ordinary save would bring the erased names back.
    isStale = !(await database.request('replaceWorld', { ...state, content }))
    if (!isStale) lifted = kicks.filter((kick) => !kept.includes(kick)).map(listedKick)
  }
  const locked = await rewriteOnce(database, [key], { isQuiet: true, contentOf }, silence)
  return { lifted, isDone: locked.length === 0 && !isStale }
}

function stateOf(key: string, { version, data }: Written): WorldState | undefined {
  return data === null ? undefined : { key, serial: 0, version, data }
}

async function read({ database, timer, key }: StoredWorld, state: WorldState) {
  const unreadable = (cause: string) =>
    new NetError(
      'BAD_STATE',
      `the saved world of "${splitKey(key).id}" cannot be read: ${cause}.`,
      'It stays as it is.',
    )
  if (state.version > IN_PIECES) throw unreadable('a newer Tickmesh has saved it')
  const world = await runInSlices(timer, keyframeOf(await textOf(database, state))).catch((error: unknown) => {
    throw unreadable(messageOf(error))
  })
  const notes = unpackNotes(world.session)
  if (notes === undefined) throw unreadable('it is damaged')
  return { world, notes, kicks: peopleIn(notes).kicks }
}
