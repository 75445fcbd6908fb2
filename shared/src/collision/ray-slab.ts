/**
 * Intersects a ray with a slab: all points within `half` of the origin along one axis. A box is the intersection of two
 * or three slabs. Source: Kay and Kajiya 1986.
 */

/**
 * Distance at which the ray enters the slab. If the ray is parallel to the slab: -Infinity inside it, Infinity outside.
 */
export function slabEntry(offset: number, direction: number, half: number): number {
  if (direction === 0) return Math.abs(offset) <= half ? Number.NEGATIVE_INFINITY : Number.POSITIVE_INFINITY
  return ((direction > 0 ? -half : half) - offset) / direction
}

/**
 * Distance at which the ray leaves the slab. If the ray is parallel to the slab: Infinity inside it, -Infinity outside.
 */
export function slabExit(offset: number, direction: number, half: number): number {
  if (direction === 0) return Math.abs(offset) <= half ? Number.POSITIVE_INFINITY : Number.NEGATIVE_INFINITY
  return ((direction > 0 ? half : -half) - offset) / direction
}
