/**
 * Measures one network condition over real sockets. Two players, the server, and the relay that simulates the network
 * run in one process, so that they share a clock. There is no display: a timer decides when a frame is drawn.
 */

import { setTimeout as wait } from 'node:timers/promises'
import { connectWebSocket, joinOver, type Room } from '@tickmesh/client'
import { SeededRandom } from '@tickmesh/shared'
import { LinkSniffer } from '../../../tickmesh/src/commands/bench/link-sniffer.ts'
import { pressTimes } from '../../../tickmesh/src/commands/bench/random-press-times.ts'
import { type Condition, directionOf } from '../../../tickmesh/src/traces/network-conditions.ts'
import { startTcpRelay } from '../relay/tcp-relay.ts'
import { type LatencyShape, latencyRules } from './latency-game.ts'
import type { PressRecord } from './press-log.ts'
import { PLAYERS, PressTracer } from './press-tracer.ts'
import { hostWithDisplay, serveOnWebSocket } from './real-hosts.ts'
import { type CellPlan, DRAIN_MS } from './virtual-cell.ts'

const LOCAL = '127.0.0.1'
const now = (): number => performance.now()

/** Resolves with the presses of both players when the measurement has ended. */
export async function playReal(condition: Condition, plan: CellPlan): Promise<readonly PressRecord[]> {
  const follower = new PressTracer(now)
  let players = 0
  const server = await serveOnWebSocket(follower.game, latencyRules, {
    tap: (link) => new LinkSniffer(link, follower.tapServer(players++)),
  })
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
