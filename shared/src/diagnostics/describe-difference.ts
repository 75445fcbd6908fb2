/** The texts with which the sync tests of server and client name a difference. */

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

/** `at` is the result of `firstDifference` for the worlds `a` and `b`. `store` has the blocks of both. */
export function describeDifferenceAt(
  at: number,
  game: CompiledGame,
  a: Int32Array,
  b: Int32Array,
  store?: CollectionBlockStore,
): string | undefined {
  if (at < 0) return undefined
  const column = game.blocks?.columns.find(({ rows, offset }) => at >= offset && at < offset + rows)
  if (!column) return `${placeOf(game, a, at)}: ${a[at]} and ${b[at]} (raw)`
  return (store && describeCellDiff(game, store, column, at, a, b)) ?? placeOf(game, a, at)
}

export function explainDifference(
  side: 'server' | 'client',
  tick: number,
  difference: string,
): [problem: string, remedy: string] {
  return [
    `the ${side} computed tick ${tick} twice, and the results differ in ${difference}.`,
    'Keep all state in fields or grids, and take time and randomness from the ctx of a step.',
  ]
}

export function notDeterministic(side: 'server' | 'client', tick: number, difference: string): NetError {
  return new NetError('NON_DETERMINISTIC', ...explainDifference(side, tick, difference))
}

/** Turns the events and commands of a tick into a text, for comparing them. */
export function describeEffects({ events, commands }: Simulation, tick: number): string {
  const from = events.at(tick, 0)
  const made = events.ints.subarray(from, from + events.count(tick) * events.stride)
  return `${made.join()};${commands.length === 0 ? '' : JSON.stringify(commands)}`
}
