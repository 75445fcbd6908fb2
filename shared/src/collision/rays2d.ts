/**
 * Rays against 2D shapes, for shots and for walls. Each function takes the ray first: its origin (ox, oy), its
 * direction (dx, dy) of length 1, and its length. It returns the distance to the shape, 0 if the ray starts inside or
 * on it, or -1 if it misses. NaN gives -1. The results are the same in every engine.
 */

import { cos, sin } from '../math/trig.ts'
import { slabEntry, slabExit } from './ray-slab.ts'

/**
 * Distance along a ray to the circle around (cx, cy); -1 if the ray misses. Source: Ericson, Real-Time Collision
 * Detection, 5.3.2, changed to lose less precision.
 */
export function rayCircle(
  ox: number,
  oy: number,
  dx: number,
  dy: number,
  maxDistance: number,
  cx: number,
  cy: number,
  radius: number,
): number {
  const mx = ox - cx
  const my = oy - cy
  if (mx * mx + my * my <= radius * radius) return 0
  const along = mx * dx + my * dy
  if (!(along < 0)) return -1
  const across = mx * dy - my * dx
  const square = radius * radius - across * across
  if (!(square >= 0)) return -1
  const distance = -along - Math.sqrt(square)
  if (!(distance <= maxDistance)) return -1
  return Math.max(distance, 0)
}

/** Distance along a ray to the axis-aligned box around (cx, cy); -1 if the ray misses. */
export function rayBox(
  ox: number,
  oy: number,
  dx: number,
  dy: number,
  maxDistance: number,
  cx: number,
  cy: number,
  halfWidth: number,
  halfHeight: number,
): number {
  const mx = ox - cx
  const my = oy - cy
  const enterX = slabEntry(mx, dx, halfWidth)
  const enterY = slabEntry(my, dy, halfHeight)
  const exitX = slabExit(mx, dx, halfWidth)
  const exitY = slabExit(my, dy, halfHeight)
  const enter = Math.max(enterX, enterY)
  const exit = Math.min(exitX, exitY)
  if (!(enter <= exit && exit >= 0)) return -1
  if (enter <= 0) return 0
  return enter <= maxDistance ? enter : -1
}

/**
 * Distance along a ray to the box around (cx, cy) that is turned by `angle` radians, from +x towards +y; -1 if the ray
 * misses.
 */
export function rayOrientedBox(
  ox: number,
  oy: number,
  dx: number,
  dy: number,
  maxDistance: number,
  cx: number,
  cy: number,
  halfWidth: number,
  halfHeight: number,
  angle: number,
): number {
  const c = cos(angle)
  const s = sin(angle)
  const mx = ox - cx
  const my = oy - cy
  return rayBox(
    c * mx + s * my,
    c * my - s * mx,
    c * dx + s * dy,
    c * dy - s * dx,
    maxDistance,
    0,
    0,
    halfWidth,
    halfHeight,
  )
}

/**
 * Distance along a ray to a capsule around (cx, cy); -1 if the ray misses. `halfCore` is half the length of the capsule
 * without its round ends. `angle` is its direction in radians, from +x towards +y.
 */
export function rayCapsule(
  ox: number,
  oy: number,
  dx: number,
  dy: number,
  maxDistance: number,
  cx: number,
  cy: number,
  halfCore: number,
  radius: number,
  angle: number,
): number {
  const c = cos(angle)
  const s = sin(angle)
  const x = c * (ox - cx) + s * (oy - cy)
  const y = c * (oy - cy) - s * (ox - cx)
  const ux = c * dx + s * dy
  const uy = c * dy - s * dx
  const nearest = Math.min(Math.max(x, -halfCore), halfCore)
  if ((x - nearest) * (x - nearest) + y * y <= radius * radius) return 0
  let entryX = x
  if (Math.abs(y) > radius) {
    if (!(y * uy < 0)) return -1
    const distance = (Math.abs(y) - radius) / Math.abs(uy)
    entryX = x + ux * distance
    if (Math.abs(entryX) <= halfCore) return distance <= maxDistance ? distance : -1
  }
  return rayCircle(x, y, ux, uy, maxDistance, entryX > 0 ? halfCore : -halfCore, 0, radius)
}

/**
 * Distance along a ray to the thin wall from (ax, ay) to (bx, by); -1 if the ray misses. A ray parallel to the wall
 * hits it only if it starts on the wall.
 */
export function raySegment(
  ox: number,
  oy: number,
  dx: number,
  dy: number,
  maxDistance: number,
  ax: number,
  ay: number,
  bx: number,
  by: number,
): number {
  const wx = bx - ax
  const wy = by - ay
  const mx = ax - ox
  const my = ay - oy
  const cross = dx * wy - dy * wx
  if (cross === 0) {
    const on = mx * wy - my * wx === 0 && mx * (mx + wx) + my * (my + wy) <= 0
    return on ? 0 : -1
  }
  const distance = (mx * wy - my * wx) / cross
  const part = (mx * dy - my * dx) / cross
  if (!(distance >= 0 && distance <= maxDistance && part >= 0 && part <= 1)) return -1
  return Math.max(distance, 0)
}
