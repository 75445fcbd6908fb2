/** Measures ticks in which every entity moves, and then counts its neighbours: by a query, and by a loop. */

import { circle, defineGame, fixed, int, SeededRandom } from '@tickmesh/shared'
import { Simulation, SnapshotRing } from '@tickmesh/shared/internal'
import { cpuMs } from '../cpu-time.ts'
import { round } from '../figures.ts'

/** How many milliseconds a tick with 10,000 entities may take. */
export const NEIGHBOURS_GOAL_MS = 10
const RADIUS = 5
/** The area for each entity. With it, a query finds about four entities, including the one that asks. */
const AREA = 25

/** `table` is `ctx.world.boid.within`, `hitboxes` is `ctx.seenBy(boid).within`, and `loop` is a `for` loop in the step. */
export type NeighbourQuery = 'table' | 'hitboxes' | 'loop'

let found = 0
function countOne(): void {
  found++
}

function flockGame(entities: number, side: number, query: NeighbourQuery) {
  const place = fixed(-1, side + 1, 1 / 256)
  const speed = fixed(-16, 16, 1 / 256)
  return defineGame({
    id: 'flock',
    input: {},
    entities: {
      boid: {
        fields: { x: place, y: place, vx: speed, vy: speed, near: int(0, entities) },
        max: entities,
        hitbox: circle(1),
        step(boid, _input, ctx) {
          boid.x += boid.vx * ctx.dt
          boid.y += boid.vy * ctx.dt
          if (boid.x < 0 || boid.x > side) boid.vx = -boid.vx
          if (boid.y < 0 || boid.y > side) boid.vy = -boid.vy
          found = 0
          if (query === 'table') ctx.world.boid.within(boid.x, boid.y, RADIUS, countOne)
          else if (query === 'hitboxes') ctx.seenBy(boid).within(boid.x, boid.y, RADIUS - 1, countOne)
          else countByLoop(ctx.world.boid, boid.x, boid.y)
          boid.near = found
        },
      },
    },
  })
}

function countByLoop(boids: Iterable<{ x: number; y: number }>, x: number, y: number): void {
  for (const other of boids) {
    const dx = other.x - x
    const dy = other.y - y
    if (dx * dx + dy * dy <= RADIUS * RADIUS) found++
  }
}

/** Makes the simulation of a server, with entities at random places. */
export function makeFlock(entities: number, query: NeighbourQuery): Simulation {
  const side = Math.ceil(Math.sqrt(entities * AREA))
  const game = flockGame(entities, side, query)
  const sim = new Simulation(game, {
    side: 'server',
    development: false,
    snapshots: new SnapshotRing(2, game.worldInts),
  })
  const random = new SeededRandom(1)
  for (let id = 1; id <= entities; id++) {
    const [x = 0, y = 0, vx = 0, vy = 0] = Array.from({ length: 4 }, () => random.next())
    sim.world.assign(sim.world.spawn(0, id, 0), { x: x * side, y: y * side, vx: 20 * vx - 10, vy: 20 * vy - 10 })
  }
  return sim
}

/** Runs `ticks` ticks to warm up, and as many again to measure. */
function medianTickMs(sim: Simulation, ticks: number): number {
  const times: number[] = []
  for (let tick = 1; tick <= 2 * ticks; tick++) {
    const ms = cpuMs(() => {
      sim.step(tick)
      sim.settle()
    })
    if (tick > ticks) times.push(ms)
  }
  return round(times.sort((a, b) => a - b)[ticks >> 1] ?? 0, 2)
}

export function measureNeighbours(entities = 10_000, indexTicks = 100, scanTicks = 3) {
  const indexed = makeFlock(entities, 'table')
  const indexMs = medianTickMs(indexed, indexTicks)
  const boids = [...indexed.world.table(0)] as unknown as { near: number }[]
  return {
    entities,
    /** The mean number of entities that a query finds. */
    foundPerQuery: round(boids.reduce((sum, { near }) => sum + near, 0) / entities, 1),
    /** CPU time of a tick, in milliseconds: the median of all measured ticks. */
    indexMs,
    hitboxIndexMs: medianTickMs(makeFlock(entities, 'hitboxes'), indexTicks),
    loopMs: medianTickMs(makeFlock(entities, 'loop'), scanTicks),
  }
}
