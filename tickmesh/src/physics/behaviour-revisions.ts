/**
 * Says which fixes apply. Without the fixes of a revision, a step must compute exactly what it computed in the revision
 * before, because recordings and journals of that revision depend on it (docs/internals/compatibility.md).
 */
import type { World } from '@tickmesh/shared/internal'

/** Where a job has the revision of the physics. */
export const JOB_REVISION = 2

export function isMended(world: World): boolean {
  return world.physicsRevision >= 2
}

/** From revision 3 on, a body rests only while it lies on something that has not changed. */
export function checksSupport(world: World): boolean {
  return world.physicsRevision >= 3
}

/** From revision 5 on, bodies that can touch nothing skip Rapier. */
export function skipsLoneBodies(world: World): boolean {
  return world.physicsRevision >= 5
}

/** From revision 5 on, a job gets only the scenery that has a segment or a triangle within reach. */
export function usesSceneryTree(job: Int32Array): boolean {
  return (job[JOB_REVISION] ?? 0) >= 5
}

/** For the solver, which knows no world. */
export function isMendedJob(job: Int32Array): boolean {
  return (job[JOB_REVISION] ?? 0) >= 2
}
