/**
 * The only listener that a tunnel reaches. It sends the files of the built page itself, and asks the game's server for just
 * two things, at URLs that it writes itself: a player's WebSocket, and why a WebSocket was refused. So a visitor can
 * name neither Vite's routes nor any other route of the server, whatever these routes trust.
 */
import { once } from 'node:events'
import { createServer, type IncomingMessage, request as openRequest, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import type { Duplex } from 'node:stream'
import { messageOf } from '@tickmesh/shared/internal'
import { pathOf } from '../static-page/page-paths.ts'
import { sendText } from '../static-page/send-file.ts'
import type { PageServer } from '../static-page/static-files.ts'
import { proxyWebSocket, refuseWebSocket } from '../vite/websocket-proxy.ts'

/** Both functions may wait for a game that is starting, and return undefined if it does not. */
export interface Upstream {
  /** The origin of the game's server, such as `http://localhost:8080`. It must trust this machine as a proxy. */
  server(): Promise<string | undefined>
  page(): Promise<PageServer | undefined>
}

/** With `host`, the server takes the tunnel's pages for its own. */
const PASSED_HEADER = /^(?:host|origin|sec-websocket-.+)$/
const SOURCE_MAP = /\.(?:[cm]?js|css)\.map$/
const NOT_READY = 'The game is being changed. Try again in a moment.\n'
/** Longer than tunnels keep an idle connection. */
const KEEP_ALIVE_MS = 120_000

/** Listens on loopback, and resolves with its origin. */
export async function openGateway(behind: Upstream): Promise<string> {
  const door = createServer({ keepAliveTimeout: KEEP_ALIVE_MS }, (request, response) => {
    answer(behind, request.resume(), response).catch((error: unknown) => {
      console.error(`A request through the tunnel failed: ${messageOf(error)}`)
      response.destroy()
    })
  })
  door.on('upgrade', (request: IncomingMessage, socket: Duplex, head: Buffer) => {
    socket.on('error', () => socket.destroy())
    upgrade(behind, request, socket, head).catch(() => socket.destroy())
  })
  await once(door.listen(0, '127.0.0.1').unref(), 'listening')
  return `http://127.0.0.1:${(door.address() as AddressInfo).port}`
}

async function answer(behind: Upstream, request: IncomingMessage, response: ServerResponse): Promise<void> {
  const path = pathOf(request.url) ?? ''
  // A tunnel carries no UDP. With this answer, `link: 'auto'` stays on its WebSocket.
  if (request.method === 'POST' && path.endsWith('/rtc')) return sendText(response, 200, '{"webrtc":false}')
  if (request.method === 'POST' && path.endsWith('/origin')) {
    const server = await behind.server()
    if (server === undefined) return sendText(response, 503, NOT_READY)
    return void openRequest(`${server}/tickmesh/origin`, { method: 'POST', headers: headersOf(request), agent: false })
      .on('response', (given) => given.pipe(response.writeHead(given.statusCode ?? 502)))
      .on('error', () => response.destroy())
      .end()
  }
  if (SOURCE_MAP.test(path)) return sendText(response, 404, 'Not found\n')
  const page = await behind.page()
  if (page === undefined) sendText(response, 503, NOT_READY)
  else page(request, response)
}

async function upgrade(behind: Upstream, request: IncomingMessage, socket: Duplex, head: Buffer): Promise<void> {
  const server = await behind.server()
  if (server === undefined) return refuseWebSocket(socket)
  const [, shard = ''] = /[?&](shard=\d+)(?:&|$)/.exec(request.url ?? '') ?? []
  const headers = { ...headersOf(request), connection: 'Upgrade', upgrade: 'websocket' }
  proxyWebSocket(socket, head, server, { path: `/?${shard}`, headers })
}

/**
 * The tunnel adds the visitor's address behind those that the visitor claims. Without that address, all visitors count
 * as one address.
 */
function headersOf({ headers }: IncomingMessage) {
  const address = headers['x-forwarded-for']?.toString().split(',').at(-1)?.trim() || '0.0.0.0'
  const passed = Object.entries(headers).filter(([name]) => PASSED_HEADER.test(name))
  return { ...Object.fromEntries(passed), 'x-forwarded-for': address }
}
