import {
  COLUMN_ID,
  COLUMN_OWNER,
  type CompiledGame,
  type InputRing,
  SEAT_LEVELS,
  SEAT_PRESENT,
  type Simulation,
} from '@tickmesh/shared/internal'

interface Presser {
  readonly seat: number
  readonly input: { readonly buffer: { readonly counters: Int32Array; readonly ring: InputRing } }
}

/**
 * Marks a seat as taken or free. Also makes all its held inputs neutral, even settings, and sets its team to 0. Its press
 * counters stay: the ids of what steps spawn come from them, and must not repeat for the seat's next player.
 */
export function setPresent(sim: Simulation, seat: number, present: boolean): void {
  const { game, world } = sim
  if (game.teams !== undefined) world.ints[game.teams.base + seat] = 0
  sim.setNeutral(seat)
  sim.inputs.pressTotals[seat] = 0
  world.ints[game.seatBase + SEAT_PRESENT * game.seatRows + seat] = present ? 1 : 0
}

/** Lets a new player's presses count on from those of its seat. */
export function continuePresses({ game, world }: Simulation, { seat, input }: Presser): void {
  for (let press = 0; press < game.presses.length; press++) {
    const at = game.seatBase + (SEAT_LEVELS + game.levels.length + press) * game.seatRows + seat
    input.buffer.counters[press] = world.ints[at] ?? 0
  }
  input.buffer.ring.baseCounters.set(input.buffer.counters)
}

export function isPresent({ game, world }: Simulation, seat: number): boolean {
  return world.ints[game.seatBase + SEAT_PRESENT * game.seatRows + seat] === 1
}

/** Returns one of a seat's held buttons and directions or, in the columns after them, of its press counters. */
export function seatInput(game: CompiledGame, ints: Int32Array, seat: number, column: number): number {
  return ints[game.seatBase + (SEAT_LEVELS + column) * game.seatRows + seat] ?? 0
}

/** Copies a seat's held buttons and directions and its press counters into `row`. */
export function readSeatRow(game: CompiledGame, ints: Int32Array, seat: number, row: Int32Array): void {
  for (let column = 0; column < game.inputWidth; column++) row[column] = seatInput(game, ints, seat, column)
}

/** Removes the entities that a seat owns. With `keep`, they stay without an owner. */
export function releaseEntities(sim: Simulation, seat: number, keep: boolean): void {
  for (const table of sim.world.tables) {
    // Backwards, so that the player's saved fields do not pass through its other entities, and replace their values.
    for (let row = table.count - 1; row >= 0; row--) {
      const view = table.viewAt(row)
      if (view.owner !== seat || !view.alive) continue
      if (keep) view.owner = 0
      else sim.world.despawn(view)
    }
  }
}

/**
 * Lets a seat own these ownerless entities while `run` runs, and then releases them. The seat may be above `maxPlayers`,
 * which no snapshot or copy can hold.
 */
export function lendEntities(
  sim: Simulation,
  seat: number,
  ids: readonly number[],
  keep: boolean,
  run: () => void,
): void {
  const { ints, tables } = sim.world
  const lent = new Set(ids)
  const rows = tables.flatMap((table) => Array.from({ length: table.count }, (_, row) => ({ table, row })))
  const at = ({ table: { type }, row }: (typeof rows)[number], column: number) => type.base + column * type.rows + row
  const own = rows.filter((one) => lent.has(ints[at(one, COLUMN_ID)] ?? 0) && ints[at(one, COLUMN_OWNER)] === 0)
  for (const one of own) ints[at(one, COLUMN_OWNER)] = seat
  run()
  for (const one of own.filter((one) => ints[at(one, COLUMN_OWNER)] === seat)) {
    ints[at(one, COLUMN_OWNER)] = 0
    const view = one.table.viewAt(one.row)
    if (!keep && view.alive) sim.world.despawn(view)
  }
}
