/** The client of socket.io, with a WebSocket of its own for each player. */
import { io } from 'socket.io-client'
import parser from 'socket.io-msgpack-parser'
import type { Connect } from '../../src/peers/client.ts'
import { readState, writeInput } from '../../src/peers/hand-written-format.ts'

export const connect: Connect = async ({ port, room }, user) => {
  const socket = io(`http://127.0.0.1:${port}`, {
    parser,
    transports: ['websocket'],
    auth: { room },
    forceNew: true,
    reconnection: false,
  })
  socket.io.engine.on('data', (data) => user.onBytes(Buffer.byteLength(data)))
  socket.on('state', (state: Buffer) => readState(state, user))
  socket.on('connect_error', ({ message }) => user.onEnd(message))
  socket.on('disconnect', (reason) => user.onEnd(reason))
  let sequence = 0
  return {
    sendInput() {
      socket.emit('input', writeInput(++sequence, user.input))
      user.onInputSent()
    },
    leave: () => void socket.disconnect(),
  }
}
