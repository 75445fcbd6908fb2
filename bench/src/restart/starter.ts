import type { ServedGame } from '../../../tickmesh/src/bots/games-with-bots.ts'

export const STARTERS = ['strike', 'quest', 'crates', 'land'] as const

export function loadStarter(name: string): Promise<ServedGame> {
  return import(new URL(`../../../examples/starters/${name}/src/server.ts`, import.meta.url).href)
}
