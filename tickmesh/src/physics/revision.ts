/**
 * Says whether the fixes of revision 2 apply. Without them, a step must compute exactly what it computed in revision 1,
 * because recordings and running rooms of that revision depend on it (docs/internals/compatibility.md).
 */
import type { World } from '@tickmesh/shared/internal'

/** Where a job has the revision of the physics. */
export const JOB_REVISION = 2

export function isMended(world: World): boolean {
  return world.physicsRevision >= 2
}

/** For the solver, which knows no world. */
export function isMendedJob(job: Int32Array): boolean {
  return (job[JOB_REVISION] ?? 0) >= 2
}
