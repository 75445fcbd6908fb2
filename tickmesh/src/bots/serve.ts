/** `serve` of `tickmesh/server`. The server's own package has no clients, and so no bots. */

import { type Rules, type ServeOptions, type Server, serve as serveRooms } from '@tickmesh/server'
import type { InnerOptions, WithRoutes } from '@tickmesh/server/internal'
import { type Game, NetError, type Shape } from '@tickmesh/shared'
import type { Bots } from './define-bots.ts'
import { gamesWithBots, type ServedGame } from './games-with-bots.ts'

/**
 * Starts a server for a game. Resolves when the server accepts connections. Throws PORT_IN_USE if the port is taken.
 *
 *     const server = await serve(game, rules, { port: 8080, bots })
 *
 * `bots` come from `defineBots`, and play in each room with a human player.
 */
export function serve<S extends Shape>(
  game: Game<S>,
  rules: Rules<S>,
  options?: ServeOptions &
    WithRoutes & {
      /** The game's bots, from `defineBots`. */
      readonly bots?: Bots<S> | undefined
    },
): Promise<Server<S>>
/**
 * Starts a server for up to eight games, between which players can travel.
 *
 *     const server = await serve([{ game: town, rules: townRules }, { game: cave, rules: caveRules, bots }], { port: 8080 })
 */
export function serve(games: readonly ServedGame[], options?: ServeOptions & WithRoutes): Promise<Server>
export function serve(
  given: Game | readonly ServedGame[],
  second?: object,
  { bots, ...options }: ServeOptions & Pick<ServedGame, 'bots'> = {},
): Promise<object> {
  return isList(given) ? serveAll(given, second) : serveAll([{ game: given, rules: second as object, bots }], options)
}

const isList: (given: unknown) => given is readonly ServedGame[] = Array.isArray

async function serveAll(all: readonly ServedGame[], options: ServeOptions = {}): Promise<Server> {
  const [first, ...games] = all
  if (first === undefined || all.some((one) => one?.game === undefined))
    throw new NetError(
      'BAD_ARGUMENT',
      '`serve` got no game, or a list with something else.',
      'Pass [{ game, rules }, …].',
    )
  for (const { game } of all) await game.physics?.loading()
  const withBots = gamesWithBots(all)
  const loaded = withBots.length === 0 ? undefined : await import('./serve-bots.ts')
  const inner: InnerOptions = { ...options, games }
  const server = await serveRooms(first.game, first.rules as Rules, inner)
  for (const { game, bots } of withBots) loaded?.serveBots(game, server, bots)
  return server
}
