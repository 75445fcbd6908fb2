/** The SDK of Colyseus, which sends one input per step, as https://docs.colyseus.io/netcode/determinism demands. */
import { Client } from '@colyseus/sdk'
import type { Connect } from '../../src/peers/client.ts'
import { GameState, MoveInput } from './colyseus-schema.ts'

export const connect: Connect = async ({ port, room: name }, user) => {
  const room = await new Client(`http://127.0.0.1:${port}`).joinOrCreate('game', { room: name }, GameState)
  room.reconnection.enabled = false
  room.onLeave((code, reason) => user.onEnd(`closed with code ${code}: ${reason}`))
  if (user.watches) {
    const { ws } = room.connection.transport as { ws?: WebSocket }
    ws?.addEventListener('message', ({ data }) => user.onBytes(data.byteLength))
  } else {
    room.serializer.patch = () => []
  }
  room.onStateChange(({ players }) => {
    user.onState()
    if (user.watches) for (const [id, { aim, x, y, dashes }] of players) user.onPlayer(id, aim, x, y, dashes)
  })
  const input = room.input({ type: MoveInput })
  return {
    sendInput() {
      Object.assign(input.data, user.input)
      input.send()
      user.onInputSent()
    },
    leave: () => void room.leave(),
  }
}
