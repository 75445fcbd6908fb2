import type { CompiledGame } from './compiled-game.ts'

/** True for a game without entities, grids and inputs, such as a card game. Its clients predict and interpolate nothing. */
export function isMessageOnly({ entities, inputWidth }: Pick<CompiledGame, 'entities' | 'inputWidth'>): boolean {
  return entities.length === 0 && inputWidth === 0
}
