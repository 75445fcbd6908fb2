/** Casts a ray through the tree of one part of a mesh. */
import type { SubMeshCollider } from './sub-mesh-collider.ts'
import { COUNT, LINK, NODE, stack } from './triangle-bvh.ts'

/** The origin, the direction and the length. V8 would allocate them as arguments. */
export const ray = /* @__PURE__ */ new Float64Array(7)
export const LENGTH = 6

/** Triangles count as larger by this share, so that no ray slips between two of them. */
const OVERLAP = 1e-9
/** Stands for a direction of 0, whose inverse would give NaN. */
const TINY = 1e-100

/**
 * Shortens `ray` to the nearest triangle that it hits, and returns whether it hits any. A platform takes its time from
 * `onPath`. With `onlyFronts`, the ray hits only triangles whose corners it sees counter-clockwise.
 */
export function shortenRay(part: SubMeshCollider, onlyFronts = false): boolean {
  if (part.path.length > 0) part.place()
  const { boxes, links, corners } = part.tree
  const ox = (ray[0] as number) - part.x
  const oy = (ray[1] as number) - part.y
  const oz = (ray[2] as number) - part.z
  const dx = ray[3] as number
  const dy = ray[4] as number
  const dz = ray[5] as number
  if (Number.isNaN(ox + oy + oz + dx + dy + dz)) return false
  const perX = 1 / (dx + TINY)
  const perY = 1 / (dy + TINY)
  const perZ = 1 / (dz + TINY)
  // Along each axis, the ray enters a box at its least side (0) or at its greatest (3).
  const inX = perX < 0 ? 3 : 0
  const inY = perY < 0 ? 3 : 0
  const inZ = perZ < 0 ? 3 : 0
  let length = ray[LENGTH] as number
  let hasHit = false
  stack[0] = 0
  for (let waiting = 1; waiting > 0;) {
    const node = stack[--waiting] as number
    const enterX = ((boxes[node + inX] as number) - ox) * perX
    const exitX = ((boxes[node + 3 - inX] as number) - ox) * perX
    const enterZ = ((boxes[node + 2 + inZ] as number) - oz) * perZ
    const exitZ = ((boxes[node + 5 - inZ] as number) - oz) * perZ
    if (enterX > exitZ || enterZ > exitX || enterX > length || enterZ > length || exitX < 0 || exitZ < 0) continue
    const enterY = ((boxes[node + 1 + inY] as number) - oy) * perY
    const exitY = ((boxes[node + 4 - inY] as number) - oy) * perY
    if (enterY > exitX || enterY > exitZ || enterX > exitY || enterZ > exitY || enterY > length || exitY < 0) continue
    const link = links[node + LINK] as number
    const count = links[node + COUNT] as number
    if (count < 0) {
      // The nearer child comes first, because a hit in it may spare the other one.
      const isBackwards = (count === -1 ? inX : count === -2 ? inY : inZ) > 0
      stack[waiting++] = isBackwards ? node + NODE : link
      stack[waiting++] = isBackwards ? link : node + NODE
    }
    // Möller and Trumbore, "Fast, Minimum Storage Ray/Triangle Intersection". u and v say where the ray meets the plane.
    for (let at = link; at < link + 9 * count; at += 9) {
      const ax = corners[at] as number
      const ay = corners[at + 1] as number
      const az = corners[at + 2] as number
      const bx = (corners[at + 3] as number) - ax
      const by = (corners[at + 4] as number) - ay
      const bz = (corners[at + 5] as number) - az
      const cx = (corners[at + 6] as number) - ax
      const cy = (corners[at + 7] as number) - ay
      const cz = (corners[at + 8] as number) - az
      const px = dy * cz - dz * cy
      const py = dz * cx - dx * cz
      const pz = dx * cy - dy * cx
      const scale = 1 / (bx * px + by * py + bz * pz)
      const u = ((ox - ax) * px + (oy - ay) * py + (oz - az) * pz) * scale
      if (!(u >= -OVERLAP && u <= 1 + OVERLAP)) continue
      const qx = (oy - ay) * bz - (oz - az) * by
      const qy = (oz - az) * bx - (ox - ax) * bz
      const qz = (ox - ax) * by - (oy - ay) * bx
      const v = (dx * qx + dy * qy + dz * qz) * scale
      const distance = (cx * qx + cy * qy + cz * qz) * scale
      if (!(v >= -OVERLAP && u + v <= 1 + OVERLAP && distance >= 0 && distance <= length)) continue
      if (onlyFronts && scale < 0) continue
      length = Math.abs(distance)
      hasHit = true
    }
  }
  ray[LENGTH] = length
  return hasHit
}
