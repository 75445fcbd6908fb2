/** The client of socket.io in the dice game. */
import type { JoinTable } from '../../../src/peers/dice/dice-client.ts'
import type { DiceChange } from '../../../src/peers/dice/dice-table.ts'
import { dial } from '../socket-io-dial.ts'

export const joinTable: JoinTable = async (place, user) => {
  const socket = dial(place, user.onEnd)
  const seat = await new Promise<number>((resolve, reject) =>
    socket.once('seat', resolve).once('connect_error', reject),
  )
  let turn = 0
  socket.on('change', (change: DiceChange) => {
    turn = change.turn
    user.onRolls(change.rolls)
  })
  return { isMyTurn: () => turn === seat, roll: () => void socket.emit('roll') }
}
