/** The SDK of Colyseus in the dice game. */
import { Client } from '@colyseus/sdk'
import type { JoinTable } from '../../../src/peers/dice/dice-client.ts'
import { TableState } from './colyseus-dice-schema.ts'

export const joinTable: JoinTable = async ({ port, room: name }, user) => {
  const room = await new Client(`http://127.0.0.1:${port}`).joinOrCreate('game', { room: name }, TableState)
  room.reconnection.enabled = false
  room.onLeave((code, reason) => user.onEnd(`closed with code ${code}: ${reason}`))
  room.onStateChange(({ rolls }) => user.onRolls(rolls))
  return { isMyTurn: () => room.state.seats[room.state.turn] === room.sessionId, roll: () => room.send('roll') }
}
