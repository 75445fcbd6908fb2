/** The SDK of Colyseus in Werewolf. */
import { Client } from '@colyseus/sdk'
import type { CardsClient, FillRoom } from '../../../src/cards/cards-client.ts'
import type { Village } from './colyseus-cards-schema.ts'

type State = InstanceType<typeof Village>

export const fillRoom: FillRoom = async (port, _number, names, onEnd) => {
  const sdk = new Client(`http://127.0.0.1:${port}`)
  const clients: CardsClient[] = []
  let id: string | undefined
  for (const name of names) {
    const room = await (id === undefined ? sdk.create<State>('game', { name }) : sdk.joinById<State>(id, { name }))
    id = room.roomId
    room.onDrop((code) => onEnd(`dropped with code ${code}`))
    room.onLeave((code, reason) => onEnd(`closed with code ${code}: ${reason}`))
    clients.push({
      name,
      onChange: (listener) => void room.onStateChange(listener),
      ready: () => room.send('ready', true),
      choose: (target) => room.send('choose', { target, turn: room.state.turn }),
      say: (chat, text) => room.send('say', { chat, text }),
      screen() {
        const { phase, winner, cast, village, wolves, players } = room.state
        return {
          phase,
          winner,
          ready: [...players.values()].filter(({ isReady }) => isReady).length,
          cast: cast.map(({ name, isAlive, role, vote, choice }) => ({
            name,
            isAlive,
            role: role ?? null,
            choice: (phase === 'day' ? vote : choice) ?? -1,
          })),
          chats: { village: [...village], wolves: [...(wolves?.lines ?? [])] },
        }
      },
    })
  }
  return clients
}
