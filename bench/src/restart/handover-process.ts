/** The server of `bench -- handover`. */
import { type ServeOptions, serve, stopOnSignals } from 'tickmesh/server'
import { cpuMicros } from '../cpu-time.ts'
import { answerParent, setupFromParent } from '../parent.ts'
import { loadGame } from './handover-games.ts'

const { name, options } = setupFromParent<{ name: string; options: ServeOptions }>()
const { game, rules } = await loadGame(name)
const server = await serve([{ game, rules }], {
  host: '127.0.0.1',
  logLevel: 'error',
  limits: { maxBusyShare: 1 },
  tickets: { audience: 'bench', keys: [{ id: 'bench', secret: new Uint8Array(32).fill(1) }] },
  keepMatches: true,
  ...options,
})
stopOnSignals(server)

const functions = answerParent({
  address: () => ({ url: server.url }),
  cpuMicros,
  rooms: () => server.rooms.size,
  reserve: (room: string) => server.reserve({ room, identity: room, ms: 300_000 }),
})
export type HandoverServer = typeof functions
