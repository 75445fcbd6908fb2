import type { GameWithRules } from '@tickmesh/server/rules'
import { type Game, NetError, type Shape } from '@tickmesh/shared'
import { checkOptions } from '@tickmesh/shared/internal'
import type { Bots } from './define-bots.ts'

/** One of the games of a server. */
export interface ServedGame extends GameWithRules {
  /** What `defineBots` returned for this game. */
  readonly bots?: object | undefined
}

/** The games that have bots. Throws BAD_ARGUMENT if `bots` is something else. */
export function gamesWithBots(games: readonly ServedGame[]): { readonly game: Game; readonly bots: Bots<Shape> }[] {
  checkOptions('serve.games', games)
  return games.flatMap(({ game, bots }) => {
    checkOptions('defineBots', bots)
    if (bots === undefined) return []
    const { play, fill } = bots as Bots<Shape>
    if (typeof play === 'function' && typeof fill === 'number') return [{ game, bots: bots as Bots<Shape> }]
    throw new NetError(
      'BAD_ARGUMENT',
      '`bots` of `serve` has no `play` or no `fill`.',
      'Pass what `defineBots(game, { fill, play })` returns.',
    )
  })
}
