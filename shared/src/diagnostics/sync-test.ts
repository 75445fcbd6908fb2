/**
 * The sync test finds game code that is not deterministic: it computes a tick twice from the same state, and names what
 * differs.
 */

import type { CollectionBlockStore } from '../blocks/collection-block-store.ts'
import { NetError } from '../errors/error.ts'
import {
  BUILT_IN_COLUMNS,
  COLUMN_ID,
  type CompiledEntity,
  type CompiledGame,
  HEADER_COUNTS,
  SEAT_LEVELS,
  SEAT_PRESENT,
} from '../game/compiled-game.ts'
import type { Simulation } from '../sim/simulation.ts'
import { firstDifference, saveWorld } from '../world/copy-and-compare.ts'
import { describeCellDiff } from './describe-cell-diff.ts'

const BUILT_IN = ['id', 'owner', 'flags']

function seatColumnName(game: CompiledGame, column: number): string {
  if (column === SEAT_PRESENT) return 'presence'
  if (game.seatBase + column * game.seatRows === game.teams?.base) return 'team'
  const level = game.levels[column - SEAT_LEVELS]
  if (level !== undefined) return `input ${level.part === '' ? level.name : `${level.name}.${level.part}`}`
  return `presses of ${game.presses[column - SEAT_LEVELS - game.levels.length]?.name}`
}

function tablePlace(type: CompiledEntity, ints: Int32Array, at: number): string {
  const column = Math.floor((at - type.base) / type.rows)
  const row = (at - type.base) % type.rows
  if (type.grid !== undefined) return `the grid ${type.name}`
  const field = column < BUILT_IN_COLUMNS ? BUILT_IN[column] : type.fields[column - BUILT_IN_COLUMNS]?.name
  return `${type.name}.${field} of entity ${ints[type.base + COLUMN_ID * type.rows + row]}`
}

function placeOf(game: CompiledGame, ints: Int32Array, at: number): string {
  if (at < HEADER_COUNTS) return `header ${at}`
  if (at < game.seatBase) return `number of ${game.entities[at - HEADER_COUNTS]?.name}`
  const type = game.entities.find(({ base, columns, rows }) => at >= base && at < base + columns * rows)
  if (type !== undefined) return tablePlace(type, ints, at)
  const column = Math.floor((at - game.seatBase) / game.seatRows)
  return `${seatColumnName(game, column)} of seat ${(at - game.seatBase) % game.seatRows}`
}

/**
 * Names the first place where two worlds of a game differ, with both raw values. Undefined if they are equal. `store` has
 * the blocks of both. The integers before `start` are not compared.
 */
export function describeDifference(
  game: CompiledGame,
  a: Int32Array,
  b: Int32Array,
  store?: CollectionBlockStore,
  start = 0,
): string | undefined {
  const at = firstDifference(game, a, b, start)
  if (at < 0) return undefined
  const column = game.blocks?.columns.find(({ rows, offset }) => at >= offset && at < offset + rows)
  if (!column) return `${placeOf(game, a, at)}: ${a[at]} and ${b[at]} (raw)`
  return (store && describeCellDiff(game, store, column, at, a, b)) ?? placeOf(game, a, at)
}

export function notDeterministic(side: 'server' | 'client', tick: number, difference: string): NetError {
  const problem = `the ${side} computed tick ${tick} twice, and the results differ in ${difference}.`
  return new NetError(
    'NON_DETERMINISTIC',
    problem,
    'Keep all state in fields or grids, and take time and randomness from the ctx of a step.',
  )
}

/** Turns the events and commands of a tick into a text, for comparing them. */
export function describeEffects({ events, commands }: Simulation, tick: number): string {
  const from = events.at(tick, 0)
  const made = events.ints.subarray(from, from + events.count(tick) * events.stride)
  return `${made.join()};${commands.length === 0 ? '' : JSON.stringify(commands)}`
}

export class SyncTest {
  private readonly sim: Simulation
  private readonly before: Int32Array
  private readonly first: Int32Array

  constructor(sim: Simulation) {
    this.sim = sim
    this.before = new Int32Array(sim.game.worldInts)
    this.first = new Int32Array(sim.game.worldInts)
  }

  /**
   * Computes a tick like `Simulation.step`, but twice. Throws NON_DETERMINISTIC with the field and the entity if the
   * results differ.
   */
  step(tick: number): void {
    const { sim, before, first } = this
    const { opaque } = sim.game
    sim.settle()
    saveWorld(sim.world, before)
    const saved = opaque?.save(sim.context.opaque)
    sim.step(tick)
    saveWorld(sim.world, first)
    const effects = describeEffects(sim, tick)
    sim.world.load(before)
    if (opaque !== undefined && saved !== undefined) opaque.load(sim.context.opaque, saved)
    sim.step(tick)
    const difference =
      describeDifference(sim.game, first, sim.world.ints, sim.world.blocks) ??
      (describeEffects(sim, tick) === effects ? undefined : 'its events or commands')
    if (difference !== undefined) throw notDeterministic('server', tick, difference)
  }
}
