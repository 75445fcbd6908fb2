import { boxesOverlap, moveBox, separateBoxes } from 'tickmesh'
import { describe, expect, test } from 'vitest'
import { boxWorld, DT, NO_WALLS } from './box-world.ts'

const SIZE = { width: 20, height: 20 }
const FIXED = { ...SIZE, immovable: true }

test('boxes overlap unless they only touch, or are the same', () => {
  const box = boxWorld(1).spawn({})
  const overlaps = (x: number, y: number) => boxesOverlap(box, SIZE, { x, y }, { width: 4, height: 10 })
  expect([overlaps(11.9, -14.9), overlaps(12, 0), overlaps(0, -15)]).toEqual([true, false, false])
  expect(boxesOverlap(box, SIZE, new Proxy(box, {}), SIZE)).toBe(false)
  expect(Object.values(separateBoxes(box, SIZE, box, SIZE, NO_WALLS))).not.toContain(true)
})

test.each([
  ['right', 1, 0],
  ['left', -1, 0],
  ['down', 0, 1],
  ['up', 0, -1],
] as const)('a box rebounds from an immovable one, which is never written: %s', (side, x, y) => {
  const bouncy = { ...SIZE, bounce: 0.5 }
  const door = Object.freeze({ x: 16 * x, y: 16 * y })
  const a = { x: 0, y: 0, vx: 100 * x, vy: 100 * y }
  const b = { ...a }
  expect(separateBoxes(a, bouncy, door, FIXED, NO_WALLS)[side]).toBe(true)
  separateBoxes(door, FIXED, b, bouncy, NO_WALLS)
  for (const box of [a, b]) expect(box).toEqual({ x: 0 - 4 * x, y: 0 - 4 * y, vx: 0 - 50 * x, vy: 0 - 50 * y })
})

describe.each([1 / 1024, 1].flatMap((step) => [{}, { arcade: {} }].map((mode) => ({ step, mode }))))(
  'with steps of $step and $mode',
  ({ step, mode }) => {
    const BOX = { ...SIZE, ...mode, gravity: 900, solidGrid: 'ground' }

    /** Steps the boxes as a game does. Returns which of them are grounded. */
    const tick = (boxes: Parameters<typeof moveBox>[0][], walls: Parameters<typeof moveBox>[2] = NO_WALLS) =>
      boxes.map((box) =>
        [moveBox(box, DT, walls, BOX), ...boxes.map((other) => separateBoxes(box, BOX, other, BOX, walls))].some(
          ({ down }) => down,
        ),
      )

    test.each([[[-10, -150]], [[-150, -10]], [[-10, -60, -150]], [[-150, -60, -10]]])(
      'boxes that fall from %j form a grounded stack on a one-way platform',
      (heights) => {
        const { spawn } = boxWorld(step)
        const walls = [{ x: 0, y: 1, width: 99, height: 2, oneWay: true }]
        const boxes = heights.map((y) => spawn({ y }))
        for (let n = 0; n < 90; n++) tick(boxes, walls)
        for (let n = 0; n < 30; n++) expect(tick(boxes, walls)).not.toContain(false)
        for (const [n, { y }] of boxes.sort((a, b) => b.y - a.y).entries())
          expect(Math.abs(y + 10 + 20 * n)).toBeLessThanOrEqual(n)
      },
    )

    test('a box pushes another up to a solid cell, and not into it', () => {
      const { ground, spawn } = boxWorld(step)
      ground.fill(0, 32, 80, 1, 1)
      ground.set(10, 31, 1)
      const [crate, hero] = [spawn({ x: 80, y: 502 }), spawn({ x: 20, y: 502 })]
      for (let n = 0; n < 60; n++) {
        hero.vx = 300
        tick([crate, hero])
        expect(crate.x).toBeLessThanOrEqual(150)
      }
      expect([hero.x, hero.vx, crate.x, crate.vx]).toEqual([130, 0, 150, 0])
    })

    test('a box walks over a row of immovable ones without catching on a seam', () => {
      const hero = boxWorld(step).spawn({ y: -20, vx: 60.5 })
      const { vx } = hero
      for (let n = 0; n < 60; n++) {
        moveBox(hero, DT, NO_WALLS, BOX)
        const sides = [80, 60, 40, 20, 0].map((x) => separateBoxes(hero, BOX, { x, y: 0 }, FIXED, NO_WALLS))
        expect([sides.some(({ down }) => down), hero.vx]).toEqual([true, vx])
      }
    })
  },
)

test('a missing position, size or velocity gets a clear error', () => {
  const box = { x: 0, y: 0, vx: 0, vy: 0 }
  expect(() => boxesOverlap(box, box as never, SIZE as never, SIZE)).toThrow('followed by its { width, height }')
  expect(() => separateBoxes(box, SIZE, { x: 1, y: 1 }, SIZE, NO_WALLS)).toThrow('or make it immovable')
  expect(() => separateBoxes(box, SIZE, { ...box }, SIZE, undefined as never)).toThrow('not a list')
})
