/** The dice game of the waiting players, for servers that keep it in an object. It imports no framework. */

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

function newDiceState(): DiceState {
  return { turn: 0, dice: 0, rolls: 0, points: Array.from({ length: PLAYERS_PER_TABLE }, () => 0) }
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

/** What a hand-written server sends. `seat` and `points` are those of the player who has rolled. */
export interface DiceChange {
  readonly turn: number
  readonly dice: number
  readonly rolls: number
  readonly seat: number
  readonly points: number
}

/** One room, with the time limit of its turns. It has no ticks. */
export class DiceTable {
  readonly state = newDiceState()
  seats = 0
  private readonly publish: (change: DiceChange) => void
  private limit: NodeJS.Timeout | undefined

  constructor(publish: (change: DiceChange) => void) {
    this.publish = publish
  }

  roll(seat: number): void {
    if (roll(this.state, seat)) this.beginTurn(seat)
  }

  private beginTurn(lastSeat: number): void {
    const { turn, dice, rolls, points } = this.state
    this.publish({ turn, dice, rolls, seat: lastSeat, points: points[lastSeat] ?? 0 })
    clearTimeout(this.limit)
    this.limit = setTimeout(() => {
      passOn(this.state)
      this.beginTurn(turn)
    }, TURN_MS)
  }
}

/** The rooms of a server. They never end, because a server of this workload lives for one measurement. */
export class DiceTables {
  private readonly tables = new Map<string, DiceTable>()
  private readonly open: (room: string) => DiceTable

  constructor(open: (room: string) => DiceTable) {
    this.open = open
  }

  join(room: string): { table: DiceTable; seat: number } {
    const table = this.tables.get(room) ?? this.open(room)
    this.tables.set(room, table)
    return { table, seat: table.seats++ }
  }

  counts(): { rooms: number; players: number } {
    let players = 0
    for (const { seats } of this.tables.values()) players += seats
    return { rooms: this.tables.size, players }
  }
}
