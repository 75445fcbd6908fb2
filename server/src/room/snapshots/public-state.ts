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
  const { entities, levels, seatBase, seatRows } = game
  if (a[HEADER_SEED] !== b[HEADER_SEED] || differ(a, b, HEADER_COUNTS, entities.length)) return true
  if (differ(a, b, seatBase + SEAT_PRESENT * seatRows, seatRows)) return true
  for (let n = 0; n < levels.length; n++) {
    const isSent = levels[n]?.shared === true && levels[n]?.isPublic === true
    if (isSent && differ(a, b, seatBase + (SEAT_LEVELS + n) * seatRows, seatRows)) return true
  }
  for (let index = 0; index < entities.length; index++) {
    const { base, rows, columns, fields } = entities[index] as CompiledEntity
    for (let column = 0; column < columns; column++) {
      const isPublic = column < BUILT_IN_COLUMNS || fields[column - BUILT_IN_COLUMNS]?.field.visibility === 'public'
      if (isPublic && differ(a, b, base + column * rows, a[HEADER_COUNTS + index] ?? 0)) return true
    }
  }
  return false
}

function differ(a: Int32Array, b: Int32Array, start: number, length: number): boolean {
  for (let at = start; at < start + length; at++) if (a[at] !== b[at]) return true
  return false
}
