import type { JoinOptions, Room } from '@tickmesh/client'
import type { WrapJoins } from '@tickmesh/client/internal'
import type { Rules } from '@tickmesh/server/rules'
import { type Game, NetError, type Shape } from '@tickmesh/shared'
import { checkOptions } from '@tickmesh/shared/internal'
import { localServer } from './local-server.ts'
import type { LocalServerOptions } from './local-server-options.ts'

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
  /** The first room, and the same room after a travel was turned back. Only these can start over on a new server. */
  const firstRooms = new WeakSet<object>()
  /** The server ends with a room, unless the player travels. */
  const entered = (joined: object, isFirst: boolean): Room<S> => {
    const room = joined as Room<S>
    if (isFirst) firstRooms.add(room)
    room.onClose(({ code }) => code === 'TRAVEL' || server.close())
    return room
  }
  const wrapJoins: WrapJoins = (usual, room) => ({
    joinDestination: async (next, given) => entered(await usual.joinDestination(next, given), false),
    async joinAgain(asked = {}) {
      await room().leave()
      const isFirst = firstRooms.has(room())
      if (room().destination !== undefined) return entered(await usual.joinAgain(asked), isFirst)
      if (!isFirst) throw new NetError('ROOM_CLOSED', 'The local server has ended.')
      const { signal: _first, ...rest } = all
      return playLocally(game, rules, { ...rest, ...(asked.signal && { signal: asked.signal }) })
    },
  })
  try {
    const joining = { ...options, wrapJoins }
    return entered(await server.join(joining), true)
  } catch (error) {
    server.close()
    throw error
  }
}
