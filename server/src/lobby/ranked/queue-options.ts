/** Checks the option `lobby.queues` against the games of the server. */
import { type Game, NetError } from '@tickmesh/shared'
import { isLobbyChannel } from '@tickmesh/shared/internal'
import type { LobbyOptions } from '../lobby-options.ts'
import { MAX_RANKED_PLAYERS, type Pool } from '../matchmaking/queue-messages.ts'

export type QueueGames = readonly Pick<Game, 'id' | 'maxPlayers'>[]

export interface Queue {
  readonly gameId: string
  readonly pool: Omit<Pool, 'version'>
}

/** Throws BAD_ARGUMENT. */
export function checkedQueues(queues: LobbyOptions['queues'], games: QueueGames): ReadonlyMap<string, Queue> {
  const checked = new Map<string, Queue>()
  for (const [queue, options] of Object.entries(queues ?? {})) {
    const wrong = (problem: string, remedy: string) =>
      new NetError('BAD_ARGUMENT', `the queue "${queue}" ${problem}.`, remedy)
    const { game: gameId = games[0]?.id, teams, size } = { ...options }
    const game = games.find(({ id }) => id === gameId)
    if (!isLobbyChannel(queue)) throw wrong('has no valid name', 'Use 1 to 64 letters, digits, ":", "_" and "-".')
    if (game === undefined)
      throw wrong(`is for the game "${gameId}"`, `Name a game of this server: ${games.map(({ id }) => id).join(', ')}.`)
    const max = Math.min(game.maxPlayers, MAX_RANKED_PLAYERS)
    if (!Number.isInteger(teams) || !Number.isInteger(size) || teams < 2 || size < 1 || teams * size > max)
      throw wrong(`has ${teams} teams of ${size}`, `Use at least 2 teams of 1, and at most ${max} players in all.`)
    checked.set(queue, { gameId: game.id, pool: { queue, teams, size } })
  }
  return checked
}
