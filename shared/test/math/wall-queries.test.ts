import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { rayBox, rayCircle, raySegment } from '../../src/collision/rays2d.ts'
import { keepOut, type Wall } from '../../src/collision/wall-collision.ts'
import { keepOutOfWalls, rayWalls } from '../../src/collision/wall-queries.ts'

// Whole numbers make edges and corners meet exactly.
const place = fc.integer({ min: -30, max: 30 })
const size = fc.integer({ min: 0, max: 20 })
const anyWall: fc.Arbitrary<Wall> = fc.oneof(
  fc.record({ x: place, y: place, width: size, height: size }),
  fc.record({ x: place, y: place, radius: size }),
  fc.record({ ax: place, ay: place, bx: place, by: place }),
)

test('one wall among many far ones pushes as keepOut does', async () => {
  const far = Array.from({ length: 40 }, (_, n) => ({ x: 100 * n - 2000, y: n % 2 ? 200 : -200, radius: 9 }))
  await fc.assert(
    fc.property(anyWall, place, place, size, (wall, x, y, radius) => {
      // On a line, either side is right.
      fc.pre(!('ax' in wall) || (wall.bx - wall.ax) * (y - wall.ay) !== (wall.by - wall.ay) * (x - wall.ax))
      const [one, many] = [
        { x, y },
        { x, y },
      ]
      keepOut(one, radius, wall)
      const isPushed = keepOutOfWalls(many, radius, [...far, wall])
      expect(Math.hypot(one.x - many.x, one.y - many.y)).toBeLessThan(1e-8)
      expect(isPushed).toBe(many.x !== x || many.y !== y)
    }),
    { numRuns: 500 },
  )
})

test('a ray finds exactly the distance that a test of every wall finds', async () => {
  const straight = fc.constantFrom([1, 0], [0, 1], [-1, 0], [0, -1])
  const slanted = place.map((angle) => [Math.cos(angle), Math.sin(angle)])
  const length = fc.oneof(size, fc.constant(Number.POSITIVE_INFINITY))
  const walls = fc.array(anyWall, { maxLength: 30 })
  await fc.assert(
    fc.property(walls, place, place, fc.oneof(straight, slanted), length, (all, x, y, [dx = 0, dy = 0], max) => {
      const ray = [2 * x, 2 * y, dx, dy, max] as const
      const distanceTo = (wall: Wall) => {
        if ('width' in wall) return rayBox(...ray, wall.x, wall.y, wall.width / 2, wall.height / 2)
        if ('radius' in wall) return rayCircle(...ray, wall.x, wall.y, wall.radius)
        return raySegment(...ray, wall.ax, wall.ay, wall.bx, wall.by)
      }
      const hits = all.map(distanceTo).filter((distance) => distance >= 0)
      expect(rayWalls(...ray, all)).toBe(hits.length === 0 ? -1 : Math.min(...hits))
    }),
    { numRuns: 500 },
  )
})

test('a circle that presses against a floor does not catch on its seams, and stops in a corner', () => {
  const floor = Array.from({ length: 10 }, (_, n) => ({ x: 144 - 16 * n, y: 8, width: 16, height: 16 }))
  const walls = [...floor, { x: 128, y: -50, width: 16, height: 100 }]
  const circle = { x: 0, y: -12 }
  for (let tick = 1; tick < 200; tick++) {
    circle.x += 1
    circle.y += 5
    keepOutOfWalls(circle, 12, walls)
    expect(circle).toEqual({ x: Math.min(tick, 108), y: -12 })
  }
})

test('no walls, and a place that is no number, hit nothing', () => {
  const walls = [{ x: 0, y: 0, radius: 5 }]
  expect(keepOutOfWalls({ x: 0, y: 0 }, 1, [])).toBe(false)
  expect(keepOutOfWalls({ x: Number.NaN, y: 0 }, 1, walls)).toBe(false)
  expect(rayWalls(Number.NaN, 0, 1, 0, 9, walls)).toBe(-1)
})

test('a list cannot change once it was used, and a wrong wall is named', () => {
  const walls: Wall[] = [{ x: 0, y: 0, radius: 5 }]
  expect(rayWalls(-9, 0, 1, 0, 9, walls)).toBe(4)
  expect(() => walls.push({ x: 1, y: 1, radius: 1 })).toThrow(TypeError)
  expect(() => rayWalls(0, 0, 1, 0, 9, [...walls, { x: Number.NaN, y: 0, radius: 1 }])).toThrow('Wall 1 is')
})
