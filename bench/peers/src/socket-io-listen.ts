/** A socket.io server, tuned as https://socket.io/docs/v4/performance-tuning and /memory-usage advise. */
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { Server } from 'socket.io'
import parser from 'socket.io-msgpack-parser'

export async function listenOnSocketIo(): Promise<{ io: Server; port: number }> {
  const http = createServer()
  // With the default parser, each binary message would take two WebSocket frames.
  const io = new Server(http, { parser, transports: ['websocket'], serveClient: false })
  io.engine.on('connection', (connection) => {
    connection.request = null
  })
  await new Promise<void>((resolve) => http.listen(0, '127.0.0.1', resolve))
  return { io, port: (http.address() as AddressInfo).port }
}
