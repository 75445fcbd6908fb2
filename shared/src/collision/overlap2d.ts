/**
 * Tests whether a circle overlaps a 2D shape. Touching counts as overlap, and NaN gives false. The results are the same
 * in every engine.
 */
import { cos, sin } from '../math/trig.ts'

export function circleTouchesCircle(
  ax: number,
  ay: number,
  radiusA: number,
  bx: number,
  by: number,
  radiusB: number,
): boolean {
  const reach = radiusA + radiusB
  return (ax - bx) * (ax - bx) + (ay - by) * (ay - by) <= reach * reach
}

/** Returns whether a circle around (x, y) overlaps a box around (cx, cy) whose sides are parallel to the axes. */
export function circleTouchesBox(
  x: number,
  y: number,
  radius: number,
  cx: number,
  cy: number,
  halfWidth: number,
  halfHeight: number,
): boolean {
  const beyondX = Math.abs(x - cx) - halfWidth
  const beyondY = Math.abs(y - cy) - halfHeight
  const gapX = Math.max(beyondX, 0)
  const gapY = Math.max(beyondY, 0)
  return gapX * gapX + gapY * gapY <= radius * radius
}

/**
 * Returns whether a circle around (x, y) overlaps a box around (cx, cy). The box is turned by `angle` radians, from +x
 * towards +y.
 */
export function circleTouchesOrientedBox(
  x: number,
  y: number,
  radius: number,
  cx: number,
  cy: number,
  halfWidth: number,
  halfHeight: number,
  angle: number,
): boolean {
  const c = cos(angle)
  const s = sin(angle)
  return circleTouchesBox(c * (x - cx) + s * (y - cy), c * (y - cy) - s * (x - cx), radius, 0, 0, halfWidth, halfHeight)
}

/**
 * Returns whether a circle around (x, y) overlaps a capsule around (cx, cy). The capsule consists of all points within
 * `radiusB` of a segment. The segment reaches `halfCore` to both sides of the centre, in the direction `angle`.
 */
export function circleTouchesCapsule(
  x: number,
  y: number,
  radius: number,
  cx: number,
  cy: number,
  halfCore: number,
  radiusB: number,
  angle: number,
): boolean {
  const c = cos(angle)
  const s = sin(angle)
  // A capsule is a box of height 0, enlarged by its radius.
  return circleTouchesBox(c * (x - cx) + s * (y - cy), c * (y - cy) - s * (x - cx), radius + radiusB, 0, 0, halfCore, 0)
}
