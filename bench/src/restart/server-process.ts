/** The server of `bench -- restart`. It stops on SIGTERM, as `tickmesh start` does. */
import type { Room, Rules } from '@tickmesh/server'
import { type ServeOptions, serve, stopOnSignals } from 'tickmesh/server'
import { answerParent, setupFromParent } from '../parent.ts'
import { loadGame } from './games.ts'

const { name, options } = setupFromParent<{ name: string; options: ServeOptions }>()
const { game, rules, bots } = await loadGame(name)
let resumedTick = Number.NaN
function onRestore(room: Room): unknown {
  resumedTick = room.tick
  return (rules as Rules).onRestore?.(room)
}
const server = await serve([{ game, rules: { ...rules, onRestore }, bots }], {
  host: '127.0.0.1',
  logLevel: 'error',
  limits: { maxBusyShare: 1 },
  // The idle rooms wait for players with reservations.
  ...(name === 'idle' && {
    tickets: { audience: 'bench', keys: [{ id: 'bench', secret: new Uint8Array(32).fill(1) }] },
  }),
  ...options,
})
const readyAt = Date.now()
stopOnSignals(server)

const functions = answerParent({
  address: () => ({ url: server.url, port: server.port, readyAt }),
  resumedTick: () => resumedTick,
  rooms: () => server.rooms.size,
  reserve: (room: string) => server.reserve({ room, identity: room, ms: 300_000 }),
})
export type RestartServer = typeof functions
