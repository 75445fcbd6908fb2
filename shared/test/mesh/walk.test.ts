import { describe, expect, it } from 'vitest'
import { solidMesh } from '../../src/mesh/collision-mesh.ts'
import { type LevelMesh, platformAt } from '../../src/mesh/level-mesh.ts'
import { type Walker, type WalkOptions, walk } from '../../src/mesh/walk.ts'
import { box, CROUCHING, floor, merged, placed, quad, ramp, roundWalker, STANDING, stairs, walkerAt } from './shapes.ts'

const DT = 1 / 60
const onFloor = (...meshes: LevelMesh[]) => merged(floor(), ...meshes)
const range = (values: number[]) => Math.max(...values) - Math.min(...values)

describe.each([256, 64])('with positions in steps of 1/%i', (steps) => {
  /** Holds these velocities, and returns the walker after each tick. */
  function run(walker: Walker, mesh: LevelMesh, ticks: number, held = {}, options: WalkOptions = STANDING): Walker[] {
    return Array.from({ length: ticks }, () => {
      walk(Object.assign(walker, held), DT, solidMesh(mesh), options)
      roundWalker(walker, 1 / steps)
      return { ...walker }
    })
  }

  it('a jump follows gravity, and ends on the floor or at a ceiling', () => {
    const jump = (mesh: LevelMesh) => run({ ...walkerAt(0, 0, 0), vy: 7, grounded: true }, mesh, 60)
    const free = jump(floor())
    expect(range(free.map(({ y }) => y))).toBeCloseTo(1.17, 1)
    expect(free.filter(({ grounded }) => !grounded).length).toBeGreaterThan(38)
    expect(free.at(-1)).toMatchObject({ y: 0, vy: 0, grounded: true })
    const low = jump(onFloor(floor(5, 2.3)))
    expect(range(low.map(({ y }) => y))).toBe(0.5)
    expect(low[25]?.grounded).toBe(true)
  })

  it.each([
    [0.3, 0.18],
    [0.25, 0.25],
    [0.8, 0.45],
  ])('a walker goes up and down stairs of %f by %f at full speed, and stays on the ground', (run1, rise) => {
    const mesh = onFloor(stairs(10, run1, rise), box([10 * run1, 0, -2], [30, 10 * rise, 2]))
    const walker = walkerAt(-1, 0, 0)
    const up = run(walker, mesh, 90, { vx: 7.5 })
    expect(walker.x).toBe(10.25)
    expect(walker.y).toBeCloseTo(10 * rise, 1)
    const all = [...up, ...run(walker, mesh, 90, { vx: -7.5 })]
    expect(walker).toMatchObject({ x: -1, y: 0 })
    expect(all.every(({ grounded }) => grounded)).toBe(true)
    expect(Math.max(...all.map(({ y }, at) => Math.abs(y - (all[at - 1]?.y ?? 0))))).toBeLessThan(0.2)
  })

  it.each([1, 7.5, 40])('at the speed %f, a step is climbed only if it is no higher than the option', (vx) => {
    const heightAfter = (top: number) =>
      run(walkerAt(-1, 0, 0), onFloor(box([0, 0, -2], [200, top, 2])), 120, { vx }, { ...STANDING, step: 0.25 }).at(-1)
    expect(heightAfter(0.25)?.y).toBe(0.25)
    expect(heightAfter(0.32)?.y).toBe(0)
  })

  it.each([STANDING, { ...STANDING, step: 0.1 }])('a walker climbs a ramp of 40°, and rests on it: %o', (options) => {
    const mesh = onFloor(ramp(12, 10))
    const walker = walkerAt(-1, 0, 0)
    expect(run(walker, mesh, 56, { vx: 7.5 }, options).every(({ grounded }) => grounded)).toBe(true)
    const resting = run(walker, mesh, 60, { vx: 0 }, options)
    expect(new Set(resting.map((state) => JSON.stringify(state))).size).toBe(1)
    expect(walker.x).toBe(6)
    expect(walker.y).toBeCloseTo(options === STANDING ? 5 : 5.2, 1)
  })

  it('a slope of 55° cannot be climbed, also by jumping, and a walker slides down from it', () => {
    const mesh = onFloor(...[0, 1, 2, 3, 4, 5].map((n) => placed(ramp(0.7, 1), 0, [0.7 * n, n, 0])))
    const walker = walkerAt(3, 6, 0)
    expect(run(walker, mesh, 120).find(({ grounded }) => grounded)?.y).toBeLessThan(0.1)
    for (let tick = 0; tick < 200; tick++) {
      run(walker, mesh, 1, { vx: 7, ...(walker.grounded && { vy: 7 }) })
      expect(walker.y).toBeLessThan(1.4)
    }
  })

  it('a walker slides along a slanted wall of stacked boxes without catching, and cannot climb it', () => {
    const bricks = Array.from({ length: 200 }, (_, n) =>
      box([Math.floor(n / 10), 0.3 * (n % 10), 0], [Math.floor(n / 10) + 1, 0.3 * (n % 10) + 0.3, 1]),
    )
    const mesh = onFloor(placed(merged(...bricks), 0.3))
    const walker = walkerAt(1, 0, -1)
    const states = [0, 1, 2].flatMap(() => run(Object.assign(walker, { vy: 6 }), mesh, 50, { vx: 6, vz: 3 }))
    const along = states.map(({ vx, vz }) => Math.hypot(vx, vz)).slice(20)
    expect(range(along)).toBeLessThan(0.01)
    expect(along[0]).toBeCloseTo(6 * Math.cos(0.3) - 3 * Math.sin(0.3), 2)
    expect(states.filter(({ grounded }) => grounded).every(({ y }) => y === 0)).toBe(true)
    expect(range(states.map(({ y }) => y))).toBeCloseTo(0.85, 1)
  })

  it.each([1.57, 0.7, 0.2])('a walker comes to rest in a corner of %f radians, and can jump and leave', (angle) => {
    const wall = quad([0, 0, 0], [20, 0, 0], [20, 5, 0], [0, 5, 0])
    const mesh = onFloor(placed(wall, angle / 2), placed(wall, -angle / 2))
    const walker = walkerAt(8, 0, 0.1)
    const last = run(walker, mesh, 120, { vx: -6, vz: 0 }).slice(-20)
    expect(range(last.map(({ x }) => x))).toBeLessThan(0.02)
    expect(Math.abs(walker.x - 0.4 / Math.sin(angle / 2))).toBeLessThan(0.15)
    expect(range(run(Object.assign(walker, { vy: 7 }), mesh, 60, { vx: -6 }).map(({ y }) => y))).toBeGreaterThan(1)
    expect(run(walker, mesh, 60, { vx: 6 }).at(-1)?.x).toBeGreaterThan(6)
  })

  it('only a crouching walker gets under a low ceiling, and it stands up only behind it', () => {
    const mesh = onFloor(box([0, 1.25, -5], [4, 3, 5]))
    const walker = { ...walkerAt(-2, 0, 0), height: 1.8 }
    expect(run(walker, mesh, 60, { vx: 4 }).at(-1)?.x).toBeCloseTo(-0.4, 1)
    run(walker, mesh, 30, { vx: 4 }, CROUCHING)
    const states = run(walker, mesh, 90, { vx: 4 })
    expect(states.filter(({ x }) => x < 4.3).every(({ height = 0 }) => height < 1.11)).toBe(true)
    expect(walker.height).toBeCloseTo(1.8, 1)
  })

  it.each([50, 1000, 1e9])('a knock-back of %f does not lead through a thin wall, floor or ceiling', (speed) => {
    const room = box([-3, 0, -3], [3, 4, 3])
    for (const vy of [-speed, 0, speed]) {
      const states = run({ ...walkerAt(0, 1, 0), vx: speed, vy, vz: -speed / 3 }, room, 30)
      expect(states.every(({ x, y, z }) => x < 2.62 && z > -2.62 && y >= 0 && y < 2.22)).toBe(true)
    }
  })

  it('a walker between two steep slopes counts as grounded, so that it can jump out', () => {
    const valley = merged(ramp(2, 4), placed(ramp(2, 4), Math.PI))
    const walker = walkerAt(0.5, 3, 0)
    expect(run(walker, valley, 120).at(-1)?.grounded).toBe(true)
    expect(range(run(Object.assign(walker, { vy: 7 }), valley, 30).map(({ y }) => y))).toBeGreaterThan(1)
  })

  it('a walker that was put into a wall or into the floor comes out', () => {
    const mesh = onFloor(quad([0, 0, -5], [0, 5, -5], [0, 5, 5], [0, 0, 5]))
    for (const x of [0, 0.02, -0.2])
      expect(Math.abs(run(walkerAt(x, 0, 0), mesh, 30).at(-1)?.x ?? 0)).toBeCloseTo(0.4, 1)
    expect(run(walkerAt(3, -0.9, 0), mesh, 30).at(-1)).toMatchObject({ x: 3, y: 0, grounded: true })
  })
})

describe('platforms', () => {
  const slab = box([-2, -0.25, -2], [2, 0, 2])
  const withPath = (fixed: LevelMesh, platform: LevelMesh, ...to: number[]) => ({
    ...fixed,
    platforms: [{ ...platform, path: [0, 0, 0, 0, 2, ...to, 4, 0, 0, 0] }] as const,
  })
  function tick(walker: Walker, mesh: LevelMesh, ticks = 1): void {
    for (let n = 0; n < ticks; n++) {
      walk(walker, DT, solidMesh(mesh), STANDING)
      roundWalker(walker, 1 / 256)
    }
  }
  const riderAt = (x: number, y: number) => ({ ...walkerAt(x, y, 0), grounded: true, tick: 1 })

  it.each([
    [0, 7, 0],
    [4.1, 0, -3.3],
    [50, -41, 1],
  ])('a rider keeps its place on a platform that moves by %f, %f, %f', (...to) => {
    const mesh = withPath(floor(1, -99), slab, ...to)
    const walker = riderAt(0, 0)
    while (walker.tick < 500) {
      const { x, y, z } = platformAt(mesh.platforms[0], walker.tick * DT)
      tick(walker, mesh)
      expect([walker.x - x, walker.y - y, walker.z - z, walker.grounded]).toEqual([0, 0, 0, true])
    }
  })

  it('a rider that jumps comes down at the same place of the platform', () => {
    const mesh = withPath(floor(1, -99), slab, 15, 0, 0)
    const walker = { ...riderAt(0, 0), vy: 7 }
    do tick(walker, mesh)
    while (!walker.grounded && walker.tick < 99)
    expect(walker.x).toBeCloseTo(platformAt(mesh.platforms[0], (walker.tick - 1) * DT).x, 1)
  })

  it('a platform pushes a walker, but not through a wall, and then lets it go', () => {
    const mesh = withPath(box([-9, 0, -9], [5, 5, 9]), box([-3, 0, -2], [-1, 3, 2]), 6, 0, 0)
    const walker = riderAt(0, 0)
    tick(walker, mesh, 60)
    expect(walker.x).toBeCloseTo(2.4, 1)
    tick(walker, mesh, 170)
    expect(walker.x).toBeCloseTo(4.6, 1)
  })

  it('a lift pushes no walker through the ceiling or the floor', () => {
    const mesh = withPath(box([-9, -1, -9], [9, 4, 9]), slab, 0, 3.9, 0)
    const walker = riderAt(0, 0)
    while (walker.tick < 600) {
      tick(walker, mesh)
      expect(walker.y >= -1 && walker.y < 2.25).toBe(true)
    }
  })
})

it('a walk gives the same result after a similar one as in a new mesh', () => {
  const lift = { ...box([-1, -1, -1], [0, 0.1, 1]), path: [0, 0, 0, 0, 1, 0, 0.3, 0, 2, 0, 0, 0] }
  const mesh = { ...onFloor(ramp(4, 3)), platforms: [lift] }
  const changes = [{}, { grounded: false }, { height: 1.5 }, { vx: 5.0001 }, { tick: 1 + 2 ** 32 }]
  const options = [{}, { radius: 0.2, step: 0.5 }, { height: 1 }, { step: 0.05 }, { slope: 0.3 }, { gravity: 19.999 }]
  for (const change of changes)
    for (const option of [...options, ...options])
      for (const x of [-0.5, 0.5]) {
        const [used, fresh] = [mesh, { ...mesh }].map((one) => {
          const walker = { ...walkerAt(x, 0.38, 0), vx: -5, grounded: true, height: 1.8, tick: 1, ...change }
          walk(walker, DT, solidMesh(one), { ...STANDING, ...option })
          return walker
        })
        expect(used).toEqual(fresh)
      }
})

it('walk says what is missing or wrong', () => {
  const solid = solidMesh(floor())
  const walker = walkerAt(0, 0, 0)
  expect(() => walk(walker, DT, floor() as never, STANDING)).toThrow('Pass solidMesh(level)')
  expect(() => walk({ x: 0, y: 0, z: 0 } as Walker, DT, solid, STANDING)).toThrow('vx, vy, vz and grounded')
  for (const wrong of [{ radius: 0 }, { slope: 45 }, { step: 1.5 }, { height: Number.NaN }])
    expect(() => walk(walker, DT, solid, { ...STANDING, ...wrong })).toThrow('the options are')
  const platforms = [{ ...floor(), path: [0, 0, 0, 0, 1, 0, 0, 0] }]
  expect(() => walk(walker, DT, solidMesh({ ...floor(), platforms }), STANDING)).toThrow('no field `tick`')
  expect(walker).toEqual(walkerAt(0, 0, 0))
})
