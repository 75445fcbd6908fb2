/** The server of `bench -- restart`. It stops on SIGTERM, as `tickmesh start` does. */
import type { Room, Rules } from '@tickmesh/server'
import { type ServeOptions, serve, stopOnSignals } from 'tickmesh/server'
import { cpuMicros } from '../cpu-time.ts'
import { answerParent, setupFromParent } from '../parent.ts'
import { loadStarter } from './starter.ts'

const { starter, hasBots, options } = setupFromParent<{ starter: string; hasBots: boolean; options: ServeOptions }>()
const { game, rules, bots } = await loadStarter(starter)
let resumedTick = Number.NaN
function onRestore(room: Room): unknown {
  resumedTick = room.tick
  return (rules as Rules).onRestore?.(room)
}
const server = await serve([{ game, rules: { ...rules, onRestore }, bots: hasBots ? bots : undefined }], {
  host: '127.0.0.1',
  logLevel: 'error',
  limits: { maxBusyShare: 1 },
  ...options,
})
const readyAt = Date.now()
stopOnSignals(server)

const functions = answerParent({
  address: () => ({ url: server.url, port: server.port, readyAt }),
  cpuMicros,
  resumedTick: () => resumedTick,
})
export type RestartServer = typeof functions
