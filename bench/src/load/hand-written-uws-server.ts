/** The server to compare Tickmesh on uWebSockets.js with: the hand-written rooms over the same library. */

import { listenOnLoopback, loadNativeUws } from '../harness/native-uws.ts'
import type { StartedServer } from '../harness/server-setup.ts'
import type { TickMeter } from '../harness/tick-meter.ts'
import { HAND_INPUT_BYTES, type HandWrittenRoomPlayer, HandWrittenRooms } from './hand-written-rooms.ts'

interface Connection {
  readonly room: string
  player: HandWrittenRoomPlayer | undefined
}

/** Starts the server. It runs until the process ends. The URL path of a connection names its room. */
export async function startHandWrittenUws(hz: number, meter: TickMeter, statesHz = hz): Promise<StartedServer> {
  const uws = await loadNativeUws()
  const rooms = new HandWrittenRooms(hz, meter, statesHz)
  const app = uws.App().ws<Connection>('/*', {
    compression: uws.DISABLED,
    maxPayloadLength: 16_384,
    upgrade(response, request, context) {
      const connection: Connection = { room: request.getUrl(), player: undefined }
      response.upgrade(connection, request.getHeader('sec-websocket-key'), '', '', context)
    },
    open(socket) {
      const connection = socket.getUserData()
      connection.player = rooms.join(connection.room, { send: (bytes) => socket.send(bytes, true) })
    },
    message(socket, message) {
      if (message.byteLength === HAND_INPUT_BYTES) socket.getUserData().player?.read(Buffer.from(message))
      else socket.end(1002)
    },
    close(socket) {
      const { room, player } = socket.getUserData()
      if (player !== undefined) rooms.leave(room, player)
    },
  })
  const port = await listenOnLoopback(uws, app)
  return { port, counts: () => rooms.counts() }
}
