import { describe, expect, it } from 'vitest'
import { solidMesh } from '../../src/mesh/collision-mesh.ts'
import type { LevelMesh } from '../../src/mesh/level-mesh.ts'
import { type Walker, walk } from '../../src/mesh/walk.ts'
import {
  box,
  floor,
  merged,
  type Point,
  placed,
  quad,
  ramp,
  roundWalker,
  STANDING,
  stairs,
  walkerAt,
} from './shapes.ts'

const rise = (degrees: number) => Math.tan((degrees * Math.PI) / 180)
const range = (values: number[]) => Math.max(...values) - Math.min(...values)
const places = (states: Walker[]) => new Set(states.map(({ x, y, z }) => `${x} ${y} ${z}`)).size
const flipped = ({ points, triangles }: LevelMesh) => ({ points, triangles: [...triangles].reverse() })
const onGround = (...meshes: LevelMesh[]) => merged(box([-50, -1, -50], [50, 0, 50]), ...meshes)

/** Its bottom runs along z, and rises by `along` degrees. */
function gully(left: number, right: number, along = 0): LevelMesh {
  const end = 40 * rise(along)
  const bank = (x: number) => quad([0, -end, -40], [0, end, 40], [x, end + 9, 40], [x, 9 - end, -40])
  return merged(bank(-9 / rise(left)), bank(9 / rise(right)))
}

function pit(sides: number, degrees: number): LevelMesh {
  const half = 9 * Math.tan(Math.PI / sides)
  const face = { points: [0, 0, 0, 9, 9 * rise(degrees), -half, 9, 9 * rise(degrees), half], triangles: [0, 2, 1] }
  return merged(...Array.from({ length: sides }, (_, n) => placed(face, 0.2 + (2 * Math.PI * n) / sides)))
}

describe.each([
  [256, 60],
  [64, 60],
  [256, 30],
])('with positions in steps of 1/%i, at %i Hz', (steps, rate) => {
  /** Holds these velocities, and returns the walker after each tick. */
  function run(walker: Walker, mesh: LevelMesh, seconds: number, held = {}): Walker[] {
    return Array.from({ length: Math.round(seconds * rate) }, () => {
      walk(Object.assign(walker, held), 1 / rate, solidMesh(mesh), STANDING)
      roundWalker(walker, 1 / steps)
      return { ...walker }
    })
  }

  function expectRestAndJump(walker: Walker, mesh: LevelMesh): void {
    run(walker, mesh, 2)
    run(walker, mesh, 0.5, { vx: 0, vz: 0 })
    const resting = run(walker, mesh, 0.5, { vx: 0, vz: 0 })
    expect([places(resting), resting.every(({ grounded }) => grounded)]).toEqual([1, true])
    expect(range(run(Object.assign(walker, { vy: 7 }), mesh, 0.4).map(({ y }) => y))).toBeGreaterThan(0.8)
  }

  it.each([
    [50, 50, 0],
    [65, 65, 0],
    [80, 80, 0],
    [90, 55, 0],
    [100, 50, 0],
    [60, 60, 20],
    [50, 75, 35],
  ])('a walker rests, jumps and runs both ways between banks of %i° and %i° that rise by %i°', (left, right, along) => {
    for (const angle of [0, 0.6]) {
      const mesh = placed(gully(left, right, along), angle)
      const aside = 0.2 + 2.5 * (1 / rise(right) - 1 / rise(left))
      const walker = walkerAt(aside * Math.cos(angle), 4, -aside * Math.sin(angle))
      expectRestAndJump(walker, mesh)
      run(walker, mesh, 1, { vx: 0, vz: 0 })
      for (const speed of [7, -7, 2]) {
        const { x, z } = walker
        const states = run(walker, mesh, 1, { vx: speed * Math.sin(angle), vz: speed * Math.cos(angle) })
        expect(states.every(({ grounded }) => grounded)).toBe(true)
        expect(Math.hypot(walker.x - x, walker.z - z) / Math.abs(speed)).toBeGreaterThan(0.85)
      }
    }
  })

  it('a walker that steers into a bank still runs along the gully, and does not climb the bank', () => {
    const [walker, mesh] = [walkerAt(0, 1, 0), gully(55, 55)]
    run(walker, mesh, 1)
    const states = run(walker, mesh, 1, { vx: 5, vz: 5 })
    expect(walker.z).toBeGreaterThan(4.5)
    expect(range(states.map(({ y }) => y))).toBeLessThan(0.02)
    expect(states.every(({ grounded }) => grounded)).toBe(true)
  })

  it('a walker slides down a crease that is too steep, and cannot climb it', () => {
    const [walker, mesh] = [walkerAt(0, 2, 0), gully(75, 75, 55)]
    for (let tick = 0; tick < 1.5 * rate; tick++)
      run(walker, mesh, 1 / rate, { vz: 5, ...(walker.grounded && { vy: 7 }) })
    expect(walker.y).toBeLessThan(-3)
  })

  it.each([3, 4, 5, 16])('a walker comes to rest in a pit with %i sides, and can jump', (sides) => {
    for (const degrees of [50, 65, 80]) expectRestAndJump(walkerAt(0.1, 4, 0.05), pit(sides, degrees))
  })

  const wall = (half: number) => box([-half, 0, -5], [half, 3, 5])
  const crate = box([-0.625, 0, -0.625], [0.625, 1.25, 0.625])
  it.each<[string, LevelMesh, Point, Point]>([
    ['with its knees in the ground', onGround(), [0, -0.6, 0], [0, 0, 0]],
    ['with its chest in the ground', onGround(), [0, -1.25, 0], [0, 0, 0]],
    ['up to its neck in a thin floor', floor(), [0, -1.6, 0], [0, 0, 0]],
    ['in a floor that faces down', flipped(floor()), [0, -1.25, 0], [0, 0, 0]],
    ['in the ground above a far floor', onGround(floor(99, -30)), [0, -1.25, 0], [0, 0, 0]],
    ['at the edge of a crate', onGround(crate), [0.55, 0, 0], [1.03, 0, 0]],
    ['in a wide crate', onGround(box([-3, 0, -3], [3, 1.25, 3])), [0, 0, 0], [0, 1.25, 0]],
    ['in a wall of 30 cm', onGround(wall(0.15)), [-0.1, 0, 0], [-0.55, 0, 0]],
    ['in a wall of 4 cm', onGround(wall(0.02)), [0.01, 0, 0], [0.42, 0, 0]],
    ['in a slanted wall', onGround(placed(wall(0.3), 0.4)), [0.2, 0, 0], [0.7, 0, -0.1]],
    ['in a post', onGround(box([-0.1, 0, -0.1], [0.1, 3, 0.1])), [0, 0, 0.06], [0, 0, 0.5]],
    ['with its head in a ceiling', onGround(box([-9, 3, -9], [9, 3.2, 9])), [0, 1.7, 0], [0, 0, 0]],
    ['with its chest in a ceiling', onGround(box([-9, 3, -9], [9, 4, 9])), [0, 2, 0], [0, 0, 0]],
    ['in a wall at the end of the level', onGround(box([49.7, 0, -9], [50, 3, 9])), [49.95, 0, 0], [49.3, 0, 0]],
  ])('a walker that starts %s comes to rest nearby', (_name, mesh, start, [x, y, z]) => {
    const walker = walkerAt(...start)
    expectRestAndJump(walker, mesh)
    run(walker, mesh, 1)
    expect(walker.y).toBe(y)
    expect(Math.hypot(walker.x - x, walker.z - z)).toBeLessThan(0.25)
  })

  it.each<[string, LevelMesh]>([
    ['under a low ceiling', box([-9, 1.3, -9], [9, 1.35, 9])],
    ['between two thin walls', merged(placed(wall(0.02), 0, [0.25, 0, 0]), placed(wall(0.02), 0, [-0.25, 0, 0]))],
  ])('a walker that has no room %s stays still, and is not pushed through', (_name, mesh) => {
    const states = run(walkerAt(0, 0, 0), onGround(mesh), 0.2, { vx: 7, vy: 7 })
    expect([places(states), states[0]]).toMatchObject([1, { x: 0, y: 0, z: 0 }])
  })

  /** Jumps at full speed, and returns the greatest height above the slope, and above the start. */
  function jump(mesh: LevelMesh, x: number, slope: number, vx: number): [number, number] {
    const walker = walkerAt(x, x * slope + 1, 0)
    run(walker, mesh, 1)
    run(walker, mesh, 0.2, { vx })
    const from = { ...walker }
    const states = run(Object.assign(walker, { vy: 7 }), mesh, 0.7, { vx })
    const above = ({ x, y }: Walker) => y - from.y - (x - from.x) * slope
    const flight = states.filter((state) => !state.grounded && above(state) > 0.3)
    return [Math.max(...flight.map(above)), Math.max(...flight.map(({ y }) => y - from.y))]
  }

  it.each<[string, LevelMesh, number]>([
    ['a ramp of 15°', ramp(20, 20 * rise(15)), rise(15)],
    ['a ramp of 33°', ramp(20, 20 * rise(33)), rise(33)],
    ['a ramp of 45°', ramp(20, 20), 1],
    ['stairs', stairs(60, 0.3, 0.18), 0.6],
    ['long stairs', stairs(25, 0.8, 0.45), 0.45 / 0.8],
    ['a gully', placed(gully(60, 60, 30), Math.PI / 2), rise(30)],
  ])('a jump clears %s, up and down, and gets no higher than one from further up', (_name, mesh, slope) => {
    for (const x of [8, 8.2, 8.4, 8.6]) {
      const [clearance, height] = jump(mesh, x, slope, 7)
      expect(clearance).toBeGreaterThan(0.45)
      expect(height).toBeLessThan(1.225 + 2.45 * slope + 0.3)
      expect(jump(mesh, x, slope, -7)[0]).toBeGreaterThan(1.1)
    }
  })

  it('a jump before a crate or a far step starts as on flat ground', () => {
    const takeOff = (mesh: LevelMesh) =>
      run({ ...walkerAt(0, 0, 0), vx: 7, vy: 7, grounded: true }, mesh, 1 / rate)[0]?.vy
    for (const mesh of [box([0.6, 0, -2], [9, 3, 2]), box([0.6, 0, -2], [9, 0.8, 2]), box([1.5, 0, -2], [9, 0.4, 2])])
      expect(takeOff(onGround(mesh))).toBe(takeOff(floor()))
  })
})
