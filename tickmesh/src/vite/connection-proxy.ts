/**
 * Passes the players' connections from Vite's port on to the game's server, which listens on a port of its own. That server
 * opens its console to requests that come straight from this machine. So a visitor's bytes must never count as a
 * request of their own on that server.
 */
import { type IncomingMessage, request as openRequest, type ServerResponse } from 'node:http'
import type { Duplex } from 'node:stream'
import type { Server } from '@tickmesh/server'
import type { Connect, ViteDevServer } from 'vite'
import { isProxied } from './dev-url-fallback.ts'
import { proxyWebSocket } from './websocket-proxy.ts'

export interface ServedGame extends Pick<Server, 'hasRoute'> {
  /** The URL path at which clients connect. */
  readonly path: string
  readonly port: number
}

/** Vite's own WebSockets, by which it tells pages of changes. */
const VITE_PROTOCOLS = /^vite-/
/** These headers belong to one connection, so they are not passed on. */
const OF_ONE_CONNECTION = new Set(['connection', 'keep-alive', 'transfer-encoding'])

/** `running` waits for a server that is starting, so a page that loads during a change gets the new one. */
export function proxyConnections(vite: ViteDevServer, running: () => Promise<ServedGame | undefined>): void {
  vite.httpServer?.on('upgrade', (request: IncomingMessage, socket: Duplex, head: Buffer) => {
    if (isViteSocket(request)) return
    // A page that closes meanwhile must not end the process.
    socket.on('error', () => socket.destroy())
    const pass = (game: ServedGame | undefined) => {
      // Players who know only host and port connect at `/`.
      if (game === undefined || (request.url !== '/' && !isWithin(vite, game.path, request.url))) return
      const from = [request.headers['x-forwarded-for'] ?? [], request.socket.remoteAddress ?? ''].flat().join(', ')
      const headers = { ...request.headers, 'x-forwarded-for': from }
      proxyWebSocket(socket, head, `http://127.0.0.1:${game.port}`, { path: request.url, headers })
    }
    running()
      .then(pass)
      .catch(() => socket.destroy())
  })
  vite.middlewares.use(gameRequests(vite, running))
}

export function isViteSocket({ headers }: IncomingMessage): boolean {
  return VITE_PROTOCOLS.test(headers['sec-websocket-protocol'] ?? '')
}

/** Passes on the HTTP requests that are for the game's server. */
export function gameRequests(
  vite: ViteDevServer,
  running: () => Promise<ServedGame | undefined>,
): Connect.NextHandleFunction {
  return (request, response, next) => {
    // WebRTC starts with a POST request.
    const maySignal = request.method === 'POST' || request.method === 'OPTIONS'
    void running().then((game) => {
      if (game?.hasRoute?.(request) || (game && maySignal && isWithin(vite, game.path, request.url)))
        passRequest(request, response, game.port)
      else next()
    })
  }
}

/** Clients that know only host and port ask at `/tickmesh`. A page under a base or a link puts its folder in front. */
function isWithin(vite: ViteDevServer, path: string, url = ''): boolean {
  const [requested = ''] = url.split('?', 1)
  if (requested.includes('/dashboard/api/')) return false
  if ([path, '/tickmesh'].some((base) => `${requested}/`.startsWith(`${base}/`))) return true
  const name = path.split('/').findLast((part) => part !== '') ?? 'tickmesh'
  // Clients mark their HTTP requests, such as that for `tickmesh/rtc`, by the query.
  const end = /[?&]tickmesh(?:&|$)/.test(url) ? -2 : -1
  return requested.replace(/\/$/, '').split('/').at(end) === name && !isProxied(vite, url)
}

function passRequest(request: IncomingMessage, response: ServerResponse, port: number): void {
  const { ':authority': authority, ...headers } = request.headers
  const passedOn = Object.entries(headers).filter(([name]) => !name.startsWith(':') && !OF_ONE_CONNECTION.has(name))
  // For some methods, Node would send a body without saying where it ends.
  const framing = headers['content-length'] === undefined && { 'transfer-encoding': 'chunked' }
  const inner = openRequest({
    host: '127.0.0.1',
    port,
    path: request.url,
    method: request.method,
    agent: false,
    headers: {
      ...Object.fromEntries(passedOn),
      ...framing,
      host: headers.host ?? String(authority),
      'x-forwarded-for': request.socket.remoteAddress ?? '',
    },
  })
  inner.on('response', (answer) => {
    for (const [name, value = ''] of Object.entries(answer.headers)) {
      if (!OF_ONE_CONNECTION.has(name)) response.setHeader(name, value)
    }
    response.statusCode = answer.statusCode ?? 502
    answer.on('error', () => response.destroy()).pipe(response)
  })
  // A route may send a stream that never ends by itself.
  response.once('close', () => inner.destroy())
  inner.on('error', () => response.destroy())
  request.pipe(inner)
}
