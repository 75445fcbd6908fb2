/** Takes players on the HTTP server of an app. The app opens and closes the port, and keeps its own limits. */
import { Server as HttpServer } from 'node:http'
import { Server as HttpsServer } from 'node:https'
import type { Server as NetServer } from 'node:net'
import type { Duplex } from 'node:stream'
import { NetError } from '@tickmesh/shared'
import { EmbeddedUrlMatcher } from './embedded-url-matcher.ts'
import type { Listener, ListenerOptions } from './listener.ts'
import { attachGame } from './shared-http-server.ts'
import { closed, requestListener, upgradeListener } from './ws-listener.ts'

/** Throws BAD_ARGUMENT for anything but an HTTP or HTTPS server, such as the app itself. */
export function checkAttachTo(given: NetServer): HttpServer {
  if (given instanceof HttpServer || given instanceof HttpsServer) return given
  throw new NetError(
    'BAD_ARGUMENT',
    'the option attachTo is no server of node:http or node:https.',
    "Pass what Express's app.listen() or Hono's serve() returns, or Fastify's app.server. HTTP/2 servers do not work.",
  )
}

/** Throws BAD_ARGUMENT if another game has the same path. */
export function attachListener(http: HttpServer, options: ListenerOptions): Listener {
  const paths = new EmbeddedUrlMatcher(options.path)
  const onRequest = requestListener(options)
  const onUpgrade = upgradeListener(options)
  const sockets = new Set<Duplex>()
  const detach = attachGame(http, {
    paths,
    hasRoute: options.hasRoute,
    onRequest(request, response) {
      request.url = paths.operatorPage(request.url ?? '') ?? request.url
      onRequest(request, response)
    },
    onUpgrade(request, socket, head) {
      sockets.add(socket)
      socket.once('close', () => sockets.delete(socket))
      onUpgrade(request, socket, head)
    },
  })
  return {
    name: 'ws',
    get port() {
      const address = http.address()
      return typeof address === 'object' && address !== null ? address.port : 0
    },
    close() {
      detach()
      return closed([...sockets])
    },
  }
}
