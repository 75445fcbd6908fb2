/** Circles and rays against thousands of walls. The results are the same in every engine, and nothing is allocated. */
import { FULL_TEXTS } from '#texts'
import { rayBox, rayCircle, raySegment } from './rays2d.ts'
import { BOX, LINE, type WallBvh, wallBvhOf } from './wall-bvh.ts'
import { refuseYUp, type Wall } from './wall-collision.ts'

/** A corner needs two pushes. A gap that is narrower than the circle would need endless ones. */
const MAX_PUSHES = 8
/** Less than this is what rounding leaves after a push. */
const MIN_DEPTH = 1e-9

/** Numbers go to and from the long functions through this array, because V8 would allocate them as arguments. */
const query = /* @__PURE__ */ new Float64Array(5)

/**
 * Pushes a circle out of all walls of a list, like `keepOut`, but looks only at those that are near. The wall that
 * the circle is deepest in comes first, so the circle does not catch where two walls meet. Returns whether it was in a wall.
 *
 *     motion(player, { move }, dt) {
 *       player.x += move.x * 300 * dt
 *       player.y += move.y * 300 * dt
 *       keepOutOfWalls(player, 12, walls)
 *     }
 *
 * Pass the same list each time: the first call builds an index for it, and freezes it. Its walls must not move.
 */
export function keepOutOfWalls(circle: { x: number; y: number }, radius: number, walls: readonly Wall[]): boolean {
  if (FULL_TEXTS) refuseYUp('keepOutOfWalls', circle)
  const tree = wallBvhOf(walls)
  query[0] = circle.x
  query[1] = circle.y
  query[2] = radius
  let pushes = 0
  while (pushes < MAX_PUSHES && leaveDeepestWall(tree)) pushes++
  if (pushes === 0) return false
  circle.x = query[0]
  circle.y = query[1]
  return true
}

function leaveDeepestWall({ kinds, shapes, boxes, skips, leaves }: WallBvh): boolean {
  const x = query[0] as number
  const y = query[1] as number
  const radius = query[2] as number
  let deepest = 0
  let pushX = 0
  let pushY = 0
  for (let node = 0; node < skips.length;) {
    const isNear =
      Math.abs(x - (boxes[4 * node] as number)) <= radius + (boxes[4 * node + 2] as number) &&
      Math.abs(y - (boxes[4 * node + 1] as number)) <= radius + (boxes[4 * node + 3] as number)
    const wall = isNear ? (leaves[node] as number) : -1
    node = isNear ? node + 1 : (skips[node] as number)
    if (wall < 0) continue
    // (dx, dy) becomes the way from the wall's nearest point to the centre. If there is no way, (outX, outY) leads out.
    let dx = x - (shapes[4 * wall] as number)
    let dy = y - (shapes[4 * wall + 1] as number)
    const c = shapes[4 * wall + 2] as number
    const d = shapes[4 * wall + 3] as number
    let outX = 1
    let outY = 0
    let inside = 0
    if (kinds[wall] === BOX) {
      const insideX = c - Math.abs(dx)
      const insideY = d - Math.abs(dy)
      inside = Math.max(0, Math.min(insideX, insideY))
      outX = insideX < insideY ? (dx < 0 ? -1 : 1) : 0
      outY = insideX < insideY ? 0 : dy < 0 ? -1 : 1
      dx -= Math.min(Math.max(dx, -c), c)
      dy -= Math.min(Math.max(dy, -d), d)
    } else if (kinds[wall] === LINE) {
      const wayX = c - (shapes[4 * wall] as number)
      const wayY = d - (shapes[4 * wall + 1] as number)
      const length = Math.sqrt(wayX * wayX + wayY * wayY)
      if (length > 0) {
        outX = -wayY / length
        outY = wayX / length
        const along = Math.min(Math.max(dx * outY - dy * outX, 0), length)
        dx -= outY * along
        dy += outX * along
      }
    } else inside = c
    const distance = Math.sqrt(dx * dx + dy * dy)
    const depth = radius + inside - distance
    if (!(depth > deepest && depth > MIN_DEPTH)) continue
    deepest = depth
    pushX = (distance === 0 ? outX : dx / distance) * depth
    pushY = (distance === 0 ? outY : dy / distance) * depth
  }
  query[0] = x + pushX
  query[1] = y + pushY
  return deepest > 0
}

/**
 * Distance along a ray to the nearest wall of a list; 0 if the ray starts in a wall, and -1 if it hits none. The ray has
 * its origin (ox, oy), its direction (dx, dy) of length 1, and its length. The list is indexed as by `keepOutOfWalls`.
 *
 *     const isHidden = rayWalls(guard.x, guard.y, dx / distance, dy / distance, distance, walls) >= 0
 */
export function rayWalls(
  ox: number,
  oy: number,
  dx: number,
  dy: number,
  maxDistance: number,
  walls: readonly Wall[],
): number {
  query[0] = ox
  query[1] = oy
  query[2] = dx
  query[3] = dy
  query[4] = maxDistance
  return shortenRay(wallBvhOf(walls)) ? query[4] : -1
}

function shortenRay(tree: WallBvh): boolean {
  const { boxes, skips, leaves } = tree
  const ox = query[0] as number
  const oy = query[1] as number
  const dx = query[2] as number
  const dy = query[3] as number
  let hasHit = false
  for (let node = 0; node < skips.length;) {
    const x = (boxes[4 * node] as number) - ox
    const y = (boxes[4 * node + 1] as number) - oy
    const halfX = boxes[4 * node + 2] as number
    const halfY = boxes[4 * node + 3] as number
    const along = x * dx + y * dy
    const reach = halfX * Math.abs(dx) + halfY * Math.abs(dy)
    const isNear =
      Math.abs(x * dy - y * dx) <= halfX * Math.abs(dy) + halfY * Math.abs(dx) &&
      along + reach >= 0 &&
      along - reach <= (query[4] as number)
    const wall = isNear ? (leaves[node] as number) : -1
    node = isNear ? node + 1 : (skips[node] as number)
    if (wall >= 0 && shortenToWall(tree, wall)) hasHit = true
  }
  return hasHit
}

function shortenToWall({ kinds, shapes }: WallBvh, wall: number): boolean {
  const ox = query[0] as number
  const oy = query[1] as number
  const dx = query[2] as number
  const dy = query[3] as number
  const length = query[4] as number
  const a = shapes[4 * wall] as number
  const b = shapes[4 * wall + 1] as number
  const c = shapes[4 * wall + 2] as number
  const d = shapes[4 * wall + 3] as number
  let distance = -1
  if (kinds[wall] === BOX) distance = rayBox(ox, oy, dx, dy, length, a, b, c, d)
  else if (kinds[wall] === LINE) distance = raySegment(ox, oy, dx, dy, length, a, b, c, d)
  else distance = rayCircle(ox, oy, dx, dy, length, a, b, c)
  if (distance < 0) return false
  query[4] = distance
  return true
}
