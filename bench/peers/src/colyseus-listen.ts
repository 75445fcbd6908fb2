/** A Colyseus server on its default transport, or on uWebSockets.js. Clients name their room by the option `room`. */
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { matchMaker, type Room, Server } from '@colyseus/core'
import { WebSocketTransport } from '@colyseus/ws-transport'
import { freePort } from '../../../scripts/rigs/free-ports.ts'
import type { StartedServer, Transport } from '../../src/harness/server-setup.ts'

export async function serveRoom(room: new () => Room, library: Transport = 'ws'): Promise<StartedServer> {
  // A join fails if its request meets a connection that the server is just closing as idle.
  const http = library === 'ws' ? createServer({ keepAliveTimeout: 600_000 }) : undefined
  const transport = http
    ? new WebSocketTransport({ server: http })
    : new (await import('./colyseus-uws-transport.ts')).LoopbackUwsTransport()
  const server = new Server({ transport, greet: false })
  server.define('game', room).filterBy(['room'])
  const asked = http ? 0 : await freePort()
  await server.listen(asked, '127.0.0.1')
  const port = http ? (http.address() as AddressInfo).port : asked
  const { local } = matchMaker.stats
  return { port, counts: () => ({ rooms: local.roomCount, players: local.ccu }) }
}
