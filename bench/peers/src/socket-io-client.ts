/** The client of socket.io, with a WebSocket of its own for each player. */
import type { Connect } from '../../src/peers/client.ts'
import { readState, writeInput } from '../../src/peers/hand-written-format.ts'
import { dial } from './socket-io-dial.ts'

export const connect: Connect = async (place, user) => {
  const socket = dial(place, (why) => user.onEnd(why))
  socket.io.engine.on('data', (data) => user.onBytes(Buffer.byteLength(data)))
  socket.on('state', (state: Buffer) => readState(state, user))
  let sequence = 0
  return {
    serverHoldsInput: true,
    sendInput() {
      socket.emit('input', writeInput(++sequence, user.input))
      user.onInputSent()
    },
    leave: () => void socket.disconnect(),
  }
}
