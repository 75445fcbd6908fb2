/** The geometry between a map and its walls: the outlines of objects, moving them, and merging rectangles. */
import { cos, sin } from '@tickmesh/shared'
import { placer } from './read-object.ts'
import type { Point, TiledObject } from './tiled-map.ts'

export interface Rectangle {
  readonly kind: 'rectangle'
  left: number
  top: number
  right: number
  bottom: number
}

/** A `hull` is filled and has no dents. A `loop` is only an outline, and a `line` has two ends. */
export type Obstacle =
  | Rectangle
  | { readonly kind: 'circle'; readonly centre: Point; readonly radius: number }
  | { readonly kind: 'hull' | 'loop' | 'line'; readonly points: readonly Point[] }

const ELLIPSE_CORNERS = 24

/** Four corners in order: a rectangle if its sides are parallel to the axes. */
function fromCorners(points: readonly Point[]): Obstacle {
  const [a, b, c] = points as [Point, Point, Point]
  if (!((a.x === b.x && b.y === c.y) || (a.y === b.y && b.x === c.x))) return { kind: 'hull', points }
  const [left, right] = [Math.min(a.x, c.x), Math.max(a.x, c.x)]
  return { kind: 'rectangle', left, top: Math.min(a.y, c.y), right, bottom: Math.max(a.y, c.y) }
}

const cornersOf = (
  left: number,
  top: number,
  right: number,
  bottom: number,
  place: (x: number, y: number) => Point,
) => [place(left, top), place(right, top), place(right, bottom), place(left, bottom)]

/** Points, texts and shapes without a size are no obstacles. */
export function obstaclesOf({ shape, centre, width, height, angle, points = [] }: TiledObject): Obstacle[] {
  if (shape === 'polygon' || shape === 'polyline')
    return points.length < 2 ? [] : [{ kind: shape === 'polygon' && points.length > 2 ? 'loop' : 'line', points }]
  if (shape === 'point' || shape === 'text' || (width === 0 && height === 0)) return []
  const place = placer(centre, angle)
  const [x, y] = [Math.abs(width) / 2, Math.abs(height) / 2]
  if (x === 0 || y === 0) return [{ kind: 'line', points: [place(-x, -y), place(x, y)] }]
  if (shape === 'rectangle' || shape === 'tile') return [fromCorners(cornersOf(-x, -y, x, y, place))]
  if (x === y) return [{ kind: 'circle', centre, radius: x }]
  if (shape === 'ellipse') return [ellipse(x, y, place)]
  const radius = Math.min(x, y)
  const [coreX, coreY] = [x - radius, y - radius]
  return [
    fromCorners(cornersOf(-(coreX || x), -(coreY || y), coreX || x, coreY || y, place)),
    { kind: 'circle', centre: place(-coreX, -coreY), radius },
    { kind: 'circle', centre: place(coreX, coreY), radius },
  ]
}

function ellipse(radiusX: number, radiusY: number, place: (x: number, y: number) => Point): Obstacle {
  const angles = Array.from({ length: ELLIPSE_CORNERS }, (_, n) => (2 * Math.PI * n) / ELLIPSE_CORNERS)
  return { kind: 'hull', points: angles.map((angle) => place(radiusX * cos(angle), radiusY * sin(angle))) }
}

/** `place` may move, turn, mirror and scale. `scaleX` and `scaleY` say by how much it scales. */
export function moved(
  obstacle: Obstacle,
  place: (x: number, y: number) => Point,
  scaleX: number,
  scaleY: number,
): Obstacle {
  if (obstacle.kind === 'rectangle')
    return fromCorners(cornersOf(obstacle.left, obstacle.top, obstacle.right, obstacle.bottom, place))
  if (obstacle.kind !== 'circle') return { ...obstacle, points: obstacle.points.map(({ x, y }) => place(x, y)) }
  const { centre, radius } = obstacle
  if (scaleX !== scaleY) return ellipse(radius, radius, (x, y) => place(centre.x + x, centre.y + y))
  return { kind: 'circle', centre: place(centre.x, centre.y), radius: radius * Math.abs(scaleX) }
}

/** Joins rectangles that touch and together make a rectangle. Rows come first, so that a floor has no seams. */
export function merged(obstacles: readonly Obstacle[], joinsRows: boolean): Obstacle[] {
  const rectangles = obstacles.filter((obstacle) => obstacle.kind === 'rectangle')
  const rows = joined(rectangles, 'left', 'right', 'top', 'bottom')
  const blocks = joinsRows ? joined(rows, 'top', 'bottom', 'left', 'right') : rows
  return [...blocks, ...obstacles.filter(({ kind }) => kind !== 'rectangle')]
}

type Side = 'left' | 'top' | 'right' | 'bottom'

function joined(rectangles: readonly Rectangle[], start: Side, end: Side, low: Side, high: Side): Rectangle[] {
  const result: Rectangle[] = []
  for (const next of [...rectangles].sort((a, b) => a[low] - b[low] || a[high] - b[high] || a[start] - b[start])) {
    const last = result.at(-1)
    if (last !== undefined && last[low] === next[low] && last[high] === next[high] && next[start] <= last[end])
      last[end] = Math.max(last[end], next[end])
    else result.push({ ...next })
  }
  return result
}
