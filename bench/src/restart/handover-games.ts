import { defineGame, int } from '@tickmesh/shared'
import type { ServedGame } from '../../../tickmesh/src/bots/games-with-bots.ts'
import { loadStarter, STARTERS } from './starter.ts'

export const GAMES = [...STARTERS, 'idle'] as const

/** The rooms of the game `idle` have no steps, so they stop ticking. */
export async function loadGame(name: string): Promise<ServedGame> {
  if (name !== 'idle') return loadStarter(name)
  return {
    game: defineGame({ id: 'idle', input: {}, entities: { card: { fields: { rank: int(0, 51) } } } }),
    rules: {},
  }
}
