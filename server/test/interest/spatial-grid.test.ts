import { defineGame, float32 } from '@tickmesh/shared'
import { SnapshotEncoder, World } from '@tickmesh/shared/internal'
import fc from 'fast-check'
import { expect, it } from 'vitest'
import { hasBit } from '../../src/interest/bit-set.ts'
import { makeInterestGame } from '../../src/interest/interest-game.ts'
import { SpatialGrid } from '../../src/interest/spatial-grid.ts'

const RADIUS = 160
const LEAVE_RADIUS = 200
const coordinate = fc.integer({ min: -40, max: 40 }).map((n) => n * 10)
const point = fc.record({ x: coordinate, y: coordinate })

it('the grid finds the same entities as measuring the distance to each, also with fewer buckets than cells', () => {
  const points = fc.array(point, { minLength: 1, maxLength: 100, size: 'max' })
  fc.assert(
    fc.property(points, point, fc.constantFrom(10, 100, 1_000), (points, centre, cell) => {
      const dot = { max: points.length, fields: { x: float32(), y: float32() } }
      const game = defineGame({ id: 'dots', tickRate: 60, input: {}, entities: { dot } })
      const world = new World(game, { strict: true })
      for (const place of points) Object.assign(world.spawn(0, world.takeId(), 0), place)
      world.settle()
      const rule = { grid: { x: 'x', y: 'y', radius: RADIUS, leaveRadius: LEAVE_RADIUS, cell } }
      const grid = new SpatialGrid(makeInterestGame(new SnapshotEncoder(game).layout, rule))
      const near = new Int32Array(4)
      grid.build(world)
      grid.mark(Float64Array.of(centre.x), Float64Array.of(centre.y), 0, near)
      const within = points.map(({ x, y }) => (x - centre.x) ** 2 + (y - centre.y) ** 2 <= RADIUS ** 2)
      expect(points.map((_, at) => hasBit(near, at))).toEqual(within)
    }),
    { numRuns: 200, seed: 3 },
  )
})
