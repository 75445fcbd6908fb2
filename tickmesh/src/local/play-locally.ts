import type { JoinOptions, Room } from '@tickmesh/client'
import type { Rules } from '@tickmesh/server/host'
import { type Game, NetError, type Shape } from '@tickmesh/shared/authors'
import { checkOptions } from '@tickmesh/shared/internal'
import { localServer } from './local-server.ts'
import type { LocalServerOptions } from './page-server.ts'

/** The options of `join`, and those of the in-browser server. */
export interface PlayLocallyOptions<S extends Shape>
  extends Omit<JoinOptions<S>, 'development'>,
    LocalServerOptions<S> {}

/**
 * Plays a game offline: its rules run in the browser. Resolves to the same room as `join`, so switching to a real
 * server changes one line. The local server stops when the player leaves the room.
 *
 *     const room = await playLocally(game, rules, { sample })        // in the browser
 *     const room = await join(game, '/tickmesh', { sample })         // on a server
 */
export async function playLocally<S extends Shape>(
  game: Game<S>,
  rules: Rules<S>,
  all: PlayLocallyOptions<S> = {},
): Promise<Room<S>> {
  checkOptions('playLocally', all)
  const { bots, games, network, development, roomOptions, ...options } = all
  const server = localServer(game, rules, { bots, games, network, development, roomOptions })
  /** The server ends with a room, unless the player travels. Joining again then takes another server. */
  const own = <Of extends Shape>(room: Room<Of>, anew: Room<Of>['joinAgain']): Room<Of> => {
    const { joinDestination, joinAgain } = room
    room.onClose(({ code }) => code === 'TRAVEL' || server.close())
    room.joinDestination = async (next, given) =>
      own(await joinDestination(next, given), () =>
        Promise.reject(new NetError('ROOM_CLOSED', 'The local server has ended.')),
      )
    room.joinAgain = async (asked) => {
      await room.leave()
      return room.destination === undefined ? anew(asked) : own(await joinAgain(asked), anew)
    }
    return room
  }
  try {
    return own(await server.join(options), ({ signal } = {}) => {
      const { signal: _first, ...rest } = all
      return playLocally(game, rules, { ...rest, ...(signal === undefined ? {} : { signal }) })
    })
  } catch (error) {
    server.close()
    throw error
  }
}
