/**
 * The load game on socket.io, which has rooms but does not synchronize state. So it carries the messages of the
 * hand-written rooms. It is tuned as https://socket.io/docs/v4/performance-tuning and /memory-usage advise.
 */
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { Server } from 'socket.io'
import parser from 'socket.io-msgpack-parser'
import { HAND_INPUT_BYTES, HandRooms } from '../../src/load/hand-written-rooms.ts'
import type { StartedServer } from '../../src/load/messages.ts'
import type { TickMeter } from '../../src/load/tick-meter.ts'

export async function start(hz: number, meter: TickMeter): Promise<StartedServer> {
  const http = createServer()
  // With the default parser, each binary message would take two WebSocket frames.
  const io = new Server(http, { parser, transports: ['websocket'], serveClient: false })
  io.engine.on('connection', (connection) => {
    connection.request = null
  })
  const rooms = new HandRooms(hz, meter, (state, _players, room) => io.to(room).emit('state', state))
  io.on('connection', (socket) => {
    const room = String(socket.handshake.auth.room)
    void socket.join(room)
    const player = rooms.join(room, socket)
    socket.on('input', (input: unknown) => {
      if (Buffer.isBuffer(input) && input.length === HAND_INPUT_BYTES) player.read(input)
      else socket.disconnect(true)
    })
    socket.on('disconnect', () => rooms.leave(room, player))
  })
  await new Promise<void>((resolve) => http.listen(0, '127.0.0.1', resolve))
  return { port: (http.address() as AddressInfo).port, counts: () => rooms.counts() }
}
