/**
 * The child process with the soak's server. Its limits per IP address are high, because all bots share one address.
 * Empty rooms and seats expire quickly, so that the server becomes idle after each cycle.
 */

import { EventEmitter } from 'node:events'
import { setTimeout as wait } from 'node:timers/promises'
import { type Rules, serve } from '@tickmesh/server'
import { type AttackedGame, attackedGame, attackedRules } from '../hostile/attacked-game.ts'
import { answerParent, setupFromParent } from '../parent.ts'
import { idleFigures, keepCompiled } from './idle-figures.ts'
import { GRACE_MS, type ServerHoldings, type SoakServerSetup } from './messages.ts'

const LOOK_EVERY_MS = 50
const PATIENCE_MS = 20_000
const ROOM_IDLE_MS = 200

keepCompiled()
const setup = setupFromParent<SoakServerSetup>()
const planted: unknown[] = []
const bystander = new EventEmitter().setMaxListeners(0)

/** The server code of the attack bench's game, plus the leaks that a test asks for. */
const rules: Rules<AttackedGame> = {
  ...attackedRules,
  onJoin(room, player) {
    attackedRules.onJoin?.(room, player)
    if (setup.leaks.includes('heap')) planted.push(Array.from({ length: 2_000 }, (_, index) => ({ index })))
    if (setup.leaks.includes('crumb')) planted.push(Array.from({ length: 8 }, () => Math.random()))
    if (setup.leaks.includes('timer')) setTimeout(() => {}, 3_600_000)
    if (setup.leaks.includes('listener')) bystander.on('never', () => {})
  },
}

const server = await serve(attackedGame, rules, {
  port: 0,
  host: '127.0.0.1',
  development: false,
  spectators: {},
  roomIdleMs: ROOM_IDLE_MS,
  limits: { connectionsPerAddress: 10_000, handshakesPerSecond: 10_000, roomsPerMinute: 1_000_000, maxBusyShare: 1 },
  log: (line) => {
    if (line.level === 'error') console.error(line)
  },
  graceMs: GRACE_MS,
  transport: setup.transport,
  ...(setup.webrtc ? { webrtc: { bindAddress: '127.0.0.1' } } : {}),
})

async function idle(snapshot: string | undefined): Promise<ServerHoldings> {
  const untilMs = performance.now() + PATIENCE_MS
  while (!atRest() && performance.now() < untilMs) await wait(LOOK_EVERY_MS)
  const cameToRest = atRest()
  const figures = await idleFigures([bystander], snapshot)
  const { rooms, connections: sessions, roomsMade, resumes, resumesRefused } = server.stats
  const { peerConnections } = server
  return { ...figures, rooms, sessions, roomsMade, peerConnections, resumes, resumesRefused, cameToRest }
}

function atRest(): boolean {
  const { rooms, connections } = server.stats
  if (rooms > 0 || connections > 0 || server.peerConnections > 0) return false
  return !process.getActiveResourcesInfo().includes('TCPSocketWrap')
}

const address = () => ({ port: server.port, path: new URL(server.url).pathname, transport: server.transport })
/** The CPU time of all threads, including those of the WebRTC library. */
function usage() {
  const { user, system } = process.cpuUsage()
  return { cpuMs: (user + system) / 1000, atMs: performance.now() }
}

const calls = answerParent({ address, idle, usage }, () => server.close())

export type SoakServer = typeof calls
