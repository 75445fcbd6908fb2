/** Connects a client of socket.io, with a WebSocket of its own. */
import { io, type Socket } from 'socket.io-client'
import parser from 'socket.io-msgpack-parser'
import type { Place } from '../../src/peers/client.ts'

export function dial({ port, room }: Place, onEnd: (why: string) => void): Socket {
  const socket = io(`http://127.0.0.1:${port}`, {
    parser,
    transports: ['websocket'],
    auth: { room },
    forceNew: true,
    reconnection: false,
  })
  socket.on('connect_error', ({ message }) => onEnd(message))
  socket.on('disconnect', (reason) => onEnd(reason))
  return socket
}
