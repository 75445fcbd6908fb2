/** A small reverse proxy on loopback, with the mistakes that a test wants. */
import { once } from 'node:events'
import {
  createServer,
  type IncomingHttpHeaders,
  type OutgoingHttpHeaders,
  type RequestOptions,
  request,
  type Server,
} from 'node:http'
import type { AddressInfo } from 'node:net'

export interface ProxySettings {
  /** The port of the server behind it. */
  to: number
  readonly passesUpgrades?: boolean
  readonly passesHost?: boolean
  readonly namesPlayers?: boolean
  /** Cuts this off from the start of paths. */
  readonly ownPath?: string
}

export interface ReverseProxy {
  readonly port: number
  readonly settings: ProxySettings
  close(): Promise<void>
}

export async function startProxy(settings: ProxySettings): Promise<ReverseProxy> {
  const { passesUpgrades = true, passesHost = true, namesPlayers = true, ownPath = '' } = settings
  const send = (incoming: RequestOptions) =>
    request({ ...incoming, host: '127.0.0.1', port: settings.to, agent: false })
  const headersFor = (headers: IncomingHttpHeaders, isUpgrade: boolean): OutgoingHttpHeaders => {
    const { connection = '', upgrade = '', host = '', ...others } = headers
    return {
      ...others,
      host: passesHost ? host : `127.0.0.1:${settings.to}`,
      ...(namesPlayers ? { 'x-forwarded-for': '127.0.0.1' } : {}),
      ...(isUpgrade && passesUpgrades ? { connection, upgrade } : {}),
    }
  }
  const server: Server = createServer((incoming, outgoing) => {
    const { method, url = '', headers } = incoming
    const onward = send({ method, path: url.replace(ownPath, ''), headers: headersFor(headers, false) })
    onward.on('response', (answer) => {
      outgoing.writeHead(answer.statusCode ?? 502, answer.headers)
      answer.pipe(outgoing)
    })
    onward.on('error', () => outgoing.writeHead(502).end())
    incoming.pipe(onward)
  })
  server.on('upgrade', ({ method, url = '', headers }, socket) => {
    const onward = send({ method, path: url.replace(ownPath, ''), headers: headersFor(headers, true) })
    socket.on('error', () => {})
    onward.on('upgrade', (answer, far, first) => {
      const accept = answer.headers['sec-websocket-accept']
      socket.write(
        `HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Accept: ${accept}\r\n\r\n`,
      )
      // What the server sent right behind its answer.
      socket.write(first)
      far.on('error', () => {})
      far.pipe(socket).pipe(far)
    })
    onward.on('response', (answer) => {
      answer.resume()
      socket.end(`HTTP/1.1 ${answer.statusCode} Refused\r\nContent-Length: 0\r\nConnection: close\r\n\r\n`)
    })
    onward.on('error', () => socket.end('HTTP/1.1 502 Bad Gateway\r\nContent-Length: 0\r\n\r\n'))
    onward.end()
  })
  server.listen(0, '127.0.0.1')
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  const close = async (): Promise<void> => {
    server.closeAllConnections()
    server.close()
    await once(server, 'close')
  }
  return { port, settings, close }
}
