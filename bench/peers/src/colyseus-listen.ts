/** A Colyseus server on its default transport. Clients name their room by the option `room`. */
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { matchMaker, type Room, Server } from '@colyseus/core'
import { WebSocketTransport } from '@colyseus/ws-transport'
import type { StartedServer } from '../../src/load/messages.ts'

export async function serveRoom(room: new () => Room): Promise<StartedServer> {
  const http = createServer()
  const server = new Server({ transport: new WebSocketTransport({ server: http }), greet: false })
  server.define('game', room).filterBy(['room'])
  await server.listen(0, '127.0.0.1')
  const { local } = matchMaker.stats
  return { port: (http.address() as AddressInfo).port, counts: () => ({ rooms: local.roomCount, players: local.ccu }) }
}
