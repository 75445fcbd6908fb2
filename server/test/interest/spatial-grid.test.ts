import { defineGame, float32 } from '@tickmesh/shared'
import { SnapshotEncoder, World } from '@tickmesh/shared/internal'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { rounds, searchSeed } from '../../../scripts/rigs/rounds.ts'
import { hasBit } from '../../src/interest/bit-set.ts'
import { compileInterest } from '../../src/interest/compiled-interest.ts'
import { SpatialGrid } from '../../src/interest/spatial-grid.ts'
import { Viewpoints } from '../../src/interest/viewpoints.ts'

const RADIUS = 160
const LEAVE_RADIUS = 200
const coordinate = fc.integer({ min: -40, max: 40 }).map((n) => n * 10)
const point = fc.record({ x: coordinate, y: coordinate })

const side = fc.constantFrom(0, 20, 190, 200, 210, 900)
const thing = fc.record({ x: coordinate, y: coordinate, width: side, height: side })

it('the grid finds the same points and boxes as measuring the distance to each, also with fewer buckets than cells', async () => {
  const things = fc.array(thing, { minLength: 1, maxLength: 100, size: 'max' })
  const search = fc.record({
    cell: fc.constantFrom(10, 100, 1_000),
    viewRadius: fc.constantFrom(undefined, 0, 30, 500, 1e12, Number.POSITIVE_INFINITY),
    hasExtent: fc.boolean(),
  })
  await fc.assert(
    fc.property(things, point, search, (points, centre, { cell, viewRadius, hasExtent }) => {
      const dot = { max: 128, fields: { x: float32(), y: float32(), width: float32(), height: float32() } }
      if (centre.x < 0) dot.max = points.length
      const game = defineGame({ id: 'dots', tickRate: 60, input: {}, entities: { dot } })
      const world = new World(game, { strict: true })
      for (const place of points) Object.assign(world.spawn(0, world.takeId(), 0), place)
      world.settle()
      const setup = compileInterest(new SnapshotEncoder(game).layout, {
        grid: { x: 'x', y: 'y', radius: RADIUS, leaveRadius: LEAVE_RADIUS, cell },
        extents: hasExtent ? { dot: { width: 'width', height: 'height' } } : {},
        center: () => ({ ...centre, viewRadius }),
      })
      const [grid, centres] = [new SpatialGrid(setup), new Viewpoints(setup, () => {})]
      const near = new Int32Array(4)
      grid.build(world)
      centres.ask({}, {})
      grid.mark(centres, 0, near)
      const gap = (distance: number, size: number) => Math.max(0, Math.abs(distance) - (hasExtent ? size / 2 : 0))
      const within = points.map(
        ({ x, y, width, height }) =>
          gap(x - centre.x, width) ** 2 + gap(y - centre.y, height) ** 2 <= (viewRadius ?? RADIUS) ** 2,
      )
      expect(points.map((_, at) => hasBit(near, at))).toEqual(within)
    }),
    { numRuns: rounds(75, 500), seed: searchSeed(3) },
  )
})
