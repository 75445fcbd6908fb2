/**
 * The dice game written by hand, on either WebSocket library. It answers each roll at once with what has changed, and
 * does nothing in between. The URL path of a connection names its room.
 */

import { createServer } from 'node:http'
import { WebSocketServer } from 'ws'
import { listen } from '../../listen.ts'
import type { StartedServer, Transport } from '../../load/messages.ts'
import { listenOnLoopback, loadNativeUws } from '../../load/native-uws.ts'
import { type DiceChange, DiceTable, DiceTables } from './dice-table.ts'

interface Socket {
  send(bytes: Buffer): void
}

interface Player {
  roll(): void
  leave(): void
}

type Join = (room: string, socket: Socket) => Player

/** A roll is a message of one byte. The first message to a player is its seat, in one byte. */
export async function start(transport: Transport): Promise<StartedServer> {
  const sockets = new Map<string, Socket[]>()
  const tables = new DiceTables(
    (room) =>
      new DiceTable((change) => {
        const bytes = writeChange(change)
        for (const socket of sockets.get(room) ?? []) socket.send(bytes)
      }),
  )
  const listenOn = transport === 'ws' ? listenOnWs : listenOnUws
  const port = await listenOn((room, socket) => {
    const { table, seat } = tables.join(room)
    sockets.set(room, [...(sockets.get(room) ?? []), socket])
    socket.send(Buffer.of(seat))
    return {
      roll: () => table.roll(seat),
      leave: () => sockets.set(room, sockets.get(room)?.filter((other) => other !== socket) ?? []),
    }
  })
  return { port, counts: () => tables.counts() }
}

function writeChange({ turn, dice, rolls, seat, points }: DiceChange): Buffer {
  const bytes = Buffer.allocUnsafe(7)
  bytes[0] = turn
  bytes.writeUInt16LE(rolls, 1)
  bytes[3] = dice
  bytes[4] = seat
  bytes.writeUInt16LE(points, 5)
  return bytes
}

function listenOnWs(join: Join): Promise<number> {
  const http = createServer()
  const sockets = new WebSocketServer({ server: http, perMessageDeflate: false, clientTracking: false })
  sockets.on('connection', (socket, request) => {
    const { roll, leave } = join(request.url ?? '/', socket)
    socket.on('message', roll)
    socket.on('close', leave)
    socket.on('error', () => socket.terminate())
  })
  return listen(http)
}

async function listenOnUws(join: Join): Promise<number> {
  const uws = await loadNativeUws()
  const app = uws.App().ws<{ readonly room: string; player?: Player }>('/*', {
    compression: uws.DISABLED,
    upgrade: (response, request, context) =>
      response.upgrade({ room: request.getUrl() }, request.getHeader('sec-websocket-key'), '', '', context),
    open(socket) {
      const connection = socket.getUserData()
      connection.player = join(connection.room, { send: (bytes) => socket.send(bytes, true) })
    },
    message: (socket) => socket.getUserData().player?.roll(),
    close: (socket) => socket.getUserData().player?.leave(),
  })
  return listenOnLoopback(uws, app)
}
