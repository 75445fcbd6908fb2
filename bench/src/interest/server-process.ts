/** The child process that runs the game of the interest bench on Tickmesh's public API, and measures the server. */

import { type Room, type Rules, serve } from '@tickmesh/server'
import type { Game, Shape } from '@tickmesh/shared'
import { hashRandom } from '@tickmesh/shared/internal'
import { stopwatch } from '../cpu-time.ts'
import { round } from '../figures.ts'
import { RoomPhase, TickMeter } from '../load/tick-meter.ts'
import { answerParent, setupFromParent } from '../parent.ts'
import {
  counts,
  fieldSize,
  type InterestGame,
  makeInterestGame,
  SNAPSHOT_RATE,
  TICK_RATE,
  VIEW_RADIUS,
} from './interest-game.ts'
import type { ServerPlan } from './messages.ts'
import { TruthLog } from './truth-log.ts'

type InterestShape = InterestGame extends Game<infer S extends Shape> ? S : never

/** Every third tick, one crate changes. */
const CRATE_TICKS = 3

type Counter = 'framesSent' | 'framesSkipped' | 'bytesSent' | 'bodiesEncoded' | 'skippedTicks'

/** Places drones and crates at random, the same way in each run. */
function furnish(room: Room<InterestShape>, plan: ServerPlan): void {
  const size = fieldSize(plan)
  const { drones, crates } = counts(plan)
  const at = (n: number, axis: number) => hashRandom(1, n, axis, 0) * size
  for (let n = 0; n < drones; n++) {
    const vx = 200 * hashRandom(2, n, 0, 0) - 100
    room.spawn('drone', { x: at(n, 0), y: at(n, 1), vx, vy: 200 * hashRandom(2, n, 1, 0) - 100 })
  }
  for (let n = 0; n < crates; n++) {
    const crate = room.spawn('crate', { x: at(n, 2), y: at(n, 3) })
    crate.asleep = true
  }
}

function rulesOf(plan: ServerPlan, meter: TickMeter, truth: TruthLog): Rules<InterestShape> {
  const size = fieldSize(plan)
  const phase = new RoomPhase()
  return {
    onCreate: (room) => furnish(room, plan),
    onJoin(room, { seat }) {
      room.spawn('ship', { owner: seat, x: hashRandom(3, seat, 0, 0) * size, y: hashRandom(3, seat, 1, 0) * size })
    },
    ...(plan.interest ? { interest: { grid: { around: ['ship'], radius: VIEW_RADIUS } } } : {}),
    onTick(room) {
      meter.tick(phase, room.tick, room.players.size, performance.now())
      const { ship, crate } = room.world
      if (ship.count > 0) truth.beforeTick(room.tick, intsOf(ship.at(0)))
      if (room.tick % CRATE_TICKS !== 0 || crate.count === 0) return
      const hit = crate.at(Math.floor(room.random() * crate.count))
      hit.hp = hit.hp <= 10 ? 100 : hit.hp - 10
    },
  }
}

function intsOf(view: object): Int32Array {
  return (view as { readonly ints: Int32Array }).ints
}

const plan = setupFromParent<ServerPlan>()
const game = makeInterestGame(plan)
const meter = new TickMeter(1000 / TICK_RATE, TICK_RATE / SNAPSHOT_RATE)
const truth = new TruthLog(game, plan.truthSeconds)
const server = await serve(game, rulesOf(plan, meter, truth), {
  port: 0,
  host: '127.0.0.1',
  transport: plan.transport,
  development: false,
  ...(plan.consoleToken && { console: { readTokens: [{ name: 'bench', token: plan.consoleToken }] } }),
  limits: { connectionsPerAddress: 100_000, maxConnections: 100_000, maxBusyShare: 1 },
  log: (line) => {
    if (line.level !== 'info') console.error(`${line.event}: ${line.message}`)
  },
})
const roomStats = () => [...server.rooms.values()][0]?.stats
let spent = stopwatch()
let before = roomStats()

const calls = answerParent({
  address: () => ({ port: server.port }),
  truth: () => truth.truth,
  /** Returns the id of the room. */
  start() {
    globalThis.gc?.()
    truth.start()
    meter.start()
    before = roomStats()
    spent = stopwatch()
    return [...server.rooms.keys()][0] ?? ''
  },
  /** What the server measured since `start`. The mean duration, `overload`, `players`, `entities` and `rssMb` are current values. */
  figures() {
    const measured = spent()
    const now = roomStats()
    const grown = (name: Counter) => (now?.[name] ?? 0) - (before?.[name] ?? 0)
    return {
      ...measured,
      ticks: meter.roomTicks,
      tickLatenessP99Ms: round(meter.lateness(0.99), 3),
      tickLatenessMaxMs: round(meter.lateness(1), 3),
      tickDurationMeanMs: round(now?.tickDurationMeanMs ?? 0, 3),
      framesSent: grown('framesSent'),
      framesSkipped: grown('framesSkipped'),
      bytesSent: grown('bytesSent'),
      bodiesEncoded: grown('bodiesEncoded'),
      skippedTicks: grown('skippedTicks'),
      overload: now?.overload ?? 0,
      players: now?.players ?? 0,
      entities: now?.entities ?? 0,
      rssMb: round(process.memoryUsage.rss() / 1e6, 1),
    }
  },
})

export type InterestServer = typeof calls
