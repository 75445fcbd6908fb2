/**
 * Which games run a late input in its own tick. Only the seat's own entities go back for that, so their steps must not
 * share a tick with anything else. The answer follows from the game's declarations alone.
 */
import type { CompiledGame } from './compiled-game.ts'

export type LateInputObstacle = 'physics' | 'opaque' | 'parentRef' | 'predict'

/** Returns the declaration that ties the steps of different seats together, if there is one. */
export function lateInputObstacle(game: CompiledGame): LateInputObstacle | undefined {
  if (game.physics) return 'physics'
  if (game.opaque) return 'opaque'
  if (game.attachments) return 'parentRef'
  return game.predict === 'own' ? undefined : 'predict'
}

export function runsLateInputs(game: CompiledGame): boolean {
  return lateInputObstacle(game) === undefined
}
