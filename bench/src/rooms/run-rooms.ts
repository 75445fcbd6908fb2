/**
 * Measures one server process with many empty rooms. The players are real clients in this process. It also asks for
 * `/readyz` and `/metrics`, as a load balancer and Prometheus would.
 */
import { setTimeout as wait } from 'node:timers/promises'
import { join, type Room } from '@tickmesh/client'
import { startServerChild } from '../child.ts'
import { median, round } from '../figures.ts'
import { pilot } from '../lab/pilot.ts'
import { builtServer } from '../load/build-servers.ts'
import { emptyRoomId, playedRoomId, type ServerSetup } from './messages.ts'
import { type RoomsGame, roomsGame } from './rooms-game.ts'
import type { RoomsServer } from './server-process.ts'

export interface RoomsPlan extends ServerSetup {
  /** Each has one player. */
  readonly playedRooms: number
  readonly seconds: number
  readonly warmUpMs: number
}

export interface RoomsResult extends RoomsPlan {
  /** CPU time of the server, as a share of one core. */
  readonly cpu: number
  readonly rssMb: number
  /** For one room of each kind. Ticks that a rest leaves out are not counted. */
  readonly playedTicksPerSecond: number
  readonly emptyTicksPerSecond: number
  /** In all played rooms. */
  readonly playedTicksLost: number
  readonly latenessP99Ms: number
  readonly latenessMaxMs: number
  readonly ownLatenessP99Ms: number
  /** The last answer of `/readyz`, with its status. */
  readonly readiness: string
  /** Medians of how long an answer or a join of an empty room took. */
  readonly readyzMs: number
  readonly metricsMs: number
  readonly joinMs: number
}

const SCRAPE_EVERY_S = 5
const JOINS = 5

export async function runRooms(plan: RoomsPlan): Promise<RoomsResult> {
  const server = await startServerChild<RoomsServer>(await builtServer('rooms'), plan)
  const { url } = server
  const players: Room<RoomsGame>[] = []
  try {
    const enter = async (room: string): Promise<void> => {
      const { sample } = pilot(players.length + 1)
      players.push(await join(roomsGame, url, { room, sample: () => ({ move: sample().move }) }))
    }
    for (let n = 0; n < plan.playedRooms; n++) await enter(playedRoomId(n))
    await wait(plan.warmUpMs)
    await server.ask('start')
    const watched = await watch(url, plan.seconds)
    const figures = await server.ask('figures')
    if (figures.rooms !== plan.emptyRooms + plan.playedRooms)
      throw new Error(`the server has ${figures.rooms} rooms left, so some ended during the measurement.`)
    const joinsMs: number[] = []
    for (let n = 0; n < Math.min(JOINS, plan.emptyRooms); n++) joinsMs.push(await timed(() => enter(emptyRoomId(n))))
    const { wallMs, cpuMicros, ticks, playedTicks, playedTicksLost, rssMb, latenessP99Ms, latenessMaxMs } = figures
    const perSecond = (count: number, rooms: number) => round((count * 1000) / wallMs / Math.max(1, rooms), 1)
    return {
      ...plan,
      ...watched,
      cpu: round(cpuMicros / 1000 / wallMs, 3),
      rssMb,
      playedTicksPerSecond: perSecond(playedTicks, plan.playedRooms),
      emptyTicksPerSecond: perSecond(Math.max(0, ticks - playedTicks), plan.emptyRooms),
      playedTicksLost,
      latenessP99Ms,
      latenessMaxMs,
      ownLatenessP99Ms: figures.ownLatenessP99Ms,
      joinMs: round(median(joinsMs)),
    }
  } finally {
    await Promise.all(players.map((player) => player.leave()))
    await server.stop()
  }
}

async function watch(url: string, seconds: number) {
  const ask = async (path: string): Promise<string> => {
    const answer = await fetch(new URL(path, url.replace(/^ws/, 'http')))
    return `${answer.status} ${(await answer.text()).trim()}`
  }
  const readyzMs: number[] = []
  const metricsMs: number[] = []
  let readiness = ''
  for (let second = 0; second < seconds; second++) {
    const over = wait(1000)
    readyzMs.push(await timed(async () => (readiness = await ask('/readyz'))))
    if (second % SCRAPE_EVERY_S === 0) metricsMs.push(await timed(() => ask('/metrics')))
    await over
  }
  return { readiness, readyzMs: round(median(readyzMs), 1), metricsMs: round(median(metricsMs), 1) }
}

async function timed(work: () => Promise<unknown>): Promise<number> {
  const startMs = performance.now()
  await work()
  return performance.now() - startMs
}
