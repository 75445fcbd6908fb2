/** Listens on the players' port with Node's HTTP server and the package `ws`. Refused clients get the reason. */
import { once } from 'node:events'
import { createServer, type Server as HttpServer, type IncomingMessage, STATUS_CODES } from 'node:http'
import { createServer as createTlsServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import type { Duplex } from 'node:stream'
import { requestSourceOf } from '../connections/request-ip-and-origin.ts'
import { acceptsWebSockets } from '../connections/websocket-paths.ts'
import { limitBody } from './body-limit.ts'
import { KEEP_ALIVE_MS, KeepAliveConnections } from './keep-alive-connections.ts'
import {
  answerPlainly,
  BODY_TOO_LONG,
  CUT_AFTER_MS,
  type Listener,
  type ListenerOptions,
  MAX_HEADER_BYTES,
  portInUse,
  type Refusal,
  type RequestHandler,
  refusalOf,
  refusedBody,
  TOO_MANY_WAIT,
  VOUCHER_HEADER,
  withoutOrigin,
  wrongPath,
} from './listener.ts'
import type { SharedPort } from './shared-port.ts'
import { readTlsFiles } from './tls-files.ts'
import { WsTransport } from './ws-transport.ts'

/** How long a new connection may take to send its request headers, in ms. */
const HEADERS_TIMEOUT_MS = 10_000
/** Connections that the system keeps until they are accepted. Beyond that, a client loses a second or more. */
const BACKLOG = 4_096

/** Resolves when the server accepts connections. Throws PORT_IN_USE, or BAD_ARGUMENT for unusable certificates. */
export async function listenWs(options: ListenerOptions, shared?: SharedPort): Promise<Listener> {
  const { tls } = options
  const settings = {
    headersTimeout: HEADERS_TIMEOUT_MS,
    connectionsCheckingInterval: HEADERS_TIMEOUT_MS / 2,
    keepAliveTimeout: KEEP_ALIVE_MS,
    maxHeaderSize: MAX_HEADER_BYTES,
  }
  const https =
    tls && createTlsServer({ ...settings, handshakeTimeout: HEADERS_TIMEOUT_MS, ...(await readTlsFiles(tls)) })
  const http = https ?? createServer(settings)
  const connections = new KeepAliveConnections(http)
  const onRequest = requestListener(options)
  http.on('request', (request, response) => {
    connections.answering(response)
    // The next request may be for another shard, and the supervisor reads only the first one. With TLS it reads none.
    if (shared !== undefined && tls === undefined) response.shouldKeepAlive = false
    onRequest(request, response)
  })
  http.on('upgrade', upgradeListener(options))
  if (shared === undefined) await listen(http, options)
  else {
    // This event starts Node's checks of the time limits for requests.
    http.emit('listening')
    shared.onConnection((socket) => http.emit('connection', socket))
  }
  return {
    name: 'ws',
    port: (shared ?? (http.address() as AddressInfo)).port,
    useCertificate: (pair) => https?.setSecureContext(pair),
    close() {
      shared?.onConnection((socket) => socket.destroy())
      http.close()
      return closed([...connections.sockets])
    },
  }
}

/** Waits for connections to close. Cuts those that take too long, such as slow requests and unfinished handshakes. */
export async function closed(sockets: readonly Duplex[]): Promise<void> {
  const cut = setTimeout(() => {
    for (const socket of sockets) socket.destroy()
  }, CUT_AFTER_MS)
  await Promise.all(sockets.map((socket) => new Promise((resolve) => socket.once('close', resolve))))
  clearTimeout(cut)
}

/** Applies the limits for HTTP requests, and passes those within them to `options.handleRequest`. */
export function requestListener(options: ListenerOptions): RequestHandler {
  return (request, response) => {
    request.url = withoutOrigin(request.url)
    const [path = ''] = request.url.split('?')
    const refuse = (refusal: Refusal): void => answerPlainly(response, refusal, { Connection: 'close' })
    const asking = options.ask(requestSourceOf(request), path)
    if (!asking.ok) return refuse(refusalOf(asking))
    const refusal = refusedBody(request.headers['content-length'])
    if (refusal !== undefined) return refuse(refusal)
    if (request.headers['transfer-encoding'] !== undefined) {
      limitBody(request, () => {
        if (response.headersSent) response.destroy()
        else refuse(BODY_TOO_LONG)
      })
    }
    const go = (): void => {
      if (!request.socket.destroyed) options.handleRequest(request, response)
    }
    if (asking.address === undefined) go()
    else if (!options.whenTime(asking.address, go)) refuse(TOO_MANY_WAIT)
  }
}

/** Answers WebSocket handshakes. */
export function upgradeListener(options: ListenerOptions) {
  const transport = new WsTransport(options)
  return (request: IncomingMessage, socket: Duplex, head: Buffer): void => {
    socket.on('error', () => socket.destroy())
    const [path = ''] = withoutOrigin(request.url).split('?')
    if (!acceptsWebSockets(options.path, path)) return refuse(socket, wrongPath(options.path))
    const voucher = request.headers[VOUCHER_HEADER]?.toString()
    const knock = options.knock({ ...requestSourceOf(request), voucher })
    if (!knock.ok) return refuse(socket, refusalOf(knock))
    socket.once('close', () => knock.entry.left())
    transport.handleUpgrade(request, socket, head, (link) => options.accept(link, knock.entry))
  }
}

function refuse(socket: Duplex, { status, text }: Refusal): void {
  const body = `${text}\n`
  const head = `HTTP/1.1 ${status} ${STATUS_CODES[status] ?? 'Error'}\r\nConnection: close\r\nContent-Type: text/plain; charset=utf-8\r\nContent-Length: ${Buffer.byteLength(body)}\r\n\r\n`
  socket.end(head + body, () => socket.destroy())
}

async function listen(http: HttpServer, { port, host }: ListenerOptions): Promise<void> {
  http.listen({ port, backlog: BACKLOG, ...(host === undefined ? {} : { host }) })
  await once(http, 'listening').catch((error: NodeJS.ErrnoException) => {
    throw error.code === 'EADDRINUSE' ? portInUse(port, 'is used by another program') : error
  })
}
