/** What the option `stopAt` of a ray takes: the level, as a list of walls in 2D, and as a mesh in 3D. */
import { NetError } from '../errors/error.ts'
import type { Wall } from './wall-collision.ts'
import { rayWalls } from './wall-queries.ts'

/** A mesh brings its own code, so that games without one do not load it. */
export interface Obstacle3 {
  /**
   * Distance from (ox, oy, oz) along the unit vector (dx, dy, dz), at most `maxDistance`; -1 if the ray misses.
   * Platforms are where they are at the room's time `seconds`.
   */
  ray(
    ox: number,
    oy: number,
    oz: number,
    dx: number,
    dy: number,
    dz: number,
    maxDistance: number,
    seconds?: number,
  ): number
}

export type RayStop = readonly Wall[] | Obstacle3

/** Distance along a ray to the level; -1 if the ray misses it. */
export function rayStop(
  ox: number,
  oy: number,
  oz: number,
  dx: number,
  dy: number,
  dz: number,
  maxDistance: number,
  stop: RayStop,
  now: { readonly tick: number; readonly dt: number } | undefined,
): number {
  if (!('ray' in stop)) return rayWalls(ox, oy, dx, dy, maxDistance, stop)
  // A client draws platforms at the time that it predicts, not in the past.
  return stop.ray(ox, oy, oz, dx, dy, dz, maxDistance, now && now.tick * now.dt)
}

export function checkRayStop(stop: RayStop | undefined, dimensions: 2 | 3, hasHitboxes: boolean): void {
  if (stop === undefined) return
  if (dimensions === 2 && !Array.isArray(stop))
    throw bad('`stopAt` of raycast is no list.', 'Give a list of walls. For a mesh, call raycast3.')
  if (dimensions === 3 && typeof (stop as Partial<Obstacle3> | null)?.ray !== 'function')
    throw bad('`stopAt` of raycast3 is no solid mesh.', 'Give what solidMesh returns. For 2D walls, call raycast.')
  if (!hasHitboxes)
    throw bad(
      'a ray has `stopAt`, but no entity of this game has a hitbox.',
      `Give its targets a hitbox. For a ray against the level only, call ${dimensions === 2 ? 'rayWalls' : 'solid.ray'}.`,
    )
}

function bad(problem: string, remedy: string): NetError {
  return new NetError('BAD_ARGUMENT', problem, remedy)
}
