/** The dice game of the waiting players, for a server that keeps it in an object. It imports no framework. */

export const PLAYERS_PER_TABLE = 4
/** A player who does not roll for this long loses its turn. */
export const TURN_MS = 15_000

/** Seats count from 0. `rolls` counts all rolls of the room, so it tells the bench which roll a state contains. */
export interface DiceState {
  turn: number
  dice: number
  rolls: number
  readonly points: { [seat: number]: number }
}

export function passOn(state: Pick<DiceState, 'turn'>): void {
  state.turn = (state.turn + 1) % PLAYERS_PER_TABLE
}

/** Returns false, and changes nothing, if it is not the turn of `seat`. */
export function roll(state: DiceState, seat: number): boolean {
  if (seat !== state.turn) return false
  state.dice = 1 + Math.floor(6 * Math.random())
  state.points[seat] = (state.points[seat] ?? 0) + state.dice
  state.rolls++
  passOn(state)
  return true
}
