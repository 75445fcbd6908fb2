/**
 * Tests whether a sphere overlaps a 3D shape; y points up. Touching counts as overlap, and NaN gives false. The results
 * are the same in every engine.
 */
import { cos, sin } from '../math/trig.ts'

export function sphereTouchesSphere(
  ax: number,
  ay: number,
  az: number,
  radiusA: number,
  bx: number,
  by: number,
  bz: number,
  radiusB: number,
): boolean {
  const reach = radiusA + radiusB
  return (ax - bx) * (ax - bx) + (ay - by) * (ay - by) + (az - bz) * (az - bz) <= reach * reach
}

/**
 * Returns whether a sphere around (x, y, z) overlaps a box around (cx, cy, cz) whose sides are parallel to the axes.
 */
export function sphereTouchesBox3(
  x: number,
  y: number,
  z: number,
  radius: number,
  cx: number,
  cy: number,
  cz: number,
  halfWidth: number,
  halfHeight: number,
  halfDepth: number,
): boolean {
  const beyondX = Math.abs(x - cx) - halfWidth
  const beyondY = Math.abs(y - cy) - halfHeight
  const beyondZ = Math.abs(z - cz) - halfDepth
  const gapX = Math.max(beyondX, 0)
  const gapY = Math.max(beyondY, 0)
  const gapZ = Math.max(beyondZ, 0)
  return gapX * gapX + gapY * gapY + gapZ * gapZ <= radius * radius
}

/**
 * Returns whether a sphere around (x, y, z) overlaps a box around (cx, cy, cz). The box is turned by `yaw` radians
 * about the y axis, from +z towards +x.
 */
export function sphereTouchesYawBox3(
  x: number,
  y: number,
  z: number,
  radius: number,
  cx: number,
  cy: number,
  cz: number,
  halfWidth: number,
  halfHeight: number,
  halfDepth: number,
  yaw: number,
): boolean {
  const c = cos(yaw)
  const s = sin(yaw)
  return sphereTouchesBox3(
    c * (x - cx) - s * (z - cz),
    y - cy,
    s * (x - cx) + c * (z - cz),
    radius,
    0,
    0,
    0,
    halfWidth,
    halfHeight,
    halfDepth,
  )
}

/**
 * Returns whether a sphere around (x, y, z) overlaps an upright capsule around (cx, cy, cz). The capsule consists of
 * all points within `radiusB` of a vertical segment, which reaches `halfCore` up and down from the centre.
 */
export function sphereTouchesCapsule3(
  x: number,
  y: number,
  z: number,
  radius: number,
  cx: number,
  cy: number,
  cz: number,
  halfCore: number,
  radiusB: number,
): boolean {
  // A capsule is a box of width and depth 0, enlarged by its radius.
  return sphereTouchesBox3(x, y, z, radius + radiusB, cx, cy, cz, 0, halfCore, 0)
}
