/** A copy of a room's world, from which `checkGame` computes the same ticks again and again. */

import { SeededRandom } from '@tickmesh/shared'
import {
  COLUMN_ID,
  type CollectionBlockStore,
  type CompiledEntity,
  type CompiledGame,
  copyBlocks,
  fromRaw,
  HEADER_COUNTS,
  hash32,
  SEAT_LEVELS,
  SEAT_PRESENT,
  SecretDraws,
  type SecretSource,
  Simulation,
} from '@tickmesh/shared/internal'

const PRESS_CHANCE = 0.2
const HOLD_TICKS = 8
/** Each repeat of a tick must draw the same. */
const FIXED_SECRETS: SecretSource = { bitsAt: (tick, entity, index) => hash32(0, tick, entity, index) | 0 }

/** A field in which two moments differ. */
export interface Difference {
  /** The part of the game, such as `entities.hero.x`. */
  readonly where: string
  /** Such as `hero.x of entity 3 is 104 instead of 101`. */
  readonly text: string
}

export class WorldCheckpoint {
  readonly level: object | undefined
  readonly #game: CompiledGame
  readonly #ints: Int32Array
  readonly #blocks: CollectionBlockStore | undefined
  readonly #opaque: Uint8Array | undefined

  constructor({ game, world, context }: Simulation) {
    world.settle()
    this.#game = game
    this.#ints = world.ints.slice()
    this.#blocks = game.blocks?.createStore()
    if (this.#blocks && world.blocks) copyBlocks(this.#blocks, world.blocks)
    this.level = world.level
    this.#opaque = game.opaque?.save(context.opaque).slice()
  }

  /**
   * Returns a simulation that goes on from here, with the functions of `code`: the game, or another copy of it. A client
   * predicts for the first player. It gets no opaque state, unless `hasOpaque` is true.
   */
  resume(code: CompiledGame, side: 'server' | 'client', hasOpaque = side === 'server'): Simulation {
    const game = withFunctionsOf(code, this.#game)
    const secrets = side === 'server' ? new SecretDraws(FIXED_SECRETS) : undefined
    const snapshots = { find: () => undefined }
    const sim = new Simulation(game, { side, development: false, snapshots, eventTicks: 1, secrets })
    if (this.#blocks && sim.world.blocks) copyBlocks(sim.world.blocks, this.#blocks)
    sim.world.load(this.#ints)
    sim.world.level = this.level
    if (hasOpaque && this.#opaque !== undefined) game.opaque?.load(sim.context.opaque, this.#opaque.slice())
    if (side === 'client') sim.seat = seatsOf(sim)[0] ?? 0
    return sim
  }

  /** The first place where this moment is not like the `expected` one. */
  differenceFrom(expected: WorldCheckpoint): Difference | undefined {
    const [ints, others] = [this.#comparable(), expected.#comparable()]
    const blockOffsets = new Set(this.#game.blocks?.columns.map(({ offset }) => offset))
    for (const type of this.#game.entities) {
      const difference = differenceIn(type, ints, others, blockOffsets)
      if (difference !== undefined) return difference
    }
    return undefined
  }

  /** Two stores give the same list different handles, but the same hash. */
  #comparable(): Int32Array {
    return this.#blocks?.withHashes(this.#ints).slice() ?? this.#ints
  }
}

/**
 * Computes half a second with random inputs, which depend only on the tick. Returns the moment after it. A `step` of the
 * caller may change the inputs first.
 */
export function playOn(sim: Simulation, step = (_sim: Simulation, tick: number) => sim.step(tick)): WorldCheckpoint {
  const { game, world } = sim
  const random = new SeededRandom(world.tick)
  const seats = sim.seat === 0 ? seatsOf(sim) : [sim.seat]
  const players = seats.map((seat) => ({ seat, row: new Int32Array(game.inputWidth) }))
  try {
    for (let done = 0; done < game.tickRate / 2; done++) {
      sim.inputs.clear()
      for (const { seat, row } of players) {
        if (done % HOLD_TICKS === 0) row.set(game.levels.map(({ field }) => random.int(field.rawMin, field.rawMax)))
        for (let at = game.levels.length; at < game.levels.length + game.presses.length; at++) {
          const counter = world.ints[game.seatBase + (SEAT_LEVELS + at) * game.seatRows + seat] ?? 0
          row[at] = counter + (random.next() < PRESS_CHANCE ? 1 : 0)
        }
        sim.setLevels(seat, row, 0)
        sim.applyPresses(seat, row, 0)
      }
      step(sim, world.tick + 1)
    }
  } catch {
    // No rules run here, so a step may meet a world that no match has. The same world makes it throw in the same place.
  }
  return new WorldCheckpoint(sim)
}

function seatsOf({ game, world }: Simulation): number[] {
  const seats = Array.from({ length: game.maxPlayers }, (_, n) => n + 1)
  return seats.filter((seat) => world.ints[game.seatBase + SEAT_PRESENT * game.seatRows + seat] !== 0)
}

/** A store of lists and grids works only with the types of the game that made it, so `game` keeps its types. */
function withFunctionsOf(code: CompiledGame, game: CompiledGame): CompiledGame {
  const entities = game.entities.map((type) => {
    const { step, motion } = code.entities[type.index] ?? type
    return { ...type, step, motion }
  })
  const { step, predict, opaque, physics } = code
  return { ...game, entities, step, predict, opaque, physics }
}

function differenceIn(
  type: CompiledEntity,
  ints: Int32Array,
  expected: Int32Array,
  blockOffsets: ReadonlySet<number>,
): Difference | undefined {
  const { name, index, base, rows } = type
  const [count = 0, expectedCount] = [ints[HEADER_COUNTS + index], expected[HEADER_COUNTS + index]]
  if (count !== expectedCount)
    return { where: `entities.${name}`, text: `the number of ${name} is ${count} instead of ${expectedCount}` }
  for (const { name: fieldName, field, offset } of type.fields) {
    for (let row = 0; row < count; row++) {
      if (ints[offset + row] === expected[offset + row]) continue
      if (type.grid !== undefined) return { where: `grids.${name}`, text: `the grid ${name} has other cells` }
      const valueIn = (world: Int32Array) => JSON.stringify(fromRaw(field, world[offset + row] ?? 0))
      const values =
        blockOffsets.has(offset) || field.timer ? 'differs' : `is ${valueIn(ints)} instead of ${valueIn(expected)}`
      const id = ints[base + COLUMN_ID * rows + row]
      return { where: `entities.${name}.${fieldName}`, text: `${name}.${fieldName} of entity ${id} ${values}` }
    }
  }
  return undefined
}
