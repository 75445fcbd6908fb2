/**
 * The load game on socket.io, which has rooms but does not synchronize state. So it carries the messages of the
 * hand-written rooms.
 */

import type { StartedServer } from '../../src/harness/server-setup.ts'
import type { TickMeter } from '../../src/harness/tick-meter.ts'
import { HAND_INPUT_BYTES, HandWrittenRooms } from '../../src/load/hand-written-rooms.ts'
import { listenOnSocketIo } from './socket-io-listen.ts'

export async function start(hz: number, meter: TickMeter, statesHz: number): Promise<StartedServer> {
  const { io, port } = await listenOnSocketIo()
  const rooms = new HandWrittenRooms(hz, meter, statesHz, (state, _players, room) => io.to(room).emit('state', state))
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
  return { port, counts: () => rooms.counts() }
}
