/** What bodies cost: the time of a rollback, the time of a server, and bytes. */

import { Simulation } from '@tickmesh/shared/internal'
import { cpuMs } from '../cpu-time.ts'
import { mean } from '../figures.ts'
import { ServerRoom, STRETCH_TICKS } from '../rollback/server-room.ts'
import { crateGame, type Layout } from './crate-game.ts'

export const ROLLBACK_TICKS = 10
export const ROOMS = 10
const PLAYERS = 4
const TICKS_PER_SECOND = 60

function serverOf(layout: Layout, rooms: number) {
  const { game, rules, ...rest } = crateGame(layout)
  const server = new ServerRoom(game, PLAYERS, 0, rooms, rules)
  const [room] = server.host.runner.rooms.values()
  if (room === undefined) throw new Error('the server of the physics bench has no room.')
  return { game, server, room, ...rest }
}

export interface Rollbacks {
  /** A correction that changes the players only. */
  readonly usualMs: number
  /** No result of an earlier tick can be used again. */
  readonly worstMs: number
}

/** With each snapshot of a running room, a client loads it and computes ten ticks, with another input than before. */
export function measureRollbacks(layout: Layout, seconds: number): Rollbacks {
  const { game, server, room } = serverOf(layout, 1)
  const options = { development: false, snapshots: { find: () => undefined } }
  const client = new Simulation(game, { ...options, side: 'client' })
  const forgetful = new Simulation(game, { ...options, side: 'server' })
  const input = new Int32Array(game.inputWidth)
  const rollBack = (sim: Simulation) => () => {
    sim.world.load(room.match.sim.world.ints)
    sim.setLevels(1, input, 0)
    for (let tick = 0; tick < ROLLBACK_TICKS; tick++) sim.step(sim.world.tick + 1)
    sim.settle()
  }
  const [usual, worst]: [number[], number[]] = [[], []]
  for (let tick = 0; tick < seconds * TICKS_PER_SECOND; tick += STRETCH_TICKS) {
    server.run(STRETCH_TICKS)
    input[0] = tick % 127
    usual.push(cpuMs(rollBack(client)))
    worst.push(cpuMs(rollBack(forgetful)))
    if (client.world.hash() !== forgetful.world.hash())
      throw new Error('a reused result of physics differs from a computed one.')
  }
  return { usualMs: mean(usual), worstMs: mean(worst) }
}

/** Returns the share of a core that ten rooms with four players each take, with inputs and snapshots. */
export function measureServer(layout: Layout, seconds: number): number {
  const { server } = serverOf(layout, ROOMS)
  return cpuMs(() => server.run(seconds * TICKS_PER_SECOND)) / (seconds * 1000)
}

const MAX_SECONDS = 60
const CALM_SECONDS = 4

/** Bytes of snapshots per second and player, for a pile at rest, and after a rocket has hit it. */
export function measureBytes(layout: Layout) {
  const secondOf = (server: ServerRoom): number => {
    const before = server.links[0]?.bytesSent ?? 0
    server.run(TICKS_PER_SECOND)
    return (server.links[0]?.bytesSent ?? 0) - before
  }
  const calm = (server: ServerRoom) => {
    server.run(CALM_SECONDS * TICKS_PER_SECOND)
    return mean(Array.from({ length: CALM_SECONDS }, () => secondOf(server)))
  }
  const withoutCrates = calm(serverOf({ ...layout, pile: [1, 1, 1] }, 1).server)
  const { server, room, rocketAt, isResting } = serverOf(layout, 1)
  const atRest = calm(server)
  room.forRules.spawn('rocket', rocketAt(0))
  const seconds: number[] = []
  do seconds.push(secondOf(server))
  while (seconds.length < MAX_SECONDS && ![...(room.forRules.world.crate ?? [])].every(isResting))
  return {
    withoutCrates,
    atRest,
    worstSecond: Math.max(...seconds),
    untilRest: mean(seconds),
    secondsUntilRest: seconds.length,
  }
}
