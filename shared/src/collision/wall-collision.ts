/** Keeps round things out of walls. The results are the same in every engine. */
import { FULL_TEXTS } from '#texts'
import { NetError } from '../errors/error.ts'
import { upAxisOf } from '../fields/up-axis.ts'
import { clamp, hypot } from '../math/scalar.ts'

/** A wall whose sides are parallel to the axes. `x` and `y` are its centre, as for the hitbox `box(width, height)`. */
export interface BoxWall {
  readonly x: number
  readonly y: number
  readonly width: number
  readonly height: number
  /** `moveBox` collides with this wall only from above. For all other functions, it is an ordinary wall. */
  readonly oneWay?: boolean
}

/** A round obstacle, such as a tree. */
export interface RoundWall {
  readonly x: number
  readonly y: number
  readonly radius: number
  /** As for a `BoxWall`. */
  readonly oneWay?: boolean
}

/** A thin wall from (ax, ay) to (bx, by). */
export interface LineWall {
  readonly ax: number
  readonly ay: number
  readonly bx: number
  readonly by: number
  /** As for a `BoxWall`. */
  readonly oneWay?: boolean
}

export type Wall = BoxWall | RoundWall | LineWall

/**
 * Pushes a circle out of a wall by the shortest distance, so that it slides along the wall. The circle is anything with
 * `x` and `y`, such as an entity. Returns whether it was in the wall.
 *
 *     const walls = [{ x: 400, y: 300, width: 40, height: 200 }, { x: 700, y: 300, radius: 50 }]
 *
 *     motion(player, { move }, dt) {
 *       player.x += move.x * 300 * dt
 *       player.y += move.y * 300 * dt
 *       for (const wall of walls) keepOut(player, 20, wall)
 *     }
 *
 * Entities with a `radius`, or with `width` and `height`, can be walls, too. A circle that moves further than its
 * radius in one tick can tunnel through a thin wall, so test a bullet's path with `rayBox`, `rayCircle` or
 * `raySegment`. For a long list of walls, use `keepOutOfWalls`.
 */
export function keepOut(circle: { x: number; y: number }, radius: number, wall: Wall): boolean {
  if (FULL_TEXTS) refuseYUp('keepOut', circle)
  if ('width' in wall) return keepOutOfBox(circle, radius, wall)
  if ('radius' in wall) return pushAway(circle, circle.x - wall.x, circle.y - wall.y, radius + wall.radius)
  const { ax, ay, bx, by } = wall
  const length = hypot(bx - ax, by - ay)
  if (length === 0) return pushAway(circle, circle.x - ax, circle.y - ay, radius)
  const ux = (bx - ax) / length
  const uy = (by - ay) / length
  const along = clamp((circle.x - ax) * ux + (circle.y - ay) * uy, 0, length)
  return pushAway(circle, circle.x - ax - ux * along, circle.y - ay - uy * along, radius, -uy, ux)
}

function keepOutOfBox(circle: { x: number; y: number }, radius: number, { x, y, width, height }: BoxWall): boolean {
  const dx = circle.x - x
  const dy = circle.y - y
  const insideX = width / 2 - Math.abs(dx)
  const insideY = height / 2 - Math.abs(dy)
  if (!(insideX >= 0 && insideY >= 0)) {
    return pushAway(circle, dx - clamp(dx, -width / 2, width / 2), dy - clamp(dy, -height / 2, height / 2), radius)
  }
  // The centre is in the wall: the nearest side is the way out.
  if (insideX < insideY) circle.x = dx < 0 ? x - width / 2 - radius : x + width / 2 + radius
  else circle.y = dy < 0 ? y - height / 2 - radius : y + height / 2 + radius
  return true
}

/**
 * (dx, dy) is the way from the nearest point of the wall to the circle's centre. If it is shorter than `distance`, the
 * circle moves on until it is not. Without a way, it moves in the direction (ux, uy).
 */
function pushAway(circle: { x: number; y: number }, dx: number, dy: number, distance: number, ux = 1, uy = 0): boolean {
  const now = hypot(dx, dy)
  if (!(now < distance)) return false
  const { x, y } = circle
  circle.x = x - dx + (now === 0 ? ux : dx / now) * distance
  circle.y = y - dy + (now === 0 ? uy : dy / now) * distance
  return true
}

/** Walls lie in x and y, so they would push an entity whose height is y into the air. */
export function refuseYUp(call: string, circle: object): void {
  if (upAxisOf(circle) !== 'y') return
  throw new NetError(
    'BAD_ARGUMENT',
    `${call} moves x and y, but y is the height in a game with up: 'y'.`,
    'Pass a point { x: entity.x, y: entity.z }, and copy it back afterwards.',
  )
}
