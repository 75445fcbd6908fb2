/** The part of a world that all clients get. What a client gets, and when, may depend on this part, but not on the secrets of others. */
import {
  BUILT_IN_COLUMNS,
  type CompiledEntity,
  type CompiledGame,
  HEADER_COUNTS,
  HEADER_SEED,
  SEAT_LEVELS,
  SEAT_PRESENT,
} from '@tickmesh/shared/internal'

/** True if the game has a field or an input that not all clients get. */
export function hasSecrets(game: CompiledGame): boolean {
  return declaresSecrets(game) || game.levels.some((level) => !level.isPublic)
}

/** True if the game declares a hidden field, a `privateInput` or a private state. */
export function declaresSecrets({ entities, levels, state }: CompiledGame): boolean {
  const hasHidden = ({ fields }: CompiledEntity) => fields.some(({ field }) => field.visibility !== 'public')
  return state !== undefined || entities.some(hasHidden) || levels.some((level) => level.private)
}

/** Both worlds must be settled, and their lists, texts and grids must be in the same store. */
export function differInPublic(game: CompiledGame, a: Int32Array, b: Int32Array): boolean {
  return findPublicDifference(game, a, b) >= 0
}

/** Returns the index of a public integer in which the worlds differ, or -1. It prefers the fields of entities. */
export function findPublicDifference(game: CompiledGame, a: Int32Array, b: Int32Array): number {
  const { entities, levels, seatBase, seatRows } = game
  let at = -1
  for (let index = 0; at < 0 && index < entities.length; index++) {
    const { base, rows, columns, fields } = entities[index] as CompiledEntity
    for (let column = 0; at < 0 && column < columns; column++) {
      const isPublic = column < BUILT_IN_COLUMNS || fields[column - BUILT_IN_COLUMNS]?.field.visibility === 'public'
      if (isPublic) at = findDifference(a, b, base + column * rows, a[HEADER_COUNTS + index] ?? 0)
    }
  }
  if (at < 0) at = findDifference(a, b, HEADER_SEED, 1)
  if (at < 0) at = findDifference(a, b, HEADER_COUNTS, entities.length)
  if (at < 0) at = findDifference(a, b, seatBase + SEAT_PRESENT * seatRows, seatRows)
  for (let n = 0; at < 0 && n < levels.length; n++) {
    const isSent = levels[n]?.shared === true && levels[n]?.isPublic === true
    if (isSent) at = findDifference(a, b, seatBase + (SEAT_LEVELS + n) * seatRows, seatRows)
  }
  return at
}

function findDifference(a: Int32Array, b: Int32Array, start: number, length: number): number {
  for (let at = start; at < start + length; at++) if (a[at] !== b[at]) return at
  return -1
}
