import { forwardedForOf } from '../connections/local-client-detector.ts'
import { acceptsWebSockets } from '../connections/websocket-paths.ts'
import { type Listener, type ListenerOptions, portInUse, refusalOf, VOUCHER_HEADER, wrongPath } from './listener.ts'
import { isPortTaken } from './port-check.ts'
import { readTlsFiles } from './tls-files.ts'
import { joined, remoteAddressOf, UwsHttpAdapter } from './uws-http-adapter.ts'
import { UwsLink } from './uws-link.ts'
import type { UwsApp, UwsBehaviour, UwsModule, UwsRequest, UwsResponse, UwsSocket } from './uws-module.ts'
import { UwsOutbox } from './uws-outbox.ts'
import { refuse } from './uws-response-writer.ts'

/** The link is a property of its socket, because `getUserData` would be a native call for each message. */
interface LinkedSocket extends UwsSocket {
  link?: UwsLink
}

const MAX_MESSAGE_BYTES = 65_536
/** The default option for `listen` of uWebSockets.js. */
const SHARED_PORT = 0

/** Resolves when the server accepts connections. Throws PORT_IN_USE, or BAD_ARGUMENT for unusable certificates. */
export async function listenUws(uws: UwsModule, options: ListenerOptions): Promise<Listener> {
  const { tls, path } = options
  if (tls !== undefined) await readTlsFiles(tls)
  if (await isPortTaken(options)) throw portInUse(options.port, 'is used by another program')
  const http = new UwsHttpAdapter(options)
  const sockets = behaviour(uws, options)
  const listenAt = (port: number): unknown => {
    const app: UwsApp =
      tls === undefined ? uws.App() : uws.SSLApp({ cert_file_name: tls.certFile, key_file_name: tls.keyFile })
    app.ws('/*', sockets)
    app.any('/*', (response, request) => {
      if (request.getHeader('upgrade').toLowerCase() !== 'websocket') return http.take(response, request)
      if (!acceptsWebSockets(path, request.getUrl())) return refuse(response, wrongPath(path))
      refuse(response, { status: 400, text: 'This is not a valid WebSocket handshake. Use a WebSocket client.' })
    })
    return listen(app, { ...options, port })
  }
  let token = listenAt(options.port)
  http.port = uws.us_socket_local_port(token)
  if (tls !== undefined && options.port === 0) {
    // A renewal needs a shared port, and uWebSockets.js shares only one that it was given by number.
    uws.us_listen_socket_close(token)
    token = listenAt(http.port)
  }
  let isListening = true
  return {
    name: 'uWebSockets.js',
    port: http.port,
    // An app cannot change its certificate. So a new app takes over the port, and the old one keeps its connections.
    useCertificate() {
      if (!isListening) return
      const previous = token
      token = listenAt(http.port)
      uws.us_listen_socket_close(previous)
    },
    close: () => {
      // Closing the listening socket twice would end the process.
      if (isListening) uws.us_listen_socket_close(token)
      isListening = false
      return http.close()
    },
  }
}

function behaviour(uws: UwsModule, options: ListenerOptions): UwsBehaviour {
  const limits = { ...options, maxMessageBytes: Math.min(options.maxMessageBytes, MAX_MESSAGE_BYTES) }
  const outbox = new UwsOutbox()
  return {
    compression: uws.DISABLED,
    // Messages up to twice the limit are still read, so that the link can tell the client why it is closed.
    // uWebSockets.js cuts the connection for larger ones.
    maxPayloadLength: 2 * limits.maxMessageBytes,
    maxBackpressure: limits.maxBufferedBytes,
    idleTimeout: idleTimeoutS(options.idleMs),
    sendPingsAutomatically: false,
    upgrade: (response, request, context) =>
      acceptsWebSockets(options.path, request.getUrl())
        ? takeUpgrade(options, response, request, context)
        : refuse(response, wrongPath(options.path)),
    open: (socket: LinkedSocket) => {
      socket.link = new UwsLink(socket, outbox, limits)
      options.accept(socket.link, socket.getUserData().entry)
    },
    message: (socket: LinkedSocket, message, isBinary) => socket.link?.arrived(message, isBinary),
    pong: (socket: LinkedSocket) => socket.link?.onPong(),
    close: (socket: LinkedSocket, code, text) => {
      socket.getUserData().entry.left()
      socket.link?.ended(code, Buffer.from(text).toString())
    },
  }
}

/** In seconds, from 8 to 960. It is longer than `idleMs`, so that the server closes first and tells the client why. */
function idleTimeoutS(idleMs: number): number {
  return Math.min(960, Math.max(8, Math.ceil(idleMs / 1000) + 8))
}

function takeUpgrade(options: ListenerOptions, response: UwsResponse, request: UwsRequest, context: unknown): void {
  if (request.getHeader('sec-websocket-version') !== '13') {
    return refuse(response, {
      status: 400,
      text: 'The WebSocket handshake must use version 13. Use a current WebSocket client.',
    })
  }
  const knock = options.knock({
    peer: remoteAddressOf(response),
    forwardedFor: forwardedForOf((name) => joined(request, name)),
    realIp: joined(request, 'x-real-ip'),
    origin: request.getHeader('origin') || undefined,
    host: request.getHeader('host') || undefined,
    voucher: request.getHeader(VOUCHER_HEADER) || undefined,
  })
  if (!knock.ok) return refuse(response, refusalOf(knock))

  const key = request.getHeader('sec-websocket-key')
  const [protocol = ''] = request.getHeader('sec-websocket-protocol').split(',')
  response.upgrade({ entry: knock.entry }, key, protocol.trim(), '', context)
}

/**
 * uWebSockets.js can take a port for itself, but then the next server cannot listen on that port for a minute, until all old
 * connections have ended. So it listens in its other way, which shares the port with programs that listen on it in the
 * same way. Each would get some of the players, so check first that there is no such program.
 */
function listen(app: UwsApp, { port, host }: ListenerOptions): unknown {
  let token: unknown
  const listening = (given: unknown): void => {
    token = given
  }
  if (host === undefined) app.listen(port, SHARED_PORT, listening)
  else app.listen(host, port, SHARED_PORT, listening)
  if (token !== undefined && token !== false && token !== null) return token
  throw portInUse(port, 'is used by another program, or the address to listen on does not belong to this machine')
}
