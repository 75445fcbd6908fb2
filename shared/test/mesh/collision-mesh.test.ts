import { expect, it } from 'vitest'
import { SeededRandom } from '../../src/math/random.ts'
import { solidMesh } from '../../src/mesh/collision-mesh.ts'
import { type LevelMesh, platformAt } from '../../src/mesh/level-mesh.ts'
import { box, floor, merged, placed, playground } from './shapes.ts'

const FAR = Number.POSITIVE_INFINITY

it('a ray finds the same triangle through the tree as by trying each', { tags: ['long'] }, () => {
  const random = new SeededRandom(1)
  const mesh = playground(random)
  const each = Array.from({ length: mesh.triangles.length / 3 }, (_, n) =>
    solidMesh({ points: mesh.points, triangles: mesh.triangles.slice(3 * n, 3 * n + 3) }),
  )
  const any = () => 2 * random.next() - 1
  for (let n = 0; n < 200; n++) {
    const [dx, dy, dz] = [any(), n % 3 === 0 ? 0 : any(), n % 4 === 0 ? -0 : any()]
    const size = Math.hypot(dx, dy, dz)
    const ray = [11 * any(), 2 + any(), 11 * any(), dx / size, dy / size, dz / size, FAR] as const
    const nearest = Math.min(...each.map((one) => one.ray(...ray)).filter((distance) => distance >= 0))
    expect(solidMesh(mesh).ray(...ray)).toBe(nearest)
  }
})

it('a ray hits both sides within its length, and slips through no edge or corner', () => {
  const tiles = Array.from({ length: 64 }, (_, n) => placed(floor(0.5), 0, [n % 8, 0, n >> 3]))
  const solid = solidMesh(merged(...tiles))
  for (let x = -0.5; x <= 7.5; x += 0.25)
    for (let z = -0.5; z <= 7.5; z += 0.25) expect(solid.ray(x, 2, z, 0, -1, 0, 2)).toBe(2)
  expect(solid.ray(1, -4, 1, 0.6, 0.8, 0, FAR)).toBeCloseTo(5, 12)
  expect(solid.ray(1, 2, 1, 0, -1, 0, 1.99)).toBe(-1)
  expect(solid.ray(1, 2, 1, 0, 1, 0, FAR)).toBe(-1)
  expect(solid.ray(1, 2, 1, Number.NaN, -1, 0, FAR)).toBe(-1)
  expect(solid.ray(1, 2, 1, 0, 0, 0, FAR)).toBe(-1)
})

it('a ray hits a platform where it is at the given time', () => {
  const lift = { ...box([-1, 0, -1], [1, 1, 1]), path: [1, 0, 0, 0, 3, 0, 4, 0, 4, 0, 0, 0] }
  const solid = solidMesh({ ...floor(), platforms: [lift] })
  const distances = [undefined, 0.5, 2, 3.5, 7, -1].map((seconds) => solid.ray(0, 9, 0, 0, -1, 0, FAR, seconds))
  expect(distances).toEqual([9, 8, 6, 6, 4, 4])
  expect(platformAt(lift, 6)).toEqual({ x: 0, y: 2, z: 0 })
})

it('meshes without triangles, with equal ones, and of very different sizes get a tree', () => {
  expect(solidMesh({ points: [], triangles: [] }).ray(0, 0, 0, 1, 0, 0, FAR)).toBe(-1)
  expect(solidMesh(merged(...Array.from({ length: 500 }, () => floor()))).ray(0, 1, 0, 0, -1, 0, FAR)).toBe(1)
  const layers = Array.from({ length: 180 }, (_, n) => floor(1, 2 ** (n - 90)))
  expect(solidMesh(merged(...layers)).ray(0, -1, 0, 0, 1, 0, FAR)).toBe(1)
})

it.each([
  [undefined, 'the mesh is undefined'],
  [Promise.resolve(), 'awaited'],
  [{ points: [0, 0], triangles: [] }, 'points is no list of 3'],
  [{ points: [0, 0, Number.NaN], triangles: [] }, 'points[2] is NaN'],
  [{ ...floor(), triangles: [0, 1, 4] }, 'triangles[2] is 4, but there are 4 points'],
  [{ ...floor(), platforms: [{ ...floor(), path: [1, 0, 0, 0, 1, 0, 0, 0] }] }, 'times do not rise'],
  [{ ...floor(), platforms: [{ ...floor(), path: [0, 0, 0, 0, 1, 0, 1, 0] }] }, 'does not end where it begins'],
])('solidMesh refuses a wrong mesh: %#', (mesh, message) => {
  expect(() => solidMesh(mesh as LevelMesh)).toThrow(message)
})
