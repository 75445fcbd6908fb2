/**
 * Under a dev server, other machines get only the client's files and the game's connections. Vite would give them
 * every source file, and its WebSocket would show them the server's code around each error.
 */
import { randomUUID } from 'node:crypto'
import type { IncomingMessage, ServerResponse } from 'node:http'
import type { Duplex } from 'node:stream'
import { isThisMachine } from '@tickmesh/server/internal'
import type { Plugin, ViteDevServer } from 'vite'
import { isPrivate } from '../project/private-files.ts'
import { pathOf } from '../static-page/page-paths.ts'
import { sendText } from '../static-page/send-file.ts'
import { gameRequests, isViteSocket } from './connection-proxy.ts'
import { type CurrentClient, currentClient } from './dev-client.ts'
import { isProxied } from './dev-url-fallback.ts'
import { devGameOf } from './plugin.ts'
import { RELOAD_SCRIPT, reloadScript } from './reload-script.ts'
import type { SharedPageBuilder } from './shared-page-builder.ts'

const NOT_READY = 'The game cannot start. The terminal of the dev server says why.\n'

export function otherMachinesPlugin(builder: SharedPageBuilder): Plugin {
  return {
    name: 'tickmesh:other-machines',
    enforce: 'pre',
    watchChange(file) {
      // A running game keeps writing such files.
      if (!isPrivate(file) && !file.endsWith('.tickmesh')) builder.changed()
    },
    configureServer: {
      // Other plugins have routes that show sources, too.
      order: 'pre',
      handler(vite) {
        // Without an HTTP server, as in Vitest, no game runs.
        if (vite.httpServer === null) return
        // A changed configuration or `.env` file starts the dev server anew.
        builder.changed()
        refuseViteSockets(vite)
        const toGame = gameRequests(vite, async () => devGameOf(vite)?.reloader.running())
        const toClient = clientRequests(vite, currentClient(vite, builder))
        vite.middlewares.use((request, response, next) => {
          if (isOfThisMachine(request) || isProxied(vite, request.url)) next()
          else toGame(request, response, () => void toClient(request, response).catch(() => response.destroy()))
        })
      },
    },
  }
}

/** A proxy on this machine, such as the author's own tunnel, names the machine that it serves. */
function isOfThisMachine({ socket, headers }: IncomingMessage): boolean {
  const { remoteAddress, localAddress } = socket
  if (remoteAddress === undefined) return false
  const forwarded = headers['x-forwarded-for']?.toString().split(',') ?? []
  // A connection to an address of this machine comes from that address.
  return [remoteAddress, ...forwarded].every((address) => address === localAddress || isThisMachine(address.trim()))
}

function refuseViteSockets(vite: ViteDevServer): void {
  vite.httpServer?.prependListener('upgrade', (request: IncomingMessage, socket: Duplex) => {
    if (isViteSocket(request) && !isOfThisMachine(request)) socket.destroy()
  })
  // The configuration can give Vite's WebSocket a port of its own.
  vite.ws.on('connection', (socket, request) => {
    if (!isOfThisMachine(request)) socket.terminate()
  })
}

function clientRequests(vite: ViteDevServer, current: CurrentClient) {
  const serverId = randomUUID()
  return async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
    // HTTP/2 has no such header, and the page's policy needs it.
    request.headers.host ??= request.headers[':authority']?.toString()
    const client = await current()
    if (client === undefined) return sendText(response.setHeader('Refresh', '2'), 503, NOT_READY)
    if (pathOf(request.url)?.endsWith(`/${RELOAD_SCRIPT}`) !== true) return client.serve(request, response)
    response
      .setHeader('Content-Type', 'text/javascript')
      .setHeader('Cache-Control', 'no-store')
      .end(reloadScript(`${serverId}-${devGameOf(vite)?.pageReloads}-${client.version}`))
  }
}
