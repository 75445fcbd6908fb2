/** Reads a saved world outside of its room, on a server whose other rooms go on ticking. */
import type { IncrementalWork } from '@tickmesh/shared/internal'
import type { Requests } from '../store/database.ts'
import type { WorldState } from '../store/store-api.ts'
import { piecesOf } from '../store/world-pieces.ts'
import type { TickTimer } from '../tick/tick-timer.ts'

/** Ticks get their turn after this many steps of reading one world. */
const STEPS_AT_ONCE = 64

/** Returns the empty string if pieces are missing. */
export async function textOf(database: Requests, state: WorldState): Promise<string> {
  const pieces = piecesOf(state)
  if (pieces === undefined) return state.data
  let text = ''
  for (let at = 0; at < pieces.count; at++) {
    const piece = await database.request('worldPiece', { key: state.key, chain: pieces.chain, at })
    if (piece !== null) text += piece
    // A save has replaced the chain meanwhile, or the world is damaged.
    else return textOfNewer(database, state)
  }
  return text
}

async function textOfNewer(database: Requests, { key, serial, data }: WorldState): Promise<string> {
  const now = serial === 0 ? (await database.request('history', { key }))?.now : undefined
  return !now?.data || now.data === data ? '' : textOf(database, { key, serial, ...now, data: now.data })
}

export async function runInSlices<Done>(timer: TickTimer, work: IncrementalWork<Done>): Promise<Done> {
  for (let steps = 1; ; steps++) {
    const step = work.next()
    if (step.done === true) return step.value
    if (steps % STEPS_AT_ONCE === 0) await new Promise<void>((resolve) => timer.wakeAt(timer.nowMs(), resolve))
  }
}
