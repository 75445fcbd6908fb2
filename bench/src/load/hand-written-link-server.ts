/** The hand-written rooms over Tickmesh's own socket code. It shows how much of a library's gain Tickmesh has on `ws`. */
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { WsTransport } from '../../../server/src/transport/ws-transport.ts'
import type { StartedServer } from '../harness/server-setup.ts'
import type { TickMeter } from '../harness/tick-meter.ts'
import { HAND_INPUT_BYTES, HandWrittenRooms } from './hand-written-rooms.ts'

/** Starts the server. It runs until the process ends. The URL path of a connection names its room. */
export async function startHandWrittenOnLinks(hz: number, meter: TickMeter, statesHz = hz): Promise<StartedServer> {
  const rooms = new HandWrittenRooms(hz, meter, statesHz)
  const transport = new WsTransport({ maxMessageBytes: 16_384 })
  const input = Buffer.alloc(HAND_INPUT_BYTES)
  const http = createServer().on('upgrade', (request, socket, head) =>
    transport.handleUpgrade(request, socket, head, (link) => {
      const room = request.url ?? '/'
      const player = rooms.join(room, { send: (bytes) => link.send('datagram', bytes) })
      link.attach({
        onMessage(_lane, bytes) {
          if (bytes.length !== HAND_INPUT_BYTES) return link.close({ code: 'MALFORMED', message: 'Send only inputs.' })
          input.set(bytes)
          player.read(input)
        },
        onClose: () => rooms.leave(room, player),
      })
    }),
  )
  await new Promise<void>((resolve) => http.listen(0, '127.0.0.1', resolve))
  const { port } = http.address() as AddressInfo
  return { port, counts: () => rooms.counts() }
}
