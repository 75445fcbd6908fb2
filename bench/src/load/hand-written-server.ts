/** The server to compare Tickmesh with: the hand-written rooms over `ws`. */
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { WebSocketServer } from 'ws'
import type { StartedServer } from '../harness/server-setup.ts'
import type { TickMeter } from '../harness/tick-meter.ts'
import { HAND_INPUT_BYTES, HandWrittenRooms } from './hand-written-rooms.ts'

/** Starts the server. It runs until the process ends. The URL path of a connection names its room. */
export async function startHandWritten(hz: number, meter: TickMeter, statesHz = hz): Promise<StartedServer> {
  const rooms = new HandWrittenRooms(hz, meter, statesHz)
  const http = createServer()
  const sockets = new WebSocketServer({
    server: http,
    perMessageDeflate: false,
    maxPayload: 16_384,
    clientTracking: false,
  })
  sockets.on('connection', (socket, request) => {
    const room = request.url ?? '/'
    const player = rooms.join(room, socket)
    socket.on('message', (data: Buffer) => {
      if (data.length === HAND_INPUT_BYTES) player.read(data)
      else socket.close(1002)
    })
    socket.on('close', () => rooms.leave(room, player))
    socket.on('error', () => socket.terminate())
  })
  await new Promise<void>((resolve) => http.listen(0, '127.0.0.1', resolve))
  const { port } = http.address() as AddressInfo
  return { port, counts: () => rooms.counts() }
}
