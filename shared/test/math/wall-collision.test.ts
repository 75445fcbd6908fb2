import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { circleTouchesBox, circleTouchesCircle } from '../../src/collision/overlap2d.ts'
import { keepOut } from '../../src/collision/wall-collision.ts'
import { real } from './real.ts'

const box = { x: 100, y: 50, width: 40, height: 20 }
const line = { ax: 0, ay: 0, bx: 100, by: 0 }

/** Where a circle of radius 10 is after `keepOut`. */
function pushed(x: number, y: number, wall: Parameters<typeof keepOut>[2]) {
  const circle = { x, y }
  const isPushed = keepOut(circle, 10, wall)
  return { ...circle, isPushed }
}

describe('a circle in a wall', () => {
  test('slides along a box, and goes around its corners', () => {
    expect(pushed(75, 52, box)).toEqual({ x: 70, y: 52, isPushed: true })
    expect(pushed(90, 69, box)).toEqual({ x: 90, y: 70, isPushed: true })
    const corner = pushed(123, 64, box)
    expect(corner.x).toBeCloseTo(120 + 6, 12)
    expect(corner.y).toBeCloseTo(60 + 8, 12)
  })

  test('leaves a box by the nearest side if its centre is inside or on the edge', () => {
    expect(pushed(82, 50, box)).toEqual({ x: 70, y: 50, isPushed: true })
    expect(pushed(101, 51, box)).toEqual({ x: 101, y: 70, isPushed: true })
    expect(pushed(120, 50, box)).toEqual({ x: 130, y: 50, isPushed: true })
    expect(pushed(100, 40, box)).toEqual({ x: 100, y: 30, isPushed: true })
  })

  test('leaves a round obstacle, also from its very centre', () => {
    expect(pushed(12, 0, { x: 0, y: 0, radius: 5 })).toEqual({ x: 15, y: 0, isPushed: true })
    expect(pushed(0, 0, { x: 0, y: 0, radius: 5 })).toEqual({ x: 15, y: 0, isPushed: true })
  })

  test('leaves a line on the side where it is, and goes around its ends', () => {
    expect(pushed(40, 3, line)).toEqual({ x: 40, y: 10, isPushed: true })
    expect(pushed(40, -3, line)).toEqual({ x: 40, y: -10, isPushed: true })
    expect(pushed(40, 0, line)).toEqual({ x: 40, y: 10, isPushed: true })
    expect(pushed(104, 0, line)).toEqual({ x: 110, y: 0, isPushed: true })
    expect(pushed(1, 1, { ax: 1, ay: 1, bx: 1, by: 1 })).toEqual({ x: 11, y: 1, isPushed: true })
  })

  test('stays where it is if it only touches the wall, or is nowhere', () => {
    expect(pushed(70, 50, box)).toEqual({ x: 70, y: 50, isPushed: false })
    expect(pushed(40, 10, line)).toEqual({ x: 40, y: 10, isPushed: false })
    expect(pushed(Number.NaN, 50, box)).toEqual({ x: Number.NaN, y: 50, isPushed: false })
  })

  test('is out of it afterwards, and never went further than it had to', async () => {
    const place = real(-60, 60)
    const size = real(1, 50)
    await fc.assert(
      fc.property(place, place, size, size, size, (x, y, radius, width, height) => {
        const circle = { x, y }
        keepOut(circle, radius, { x: 3, y: -4, width, height })
        expect(circleTouchesBox(circle.x, circle.y, radius - 1e-9, 3, -4, width / 2, height / 2)).toBe(false)
        expect(Math.hypot(circle.x - x, circle.y - y)).toBeLessThanOrEqual(radius + Math.min(width, height) / 2 + 1e-9)
        const round = { x, y }
        keepOut(round, radius, { x: 3, y: -4, radius: width })
        expect(circleTouchesCircle(round.x, round.y, radius - 1e-9, 3, -4, width)).toBe(false)
      }),
      { seed: 14 },
    )
  })
})
