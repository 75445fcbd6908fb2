/**
 * The child process with the server that is attacked. The server has the default limits. The process reports uncaught
 * errors and continues, so that it finds later ones too.
 */
import { setTimeout as wait } from 'node:timers/promises'
import { type LogLine, serve } from '@tickmesh/server'
import { DEFAULT_LIMITS, type InnerOptions } from '@tickmesh/server/internal'
import { stopwatch } from '../cpu-time.ts'
import { round } from '../figures.ts'
import { answerParent, reportToParent, setupFromParent } from '../parent.ts'
import { attackedGame, attackedRules, HONEST_ROOM } from './attacked-game.ts'
import type { ServerFigures, ServerSetup } from './messages.ts'
import { RunQueueDelay } from './run-queue-delay.ts'
import { trackGame, trackRules } from './track-game.ts'

const MAX_ERRORS_KEPT = 5
const FAULT_AFTER_MS = 100

const setup = setupFromParent<ServerSetup>()
const errors: string[] = []
let latenessMs: number[] = []
let ownLatenessMs: number[] = []
let logLines = 0
let errorCount = 0
let planted = false
let spent = stopwatch()

/** Writes warnings and errors to stderr. A real server does that, too, and the time that it takes must be measured. */
function log(line: LogLine): void {
  if (line.level === 'info') return
  logLines++
  if (line.level === 'error') noteError(`${line.event}: ${line.message}`)
  process.stderr.write(`${JSON.stringify(line)}\n`)
}

function noteError(text: string): void {
  errorCount++
  if (errors.length < MAX_ERRORS_KEPT) errors.push(text.slice(0, 500))
}

function onUncaught(error: unknown): void {
  const problem = error instanceof Error ? (error.stack ?? error.message) : String(error)
  reportToParent({ problem: problem.slice(0, 1000) })
}

process.on('uncaughtException', onUncaught)
process.on('unhandledRejection', onUncaught)

const runQueueDelay = new RunQueueDelay()

function noteLateness(lateMs: number): void {
  latenessMs.push(round(lateMs, 3))
  ownLatenessMs.push(round(Math.max(0, lateMs - runQueueDelay.lastMs(lateMs)), 3))
}

const rules: typeof attackedRules = {
  ...attackedRules,
  onTick(room) {
    if (room.id === HONEST_ROOM) noteLateness(room.stats.tickLatenessMs)
  },
}
const options: InnerOptions = {
  port: 0,
  games: [{ game: trackGame, rules: trackRules }],
  host: '127.0.0.1',
  development: false,
  log,
  transport: setup.transport,
  // Limits for one address that are set here also hold for the attackers, who run on this machine.
  limits: { connectionsPerAddress: DEFAULT_LIMITS.connectionsPerAddress },
  ...(setup.webrtc ? { webrtc: { bindAddress: '127.0.0.1' } } : {}),
}
const server = await serve(attackedGame, rules, options)

function figures(): ServerFigures {
  const measured = spent()
  const { stats } = server
  globalThis.gc?.()
  const { rss, heapUsed } = process.memoryUsage()
  return {
    honestLatenessMs: latenessMs,
    honestOwnLatenessMs: ownLatenessMs,
    tickLatenessP99Ms: round(stats.tickLatenessP99Ms, 3),
    ticks: stats.ticks,
    ...measured,
    rssMb: round(rss / 1e6, 1),
    heapMb: round(heapUsed / 1e6, 1),
    rooms: stats.rooms,
    connections: stats.connections,
    peersDropped: stats.peersDropped,
    logLines,
    errors: errorCount,
    firstErrors: errors,
  }
}

async function start(): Promise<void> {
  globalThis.gc?.()
  // The garbage collection above makes ticks late. So the measurement starts a moment later.
  await wait(100)
  server.resetLateness()
  latenessMs = []
  ownLatenessMs = []
  spent = stopwatch()
  if (!planted && setup.fault !== undefined) setTimeout(() => plant(setup.fault), FAULT_AFTER_MS)
  planted = true
}

/** Removes what the attackers have left behind: their rooms, and their seats among the honest players. */
function sweep(): void {
  for (const room of [...server.rooms.values()]) {
    if (room.id !== HONEST_ROOM) room.close()
    else for (const player of room.players.values()) if (!player.connected) room.kick(player, 'The attack is over.')
  }
}

function plant(fault: ServerSetup['fault']): void {
  if (fault === 'exit') process.exit(3)
  if (fault === 'throw') throw new Error('a planted fault. The test asked for this error.')
  if (fault === 'stall') {
    const untilMs = performance.now() + 400
    while (performance.now() < untilMs);
  }
}

const address = () => ({ port: server.port, path: new URL(server.url).pathname, transport: server.transport })
const calls = answerParent({ address, start, figures, sweep }, () => server.close())

export type AttackedServer = typeof calls
