import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import type { Wall } from '../../src/collision/wall-collision.ts'
import { keepOutOfWalls, rayWalls } from '../../src/collision/wall-queries.ts'
import { defineGame } from '../../src/definition/define-game.ts'
import { fixed, float32, int } from '../../src/fields/field.ts'
import { moveBox } from '../../src/movement/move-box.ts'
import { placeIndex } from '../../src/world/define-spatial-index.ts'
import { advanceByMotion } from '../../src/world/extrapolation.ts'
import { World } from '../../src/world/world.ts'

const DT = 1 / 60
const HERO = { width: 16, height: 24, gravity: 900 }
const NONE = { left: false, right: false, up: false, down: false }

const between = (left: number, top: number, right: number, bottom: number) => ({
  x: (left + right) / 2,
  y: (top + bottom) / 2,
  width: right - left,
  height: bottom - top,
})
const line = (ax: number, ay: number, bx: number, by: number) => ({ ax, ay, bx, by })
const FLOOR = between(-1000, 0, 1000, 50)

/** Rounds the position after each tick, as fields do. A step of 0 keeps every bit. */
function boxAt(step: number, start: { x?: number; y?: number; vx?: number; vy?: number }, walls: readonly Wall[]) {
  const round = (value: number) => (step === 0 ? value : Math.round(value / step) * step)
  const box = { x: 0, y: -12, vx: 0, vy: 0, ...start }
  const run = (ticks: number, options: Parameters<typeof moveBox>[3] = HERO, dt = DT) =>
    Array.from({ length: ticks }, () => {
      const blocked = moveBox(box, dt, walls, options)
      Object.assign(box, { x: round(box.x), y: round(box.y) })
      return { ...box, ...blocked }
    })
  return { box, run }
}

describe.each([0, 1 / 256, 0.1, 1])('with positions in steps of %s', (step) => {
  const expectNear = (value: number, wanted: number) =>
    expect(Math.abs(value - wanted)).toBeLessThanOrEqual(step / 2 + 1e-4)

  test.each([0, 0.3, 0.5, 0.7])('a box lands on a floor at %s, and then rests in every tick', (top) => {
    const { box, run } = boxAt(step, { y: -100 }, [between(-50, top, 50, 50)])
    run(60)
    expectNear(box.y, top - 12)
    const resting = { ...box, ...NONE, vy: 0, down: true }
    expect(run(30)).toEqual(Array(30).fill(resting))
  })

  test('a box runs over the seams of uneven tiles, and falls along those of a wall', () => {
    const tiles = Array.from({ length: 30 }, (_, n) => between(16 * n, n % 2 ? 0.3 : 0.1, 16 * n + 16, 16))
    const ticks = boxAt(step, { x: 8, vx: 180 }, tiles).run(120)
    expect(ticks.filter(({ vx, down }) => vx !== 180 || !down)).toEqual([])
    const column = tiles.map(({ x, y, width, height }) => ({ x: y, y: x, width: height, height: width }))
    const { box, run } = boxAt(step, { x: -8, y: 20 }, column)
    for (let tick = 0; tick < 50; tick++) {
      box.vx = 180
      expect(run(1)[0]).toMatchObject({ ...NONE, right: true, vx: 0 })
    }
    expect(box.vy).toBeCloseTo(750)
  })

  test('each side is reported, and a box fits a gap of exactly its size', () => {
    const shaft = [between(-99, -200, -8, 0), between(8, -200, 99, 0), between(-99, -250, 99, -200), FLOOR]
    for (const [side, vx, vy] of [
      ['left', -60, 0],
      ['right', 60, 0],
      ['up', 0, -9000],
      ['down', 0, 9000],
    ] as const) {
      const [tick] = boxAt(step, { y: -100, vx, vy }, shaft).run(1, { ...HERO, gravity: 0 })
      const y = { left: -100, right: -100, up: -188, down: -12 }[side]
      expect(tick).toEqual({ ...NONE, [side]: true, x: expect.closeTo(0), y: expect.closeTo(y), vx: 0, vy: 0 })
    }
  })

  test.each([between(-50, -60, 50, -50), line(-50, -60, 50, -60)])('a one-way platform stops only a fall', (shape) => {
    const walls = [FLOOR, { ...shape, oneWay: true }]
    const jump = (vy: number) => boxAt(step, { vy }, walls).run(90)
    expect(jump(-400).some(({ up }) => up)).toBe(false)
    expect(jump(-400).at(-1)).toMatchObject({ y: expect.closeTo(-72), down: true })
    // The feet get into the platform, but not above it.
    expect(jump(-315).at(-1)?.y).toBeCloseTo(-12)
    const sideways = boxAt(step, { x: -90, y: -55, vx: 180 }, walls).run(60, { ...HERO, gravity: 0 })
    expect(sideways.at(-1)).toMatchObject({ x: expect.closeTo(90), y: expect.closeTo(-55) })
  })

  test.each([10, 50, 100, 115])(
    'a box stays on the ground over a hill of 100 by %s, and stands still on it',
    (height) => {
      for (const oneWay of [false, true]) {
        const slopes = [line(50, 0, 150, -height), line(300, 0, 200, -height)]
        const hill = [FLOOR, ...[...slopes, between(150, -height, 200, 0)].map((wall) => ({ ...wall, oneWay }))]
        const ticks = boxAt(step, { vx: 180 }, hill).run(120)
        expect(ticks.filter(({ vx, down }) => vx !== 180 || !down)).toEqual([])
        expectNear(Math.min(...ticks.map(({ y }) => y)), -height - 12)
        expectNear(ticks.at(-1)?.x ?? 0, 360)
        expect(boxAt(step, { x: 100, y: -200 }, hill).run(90).at(-1)).toMatchObject({ x: 100, down: true })
      }
    },
  )

  test('a steep slope is a wall, a box slides off it and off a circle, and stands in a crease', () => {
    const steep = [FLOOR, line(50, 0, 100, -100)]
    expect(boxAt(step, { vx: 180 }, steep).run(60).at(-1)).toMatchObject({ y: expect.closeTo(-12), vx: 0 })
    expect(
      boxAt(step, { x: 80, y: -120 }, steep)
        .run(60)
        .find(({ down }) => down)?.y,
    ).toBeCloseTo(-12)
    const round = [FLOOR, { x: 0, y: -100, radius: 40 }]
    expectNear(boxAt(step, { y: -200 }, round).run(60).at(-1)?.y ?? 0, -152)
    expect(boxAt(step, { x: 42, y: -200 }, round).run(90).at(-1)?.y).toBeCloseTo(-12)
    const crease = boxAt(step, { x: 20, y: -200 }, [line(-50, -100, 0, 0), line(50, -100, 0, 0)]).run(120)
    expect(crease.slice(-30).filter(({ y, down }) => !down || Math.abs(y + 27) > 2)).toEqual([])
  })

  test('a bouncing box comes to rest, and with a bounce of 1 it keeps its height and speed', () => {
    const ticks = boxAt(step, { y: -212 }, [FLOOR]).run(300, { ...HERO, bounce: 0.5 })
    expect(Math.abs((ticks.find(({ down }) => down)?.vy ?? 0) + 300)).toBeLessThan(3)
    expect(ticks.slice(-30).filter(({ vy, down }) => vy !== 0 || !down)).toEqual([])
    const room = [FLOOR, line(-99, 0, -99, -999), line(99, 0, 99, -999)]
    const last = boxAt(step, { y: -212, vx: 120 }, room)
      .run(1_200, { ...HERO, bounce: 1 })
      .slice(-100)
    expect(Math.abs(Math.min(...last.map(({ y }) => y)) + 212)).toBeLessThan(1 + 20 * step)
    expect(new Set(last.map(({ vx }) => vx))).toEqual(new Set([120, -120]))
  })

  test('no speed takes a box out of a room of thin walls, or across a wall in it', { tags: ['long'] }, async () => {
    const place = fc.integer({ min: -1000, max: 1000 }).map((tenths) => tenths / 10)
    const size = fc.integer({ min: 0, max: 40 })
    const anyWall = fc.oneof(
      fc.record({ x: place, y: place, width: size, height: size }),
      fc.record({ x: place, y: place, radius: size }),
      fc.record({ ax: place, ay: place, bx: place, by: place }),
    )
    const speed = fc.oneof(...[300, 3_000, 1e6].map((max) => fc.integer({ min: -max, max })))
    const room = [line(-170, 0, 0, -230), line(0, -230, 170, 0), line(170, 0, 90, 150), line(-170, 0, -90, 150)]
    const kicks = fc.array(fc.record({ vx: speed, vy: speed }), { minLength: 8 })
    await fc.assert(
      fc.property(fc.array(anyWall), kicks, fc.constantFrom(0, 0.7), (inner, velocities, bounce) => {
        const outer = [...room, line(-90, 150, 90, 150)]
        const walls = [...outer, ...inner]
        const { box, run } = boxAt(step, { y: -170 }, walls)
        for (const velocity of velocities) {
          Object.assign(box, velocity)
          for (let tick = 0; tick < 8; tick++) {
            const { x, y, vx, vy } = box
            run(1, { ...HERO, bounce })
            const distance = Math.hypot(box.x - x, box.y - y)
            // A box that slides along slopes may leave the straight line by more than its size.
            const crossed = Math.hypot(vx, vy) < 450 ? walls : outer
            if (distance > 0)
              expect(rayWalls(x, y, (box.x - x) / distance, (box.y - y) / distance, distance, crossed)).toBe(-1)
            expect(keepOutOfWalls({ ...box }, 7.4 - step, walls)).toBe(false)
          }
        }
      }),
      { numRuns: 25 },
    )
  })
})

test('a fast box hits a small wall on its diagonal path', () => {
  const { box, run } = boxAt(0, { x: -100, y: -100, vx: 12_000, vy: 12_000 }, [between(-1, -1, 1, 1)])
  expect(run(1)[0]).toMatchObject({ down: true })
  expect(box.y).toBeCloseTo(-13)
})

test('a jump is equally high at every tick rate', () => {
  for (const rate of [10, 30, 120]) {
    const ticks = boxAt(0, { vy: -450 }, [FLOOR]).run(rate, HERO, 1 / rate)
    expect(Math.min(...ticks.map(({ y }) => y))).toBeCloseTo(-12 - 112.5)
  }
})

test('a box that starts in walls moves to the nearest free place, but stays in a one-way platform', () => {
  const after = (x: number, y: number, walls: Wall[]) => boxAt(0, { x, y }, walls).run(1, { ...HERO, gravity: 0 })[0]
  expect(after(0, 0, [FLOOR])).toMatchObject({ x: 0, y: expect.closeTo(-12) })
  const stack = [between(-40, 0, 40, 16), between(-99, -99, 20, 0), between(-99, 16, 60, 99)]
  expect(after(0, 8, stack)).toMatchObject({ x: expect.closeTo(68), y: 8 })
  expect(after(0, 0, [{ ...FLOOR, oneWay: true }])).toMatchObject({ x: 0, y: 0 })
})

test.each([fixed(-500, 500, 1 / 256), fixed(-500, 500, 0.1), int(-500, 500), float32()])(
  'an entity with $kind fields moves as through its accessors, and stays in its place index',
  (place) => {
    const walls = [FLOOR, line(300, 0, 400, -300)]
    const options = { ...HERO, bounce: 0.6 }
    const fields = { x: place, y: place, vx: fixed(-400, 400, 1 / 16), vy: fixed(-400, 400, 1 / 16) }
    const game = defineGame({
      id: 'boxes',
      input: {},
      entities: {
        direct: { fields, index: placeIndex(), motion: (box, _held, dt) => void moveBox(box, dt, walls, options) },
        copied: {
          fields,
          motion(box, _held, dt) {
            const copy = { x: box.x, y: box.y, vx: box.vx, vy: box.vy }
            moveBox(copy, dt, walls, options)
            Object.assign(box, copy)
          },
        },
      },
    })
    const world = new World(game, { strict: true })
    const spawn = (type: number) => {
      const view = world.spawnByRules(type, world.takeId(), 0)
      if (view === undefined) throw new Error('the table is full.')
      return Object.assign(view, { x: 0, y: -400, vx: 150, vy: 0 })
    }
    const [direct, copied] = [spawn(0), spawn(1)]
    world.settle()
    for (let tick = 0; tick < 200; tick++) {
      advanceByMotion(world, DT)
      expect([direct.x, direct.y, direct.vx, direct.vy]).toEqual([copied.x, copied.y, copied.vx, copied.vy])
    }
    expect(direct.x).toBeGreaterThan(100)
    // Outside a motion, only the write updates the index, and nothing is clamped.
    Object.assign(direct, { x: 0, y: -400, vx: -240, vy: 0 })
    // A query ignores the index of a nearly empty table.
    for (let others = 0; others < 20; others++) spawn(0).x = 400
    world.settle()
    let found = 0
    world.table(0).within(direct.x, direct.y, 1, () => found++)
    moveBox(direct, 0.25, walls, options)
    world.table(0).within(-60, direct.y, 1, () => found++)
    expect(found).toBe(2)
    Object.assign(direct, { y: -400, vy: 400 })
    expect(() => moveBox(direct, DT, walls, options)).toThrow('direct.vy was set to 415')
  },
)

test('wrong options and missing fields are errors', () => {
  const box = { x: 0, y: 0, vx: 0, vy: 0 }
  for (const wrong of [{ width: 0 }, { height: Number.POSITIVE_INFINITY }, { bounce: 2 }, { gravity: Number.NaN }])
    expect(() => moveBox(box, DT, [], { ...HERO, ...wrong })).toThrow('Give a width and a height above 0')
  expect(() => moveBox({ x: 0, y: 0 } as never, DT, [], HERO)).toThrow('vx NaN')
  expect(() => moveBox(box, {} as never, [], HERO)).toThrow('the length of a tick')
  expect(() => moveBox(box, DT, FLOOR as never, HERO)).toThrow('not a list')
})

test.each([10, 60])('without `arcade`, an acceleration gives the exact path at %s ticks a second', (rate) => {
  const box = { x: 0, y: 0, vx: 0, vy: 0 }
  for (let tick = 0; tick < rate; tick++) moveBox(box, 1 / rate, [], HERO, 100, -1000)
  expect(Object.values(box).map((value) => Number(value.toFixed(6)))).toEqual([50, -50, 100, -100])
})
