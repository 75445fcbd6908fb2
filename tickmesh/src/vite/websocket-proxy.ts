/** Passes a visitor's WebSocket on to the game's server. */
import { request as openRequest, type RequestOptions } from 'node:http'
import type { Duplex } from 'node:stream'

/** The visitor's bytes go on only after the server has agreed to a WebSocket, so they never count as another request. */
export function proxyWebSocket(socket: Duplex, head: Buffer, origin: string, request: RequestOptions): void {
  openRequest(origin, { ...request, agent: false })
    .on('response', (given) => refuseWebSocket(socket, given.resume().statusCode))
    .on('error', () => refuseWebSocket(socket))
    .on('upgrade', (given, inner, first) => {
      if (socket.destroyed) return void inner.destroy()
      const lines = Object.entries(given.headers).map(([name, value]) => `${name}: ${value}\r\n`)
      socket.write(Buffer.concat([Buffer.from(`HTTP/1.1 101 Switching Protocols\r\n${lines.join('')}\r\n`), first]))
      inner.setNoDelay().write(head)
      inner.on('error', () => socket.destroy())
      inner.on('close', () => socket.end(() => socket.destroy()))
      socket.on('close', () => inner.destroy())
      inner.pipe(socket).pipe(inner)
    })
    .end()
}

export function refuseWebSocket(socket: Duplex, status = 503): void {
  socket.end(`HTTP/1.1 ${status} Refused\r\n\r\n`, () => socket.destroy())
}
