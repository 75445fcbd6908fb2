/** Meshes and walkers for tests and benches. A browser test bundles this file. */
import type { SeededRandom } from '../../src/math/random.ts'
import { cos, sin } from '../../src/math/trig.ts'
import type { LevelMesh } from '../../src/mesh/level-mesh.ts'
import type { Walker } from '../../src/mesh/walk.ts'

export type Point = readonly [x: number, y: number, z: number]

export const STANDING = { radius: 0.4, height: 1.8, jumpsUphill: true }
export const CROUCHING = { ...STANDING, height: 1.1 }

export const walkerAt = (x: number, y: number, z: number): Walker => ({ x, y, z, vx: 0, vy: 0, vz: 0, grounded: false })

export const quad = (...corners: [Point, Point, Point, Point]): LevelMesh => ({
  points: corners.flat(),
  triangles: [0, 1, 2, 0, 2, 3],
})

export function box(low: Point, high: Point): LevelMesh {
  const corner = (n: number) => low.map((value, axis) => ((n >> axis) & 1 ? (high[axis] as number) : value))
  const faces = ['0462', '1375', '0154', '2673', '0231', '4576']
  return {
    points: [0, 1, 2, 3, 4, 5, 6, 7].flatMap(corner),
    triangles: faces.flatMap((face) => [0, 1, 2, 0, 2, 3].map((at) => Number(face[at]))),
  }
}

export function merged(...meshes: LevelMesh[]): LevelMesh {
  let count = 0
  const triangles = meshes.flatMap((mesh) => {
    const first = count
    count += mesh.points.length / 3
    return mesh.triangles.map((index) => first + index)
  })
  return { points: meshes.flatMap(({ points }) => points), triangles }
}

/** Turns a mesh about y, and then moves it. */
export function placed({ points, triangles }: LevelMesh, angle: number, [x, y, z]: Point = [0, 0, 0]): LevelMesh {
  const moved = points.map((value, at) => {
    if (at % 3 === 0) return x + value * cos(angle) + (points[at + 2] as number) * sin(angle)
    return at % 3 === 1 ? y + value : z + value * cos(angle) - (points[at - 2] as number) * sin(angle)
  })
  return { points: moved, triangles }
}

export const floor = (half = 50, y = 0) => quad([-half, y, -half], [-half, y, half], [half, y, half], [half, y, -half])

/** Ramps and stairs begin at the origin, and rise along x. */
export const ramp = (run: number, rise: number, half = 2) =>
  quad([0, 0, -half], [0, 0, half], [run, rise, half], [run, rise, -half])

export const stairs = (count: number, run: number, rise: number) =>
  merged(...Array.from({ length: count }, (_, n) => box([n * run, 0, -2], [count * run, (n + 1) * rise, 2])))

/** One of the things that are hard to walk among, at the origin. Most of them have no thickness. */
function obstacle(random: SeededRandom): LevelMesh {
  const size = (max: number) => 0.05 + random.next() * max
  const [a, b, c] = [size(4), size(3), size(4)]
  const fence = quad([0, 0, 0], [a, 0, 0], [a, b, 0], [0, b, 0])
  const kinds = [
    () => box([0, 0, 0], [a, b, c]),
    () => box([0, b, 0], [a, b + size(0.3), c]),
    () => stairs(8, 0.2 + size(0.3), size(0.3)),
    () => ramp(a, b),
    () => merged(ramp(a / 2, b), placed(ramp(a / 2, b), Math.PI)),
    () => fence,
    () => merged(fence, placed(fence, size(0.8))),
    () => floor(a / 2, b),
    () => ({ points: [0, b, 0, -1, 0, -1, 1, 0, -1, 0, 0, 1], triangles: [0, 2, 1, 0, 3, 2, 0, 1, 3] }),
    () => ({ points: Array.from({ length: 9 }, () => size(4)), triangles: [0, 1, 2] }),
  ]
  return kinds[Math.floor(random.next() * kinds.length)]?.() ?? fence
}

/** A closed room of 24 × 24, full of obstacles that overlap, with a lift and a shuttle. */
export function playground(random: SeededRandom): LevelMesh {
  const anywhere = () => 22 * random.next() - 11
  const obstacles = Array.from({ length: 60 }, () => placed(obstacle(random), anywhere(), [anywhere(), 0, anywhere()]))
  const platforms = [
    { ...box([-8, -0.2, -8], [-4, 0.1, -4]), path: [0, 0, 0, 0, 2, 0, 8.5, 0, 3, 0, 0, 0] },
    { ...box([-13, 0, 3], [-10, 1.5, 7]), path: [0, 0, 0, 0, 3, 23, 0, 0, 6, 0, 0, 0] },
  ]
  return { ...merged(box([-12, 0, -12], [12, 9, 12]), ...obstacles), platforms }
}

/** Rounds as `fixed` fields do. */
export function roundWalker(walker: Walker, step: number): void {
  for (const name of ['x', 'y', 'z'] as const) walker[name] = Math.round(walker[name] / step) * step
  for (const name of ['vx', 'vy', 'vz'] as const) walker[name] = Math.round(walker[name] * 1024) / 1024
  if (walker.height !== undefined) walker.height = Math.round(walker.height / step) * step
}
