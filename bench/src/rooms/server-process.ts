/** The child process with the server of the rooms bench. A reserved seat keeps each empty room open. */

import { randomBytes } from 'node:crypto'
import { type Room, serve } from '@tickmesh/server'
import { cpuMicros } from '../cpu-time.ts'
import { grown, percentile, round, sum } from '../figures.ts'
import { RunQueueDelay } from '../hostile/run-queue-delay.ts'
import { answerParent, setupFromParent } from '../parent.ts'
import { emptyRoomId, playedRoomId, type ServerSetup } from './messages.ts'
import { type RoomsGame, roomsGame, roomsRules } from './rooms-game.ts'

/** The longest reservation that a server allows. */
const RESERVED_MS = 300_000

const setup = setupFromParent<ServerSetup>()
const runQueueDelay = new RunQueueDelay()
const watchedId = playedRoomId(0)
let ownLatenessMs: number[] = []

function noteLateness(room: Room<RoomsGame>): void {
  if (room.id !== watchedId) return
  const lateMs = room.stats.tickLatenessMs
  ownLatenessMs.push(Math.max(0, lateMs - runQueueDelay.lastMs(lateMs)))
}

// With `onTick`, still rooms would not rest.
const rules = { ...roomsRules(setup.rocksMove), ...(setup.rocksMove && { onTick: noteLateness }) }
const server = await serve(roomsGame, rules, {
  port: 0,
  host: '127.0.0.1',
  development: false,
  ops: { trustLoopback: true },
  maxRooms: 1_000_000,
  limits: { maxBusyShare: 1 },
  tickets: { audience: 'bench', keys: [{ id: 'bench', secret: randomBytes(32) }], required: false },
  log: ({ level, message }) => void (level === 'error' && console.error(message)),
})
let before = totals()

function totals() {
  const played = [...server.rooms.values()].filter(({ players }) => players.size > 0).map(({ stats }) => stats)
  return {
    wallMs: performance.now(),
    cpuMicros: cpuMicros(),
    playedTicks: sum(played.map(({ tick }) => tick)),
    playedTicksLost: sum(played.map(({ skippedTicks }) => skippedTicks)),
  }
}

/** What the server measured since `start`. `ticks` counts all rooms, and lateness only played ones. */
function figures() {
  const { rooms, ticks, tickLatenessP99Ms, tickLatenessMaxMs } = server.stats
  return {
    ...grown(before, totals()),
    rooms,
    ticks,
    rssMb: round(process.memoryUsage.rss() / 1e6),
    latenessP99Ms: round(tickLatenessP99Ms, 2),
    latenessMaxMs: round(tickLatenessMaxMs, 2),
    /** How late the ticks of the first played room ran, without the time that other programs took from the core. */
    ownLatenessP99Ms: round(percentile(ownLatenessMs, 0.99), 2),
  }
}

function start(): void {
  before = totals()
  server.resetLateness()
  ownLatenessMs = []
}

const ids = Array.from({ length: setup.emptyRooms }, (_, n) => emptyRoomId(n))
await Promise.all(ids.map((room) => server.reserve({ room, identity: 'expected', ms: RESERVED_MS })))
const calls = answerParent({ address: () => ({ url: server.url }), start, figures })

export type RoomsServer = typeof calls
