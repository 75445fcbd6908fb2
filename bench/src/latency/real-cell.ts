/**
 * Measures one network condition over real sockets. Two players, the server, and the relay that simulates the network
 * run in one process, so that they share a clock. There is no display: a timer decides when a frame is drawn.
 */

import { createServer } from 'node:http'
import { setTimeout as wait } from 'node:timers/promises'
import { type ClientHost, connectWebSocket, joinOver, type Room } from '@tickmesh/client'
import { RealTickTimer, RoomHost, WsTransport } from '@tickmesh/server/advanced'
import { SeededRandom } from '@tickmesh/shared'
import { LinkSniffer } from '../../../tickmesh/src/commands/bench/link-sniffer.ts'
import { pressTimes } from '../../../tickmesh/src/commands/bench/random-press-times.ts'
import { type Condition, directionOf } from '../../../tickmesh/src/traces/network-conditions.ts'
import { listen } from '../listen.ts'
import { startTcpRelay } from '../relay/tcp-relay.ts'
import { type LatencyShape, latencyRules } from './latency-game.ts'
import type { PressRecord } from './press-log.ts'
import { PLAYERS, PressTracer } from './press-tracer.ts'
import { type CellPlan, DRAIN_MS } from './virtual-cell.ts'

const LOCAL = '127.0.0.1'
const now = (): number => performance.now()

interface Listening {
  readonly port: number
  close(): void
}

/** Resolves with the presses of both players when the measurement has ended. */
export async function playReal(condition: Condition, plan: CellPlan): Promise<readonly PressRecord[]> {
  const follower = new PressTracer(now)
  const server = await startServer(follower)
  const direction = directionOf(condition, plan.jitterShape)
  const relay = await startTcpRelay({
    listenPort: 0,
    toHost: LOCAL,
    toPort: server.port,
    out: { ...direction, seed: plan.seed },
    in: { ...direction, seed: plan.seed + 1 },
  })
  const rooms: Room<LatencyShape>[] = []
  try {
    for (let index = 0; index < PLAYERS; index++) {
      const room = await joinTapped(follower, index, `ws://${LOCAL}:${relay.port}/`, plan)
      rooms.push(room)
      follower.watch(index, room)
    }
    await wait(plan.warmUpMs)
    const random = new SeededRandom(plan.seed)
    for (let index = 0; index < PLAYERS; index++) {
      for (const time of pressTimes(random, now(), plan.measuredMs))
        setTimeout(() => follower.press(index), Math.max(0, time - now()))
    }
    await wait(plan.measuredMs + DRAIN_MS)
  } finally {
    for (const room of rooms) void room.leave()
    await relay.close()
    server.close()
  }
  return follower.logs.flatMap(({ records }) => records)
}

async function startServer(follower: PressTracer): Promise<Listening> {
  const host = new RoomHost<LatencyShape>(follower.game, latencyRules, {
    timer: new RealTickTimer(),
    development: false,
  })
  const transport = new WsTransport()
  const http = createServer()
  let players = 0
  http.on('upgrade', (request, socket, head) => {
    transport.handleUpgrade(request, socket, head, (link) => {
      host.accept(new LinkSniffer(link, follower.tapServer(players++)))
    })
  })
  return {
    port: await listen(http),
    close() {
      host.close()
      http.close()
      http.closeAllConnections()
    },
  }
}

async function joinTapped(
  follower: PressTracer,
  index: number,
  url: string,
  { displayHz }: CellPlan,
): Promise<Room<LatencyShape>> {
  const host = hostWithDisplay(displayHz)
  const link = await connectWebSocket(url, { scheduler: host })
  return joinOver(follower.game, new LinkSniffer(link, follower.tapClient(index)), host, { development: false })
}

/** Gives the client Node's clock and timers, and a timer that stands in for the display. */
function hostWithDisplay(displayHz: number): ClientHost {
  const frameMs = 1000 / displayHz
  const after = (ms: number, run: () => void) => {
    const timer = setTimeout(run, Math.max(0, ms))
    return () => clearTimeout(timer)
  }
  return {
    now,
    at: (timeMs, run) => after(timeMs - now(), run),
    requestFrame(run) {
      const nowMs = now()
      // A timer may fire slightly too early. Without the 0.25, the same frame could then be drawn twice.
      const next = (Math.floor(nowMs / frameMs + 0.25) + 1) * frameMs
      return after(Math.ceil(next - nowMs), run)
    },
    isAway: () => false,
    random: Math.random,
  }
}
