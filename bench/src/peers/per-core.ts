/** Searches for the most players with which a server passes the check on one core. */
import { PLAYERS_PER_ROOM } from '../load/load-game.ts'
import { problemOf, type Turn } from './measurement.ts'

export interface PerCore {
  /** 0 if the server held no load that was tried. */
  readonly players: number
  /** What went wrong with the next larger load. */
  readonly limit: string
}

const FULL_CORE = 0.97
const GROWTH = 1.6
/** The search ends when the refused load is at most this many times the held one. */
const PRECISION = 1.08
const MAX_STEPS = 9

function refusalOf(turn: Turn | string): string | undefined {
  if (typeof turn === 'string') return turn
  return turn.cpuShare > FULL_CORE ? 'core full' : problemOf(turn)
}

/** `measure` returns the measurement with this many rooms, or why there is none. */
export async function playersPerCore(
  firstRooms: number,
  minRooms: number,
  measure: (rooms: number) => Promise<Turn | string>,
): Promise<PerCore> {
  let held = 0
  let refused = Number.POSITIVE_INFINITY
  let limit = 'none found'
  let rooms = firstRooms
  for (let step = 0; step < MAX_STEPS && rooms >= minRooms && rooms > held && refused > held * PRECISION; step++) {
    let problem = refusalOf(await measure(rooms))
    // One stall of the machine fails a measurement, and would otherwise decide the result.
    if (problem !== undefined) problem = refusalOf(await measure(rooms))
    if (problem === undefined) held = rooms
    else [refused, limit] = [rooms, problem]
    rooms = Number.isFinite(refused) ? Math.floor((held + refused) / 2) : Math.ceil(held * GROWTH)
  }
  return { players: held * PLAYERS_PER_ROOM, limit }
}
