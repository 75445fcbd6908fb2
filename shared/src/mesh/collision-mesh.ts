/** A level's mesh, made ready for rays and for `walk`. The results are the same in every engine. */
import { checkMesh, type LevelMesh, onPath } from './level-mesh.ts'
import { LENGTH, ray, shortenRay } from './mesh-raycast.ts'
import { SubMeshCollider } from './sub-mesh-collider.ts'

/** What `solidMesh` returns. */
export interface Solid {
  /**
   * Distance along a ray to the nearest triangle, or -1 if it hits none. The direction has the length 1. Platforms are
   * hit where they are at `seconds`, which is `ctx.tick * ctx.dt` in a step. Without `seconds`, they are not hit.
   */
  ray(x: number, y: number, z: number, dx: number, dy: number, dz: number, length: number, seconds?: number): number
}

export class CollisionMesh implements Solid {
  readonly fixed: SubMeshCollider
  readonly platforms: readonly SubMeshCollider[]
  /** The `platforms` of the mesh as it was given. */
  readonly platformData: LevelMesh['platforms']
  /** The table of character-move-cache.ts. The first walk makes it. */
  recent: Float64Array | undefined = undefined

  constructor(mesh: LevelMesh) {
    checkMesh(mesh)
    this.platformData = mesh.platforms
    this.fixed = new SubMeshCollider(mesh, [])
    this.platforms = (mesh.platforms ?? []).map((platform) => new SubMeshCollider(platform, platform.path))
  }

  ray(x: number, y: number, z: number, dx: number, dy: number, dz: number, length: number, seconds?: number): number {
    ray[0] = x
    ray[1] = y
    ray[2] = z
    ray[3] = dx
    ray[4] = dy
    ray[5] = dz
    ray[LENGTH] = length
    if (seconds !== undefined) onPath[3] = seconds
    return shortenRayToAll(this, seconds !== undefined) ? ray[LENGTH] : -1
  }
}

function shortenRayToAll({ fixed, platforms }: CollisionMesh, withPlatforms: boolean): boolean {
  let hasHit = shortenRay(fixed)
  for (let index = 0; withPlatforms && index < platforms.length; index++)
    if (shortenRay(platforms[index] as SubMeshCollider)) hasHit = true
  return hasHit
}

const solids = /* @__PURE__ */ new WeakMap<LevelMesh, Solid>()

/**
 * Makes a mesh solid, for `walk` and for rays. The first call with an object builds a tree of its triangles, and later
 * calls return the same result. So pass the same object each time, such as the level, and do not change it.
 *
 *     const isHidden = solidMesh(ctx.level).ray(eye.x, eye.y, eye.z, dx, dy, dz, distance) >= 0
 */
export function solidMesh(mesh: LevelMesh): Solid {
  let solid = solids.get(mesh)
  if (solid === undefined) {
    solid = new CollisionMesh(mesh)
    solids.set(mesh, solid)
  }
  return solid
}
