/** The game's server takes a request without `X-Forwarded-For` for the author's. Vite's port must let no visitor write one. */
import { once } from 'node:events'
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http'
import { type AddressInfo, connect } from 'node:net'
import type { ViteDevServer } from 'vite'
import { expect, it, onTestFinished } from 'vitest'
import { proxyConnections } from '../../src/vite/connection-proxy.ts'

const ACTION = 'POST /dashboard/api/rooms HTTP/1.1\r\nHost: localhost\r\nContent-Length: 0\r\n\r\n'

async function portOf(server: Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void server.close().closeAllConnections())
  return (server.address() as AddressInfo).port
}

it.each([
  [
    'behind a handshake that the server declines',
    `GET /api HTTP/1.1\r\nHost: a\r\nConnection: Upgrade\r\nUpgrade: x\r\n\r\n${ACTION}`,
    ['GET /api'],
  ],
  [
    'as the body of OPTIONS',
    `OPTIONS /api HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n${ACTION.length.toString(16)}\r\n${ACTION}\r\n0\r\n\r\n`,
    ['OPTIONS /api'],
  ],
  ["with a query that marks it as a player's", ACTION.replace('rooms', 'rooms?tickmesh'), []],
])("an action of the console does not reach the game's server %s", async (_, bytes, expected) => {
  const asked: string[] = []
  const inner = createServer((request, response) => {
    asked.push(`${request.method} ${request.url}`)
    setImmediate(() => response.end())
  })
  inner.on('upgrade', (request, socket, head) => {
    asked.push(`${request.method} ${request.url}${head}`)
    socket.on('error', () => {}).on('data', (more) => asked.push(String(more)))
    setImmediate(() => socket.end('HTTP/1.1 400 Bad Request\r\n\r\n'))
  })
  const port = await portOf(inner)
  const httpServer = createServer()
  const use = (handle: (request: IncomingMessage, response: ServerResponse, next: () => void) => void) =>
    httpServer.on('request', (request, response) => handle(request, response, () => response.end()))
  const vite = { httpServer, middlewares: { use }, config: { server: {} } }
  proxyConnections(vite as unknown as ViteDevServer, async () => ({ path: '/api', port }))
  const visitor = connect(await portOf(httpServer), '127.0.0.1').on('error', () => {})
  visitor.write(bytes)
  await once(visitor, 'data')
  visitor.destroy()
  expect(asked).toEqual(expected)
})
