/** Collects the triangles that may touch an upright cylinder. */
import type { SubMeshCollider } from './sub-mesh-collider.ts'
import { COUNT, LINK, NODE, stack } from './triangle-bvh.ts'

export class CandidateTriangle {
  /** x, y and z of the three corners. x and z are measured from the cylinder's axis. */
  readonly corners = new Float64Array(9)
  part: SubMeshCollider | undefined = undefined
  low = 0
  high = 0
  /** The triangle is at least this far from the axis. */
  gap = 0
  /** Points to its outside, and has any length. */
  normalX = 0
  normalY = 0
  normalZ = 0
  /** How much the triangle rises for each unit of way uphill. Infinity if it is upright. */
  steepness = 0
}

export class TriangleBroadphase {
  x = 0
  z = 0
  radius = 0
  bottom = 0
  top = 0
  /** A triangle of a platform counts only if the axis at this height is on its outside. */
  middle = 0
  count = 0
  /** The first `count` are valid. The list grows to the most that were ever near, and is used again. */
  readonly list: CandidateTriangle[] = []

  addAll(part: SubMeshCollider): void {
    const { boxes, links } = part.tree
    const west = this.x - part.x - this.radius
    const east = this.x - part.x + this.radius
    const north = this.z - part.z - this.radius
    const south = this.z - part.z + this.radius
    const bottom = this.bottom - part.y
    const top = this.top - part.y
    for (let node = 0, waiting = 0; ;) {
      const isNear =
        (boxes[node] as number) <= east &&
        (boxes[node + 3] as number) >= west &&
        (boxes[node + 2] as number) <= south &&
        (boxes[node + 5] as number) >= north &&
        (boxes[node + 1] as number) <= top &&
        (boxes[node + 4] as number) >= bottom
      const count = isNear ? (links[node + COUNT] as number) : 0
      if (count < 0) {
        stack[waiting++] = links[node + LINK] as number
        node += NODE
        continue
      }
      for (let index = 0; index < count; index++) this.#add(part, (links[node + LINK] as number) + 9 * index)
      if (waiting === 0) return
      node = stack[--waiting] as number
    }
  }

  #add(part: SubMeshCollider, at: number): void {
    const from = part.tree.corners
    const ax = (from[at] as number) + (part.x - this.x)
    const bx = (from[at + 3] as number) + (part.x - this.x)
    const cx = (from[at + 6] as number) + (part.x - this.x)
    const az = (from[at + 2] as number) + (part.z - this.z)
    const bz = (from[at + 5] as number) + (part.z - this.z)
    const cz = (from[at + 8] as number) + (part.z - this.z)
    const gapX = Math.max(0, Math.min(ax, bx, cx), -Math.max(ax, bx, cx))
    const gapZ = Math.max(0, Math.min(az, bz, cz), -Math.max(az, bz, cz))
    if (gapX * gapX + gapZ * gapZ > this.radius * this.radius) return
    const ay = (from[at + 1] as number) + part.y
    const by = (from[at + 4] as number) + part.y
    const cy = (from[at + 7] as number) + part.y
    const nx = (by - ay) * (cz - az) - (bz - az) * (cy - ay)
    const ny = (bz - az) * (cx - ax) - (bx - ax) * (cz - az)
    const nz = (bx - ax) * (cy - ay) - (by - ay) * (cx - ax)
    if (nx === 0 && ny === 0 && nz === 0) return
    if (part.path.length > 0 && ny * (this.middle - ay) < nx * ax + nz * az) return
    if (this.count === this.list.length) this.list.push(new CandidateTriangle())
    const triangle = this.list[this.count++] as CandidateTriangle
    const { corners } = triangle
    corners[0] = ax
    corners[1] = ay
    corners[2] = az
    corners[3] = bx
    corners[4] = by
    corners[5] = bz
    corners[6] = cx
    corners[7] = cy
    corners[8] = cz
    triangle.part = part
    triangle.low = Math.min(ay, by, cy)
    triangle.high = Math.max(ay, by, cy)
    triangle.gap = Math.sqrt(gapX * gapX + gapZ * gapZ)
    triangle.normalX = nx
    triangle.normalY = ny
    triangle.normalZ = nz
    triangle.steepness = Math.sqrt(nx * nx + nz * nz) / Math.abs(ny)
  }
}
