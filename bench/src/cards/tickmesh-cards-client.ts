/** The real client of Tickmesh in the starter `werewolf`. */
import { join } from 'tickmesh/client'
import { game } from '../../../examples/starters/werewolf/src/game.ts'
import type { CardsClient, FillRoom } from './cards-client.ts'

export const fillRoom: FillRoom = async (port, number, names, onEnd) => {
  const clients: CardsClient[] = []
  // An id of this form makes the room private, as with a code from the lobby.
  const id = `W${[...String(number).padStart(5, '0')].map((digit) => 'ABCDEFGHJK'[Number(digit)]).join('')}`
  for (const name of names) {
    const room = await join(game, `ws://127.0.0.1:${port}/tickmesh`, { room: id, options: { name } })
    room.onConnection(({ state }) => state === 'reconnecting' && onEnd('the connection dropped'))
    room.onClose(({ message }) => onEnd(message))
    clients.push({
      name,
      onChange(listener) {
        room.onState(listener)
        room.onAttributes(listener)
      },
      ready: () => room.send('ready', { on: true }),
      choose: (target) => room.send('choose', { target, turn: room.state.turn }),
      say: (chat, text) => room.send('say', { chat, text }),
      screen: () => ({
        ...room.state,
        ready: [...room.players.values()].filter(({ attributes }) => attributes.isReady).length,
      }),
    })
  }
  return clients
}
