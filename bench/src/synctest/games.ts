/** The games that the determinism test can play: two by name, any other by the path of its module. */
import { resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { Rules } from '@tickmesh/server'
import type { Game, Shape } from '@tickmesh/shared'
import type { Bots } from 'tickmesh'
import { duel, duelRules } from '../lab/duel.ts'

export interface PlayedGame {
  readonly game: Game<Shape>
  readonly rules: Rules<Shape>
  readonly bots?: Bots<Shape>
}

const ARENA = '../../../examples/arena/src'

export async function loadArena(): Promise<PlayedGame> {
  const { arena } = await import(new URL(`${ARENA}/game.ts`, import.meta.url).href)
  const { arenaRules } = await import(new URL(`${ARENA}/rules.ts`, import.meta.url).href)
  return { game: arena, rules: arenaRules({ spawns: 'duel' }) }
}

const GAMES: Readonly<Record<string, () => Promise<PlayedGame>>> = {
  arena: loadArena,
  duel: async () => ({ game: duel as unknown as Game<Shape>, rules: duelRules as unknown as Rules<Shape> }),
}

export const gameNames = Object.keys(GAMES)

/**
 * Loads a game by name, or from a module that exports `game` and `rules`. Its path is relative to the working
 * directory. Returns undefined if there is no such game.
 */
export async function loadGame(name: string): Promise<PlayedGame | undefined> {
  if (Object.hasOwn(GAMES, name)) return GAMES[name]?.()
  if (!/\.[cm]?[jt]s$/.test(name)) return undefined
  const { game, rules, bots } = await import(pathToFileURL(resolve(name)).href)
  return game === undefined || rules === undefined ? undefined : { game, rules, bots }
}
