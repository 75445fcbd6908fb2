/** Cuts the part in which bots walk out of the level. A navmesh of a ground that reaches the horizon would fill the memory. */
import { arena, marks } from './arena.ts'

/** Bots stay within this many metres of the box around all starts and posts. */
const MARGIN = 48

type Point = readonly number[]

const places = [...marks('start'), ...marks('post')]
const sides = (['x', 'y', 'z'] as const).flatMap((name, axis) =>
  [1, -1].map((sign) => {
    const edge = Math.max(...places.map((place) => sign * place[name])) + MARGIN
    return (point: Point) => sign * (point[axis] ?? 0) - edge
  }),
)

/** Keeps the part of a polygon whose distance `beyond` a side is not positive (Sutherland-Hodgman). */
function clip(polygon: Point[], beyond: (point: Point) => number): Point[] {
  return polygon.flatMap((to, index) => {
    const from = polygon.at(index - 1) ?? to
    const kept = beyond(to) <= 0 ? [to] : []
    if (beyond(from) <= 0 === beyond(to) <= 0) return kept
    const share = beyond(from) / (beyond(from) - beyond(to))
    return [from.map((value, axis) => value + share * ((to[axis] ?? 0) - value)), ...kept]
  })
}

/** x, y and z of each corner of each triangle. */
export const corners: number[] = []
for (let at = 0; at < arena.triangles.length; at += 3) {
  const triangle = arena.triangles.slice(at, at + 3).map((index) => arena.points.slice(3 * index, 3 * index + 3))
  const [first = [], ...others] = sides.reduce<Point[]>(clip, triangle)
  for (let n = 1; n < others.length; n++) corners.push(...first, ...others.slice(n - 1, n + 1).flat())
}
if (corners.length === 0) throw new Error(`level/arena.glb has no ground within ${MARGIN} m of its starts and posts.`)

function sizeAlong(axis: number): number {
  const values = corners.filter((_, at) => at % 3 === axis)
  return values.reduce((a, b) => Math.max(a, b)) - values.reduce((a, b) => Math.min(a, b))
}

export const [width, depth] = [sizeAlong(0), sizeAlong(2)]
