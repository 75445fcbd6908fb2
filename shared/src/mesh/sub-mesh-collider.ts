/** The fixed triangles of a mesh, or one platform: its tree, and its offset at the moment of a query. */
import { followPath, type LevelMesh, onPath } from './level-mesh.ts'
import { buildBvh, type TriangleBvh } from './triangle-bvh.ts'

export class SubMeshCollider {
  readonly tree: TriangleBvh
  /** Empty for the fixed triangles. */
  readonly path: readonly number[]
  /** The box that it never leaves: the least x, y and z, then the greatest. */
  readonly range: Float64Array
  x = 0
  y = 0
  z = 0
  /** How far the part moves in the tick that `walk` computes. */
  wayX = 0
  wayY = 0
  wayZ = 0

  constructor(mesh: LevelMesh, path: readonly number[]) {
    this.tree = buildBvh(mesh)
    this.path = path
    this.range = Float64Array.from(this.tree.boxes.subarray(0, 6), (side, at) => {
      const offsets = path.filter((_, index) => index % 4 === 1 + (at % 3))
      return side + offsets.reduce((a, b) => (at < 3 ? Math.min(a, b) : Math.max(a, b)), offsets[0] ?? 0)
    })
  }

  /** Goes to where it is at the time in `onPath`. */
  place(): void {
    followPath(this.path)
    this.x = onPath[0] as number
    this.y = onPath[1] as number
    this.z = onPath[2] as number
  }
}
