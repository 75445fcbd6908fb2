/** The dice game on socket.io: each roll is answered at once with an event to the room, which has what changed. */
import type { StartedServer } from '../../../src/load/messages.ts'
import { DiceTable, DiceTables } from '../../../src/peers/dice/dice-table.ts'
import { listenOnSocketIo } from '../socket-io-listen.ts'

export async function start(): Promise<StartedServer> {
  const { io, port } = await listenOnSocketIo()
  const tables = new DiceTables((room) => new DiceTable((change) => io.to(room).emit('change', change)))
  io.on('connection', (socket) => {
    const room = String(socket.handshake.auth.room)
    void socket.join(room)
    const { table, seat } = tables.join(room)
    socket.emit('seat', seat)
    socket.on('roll', () => table.roll(seat))
  })
  return { port, counts: () => tables.counts() }
}
