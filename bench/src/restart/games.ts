import { defineGame, int } from '@tickmesh/shared'
import type { ServedGame } from '../../../tickmesh/src/bots/games-with-bots.ts'

export const STARTERS = ['strike', 'quest', 'crates', 'land'] as const

/** Loads a starter, or `idle`: a game without steps, whose rooms stop ticking. */
export async function loadGame(name: string): Promise<ServedGame> {
  if (name !== 'idle') return import(new URL(`../../../examples/starters/${name}/src/server.ts`, import.meta.url).href)
  return {
    game: defineGame({ id: 'idle', input: {}, entities: { card: { fields: { rank: int(0, 51) } } } }),
    rules: {},
  }
}
