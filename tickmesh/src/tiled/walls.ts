/** Gives the obstacles of a layer in the two forms that games use: walls, and scenery for bodies. */

import type { BoxWall, Wall } from '@tickmesh/shared'
import { checkOptions } from '@tickmesh/shared/internal'
import type { Line2, Scenery, Shape2, Surface } from '../physics/body-declarations.ts'
import { mapError, shown } from './json-reader.ts'
import { layerObstacles, type WallOptions } from './layer-obstacles.ts'
import type { Obstacle, Rectangle } from './obstacles.ts'
import type { Point, TiledMap } from './tiled-map.ts'

const centreOf = ({ left, top, right, bottom }: Rectangle) => ({ x: (left + right) / 2, y: (top + bottom) / 2 })
const sizeOf = ({ left, top, right, bottom }: Rectangle) => ({ width: right - left, height: bottom - top })
const wayOf = (kind: string, points: readonly Point[]) =>
  kind === 'line' ? points : [...points, ...points.slice(0, 1)]

/** Builds the walls of a layer that has only tiles and axis-aligned rectangles. Throws if it has another shape. */
export function wallsOf(
  map: TiledMap,
  layer: string | number,
  options: WallOptions & { readonly boxes: true },
): BoxWall[]
/**
 * Builds collision shapes from a tile or object layer, for `moveBox`, `keepOutOfWalls` and `rayWalls`. Adjacent tiles
 * merge into rectangles. Hidden layers work too. Call it once per map, not every tick.
 *
 *     wallsOf(map, 'walls')
 *     wallsOf(map, 'ground', { property: 'solid' })
 *
 * Axis-aligned rectangles become boxes, and circles stay circles. A capsule becomes a rectangle and two circles.
 * Polygons, rotated rectangles and ellipses become outlines, so an entity that starts inside one stays inside. Points
 * and text objects are ignored.
 */
export function wallsOf(map: TiledMap, layer: string | number, options?: WallOptions): Wall[]
export function wallsOf(map: TiledMap, layer: string | number, options: WallOptions = {}): Wall[] {
  checkOptions('wallsOf', options)
  const walls = layerObstacles(map, layer, options).flatMap((obstacle): Wall | Wall[] => {
    if (obstacle.kind === 'rectangle') return { ...centreOf(obstacle), ...sizeOf(obstacle) }
    if (options.boxes)
      throw mapError(
        `The layer ${shown(layer)} has a wall that is not a box.`,
        'Remove `boxes`, or use only unrotated rectangles.',
      )
    if (obstacle.kind === 'circle') return { ...obstacle.centre, radius: obstacle.radius }
    const way = wayOf(obstacle.kind, obstacle.points)
    return way.slice(1).map((to, index) => {
      const from = way[index] as Point
      return { ax: from.x, ay: from.y, bx: to.x, by: to.y }
    })
  })
  return options.oneWay ? walls.map((wall) => ({ ...wall, oneWay: true })) : walls
}

/** The options of `wallsOf` except `oneWay` and `boxes`, plus the name and surface properties for every collider. */
export interface SceneryOptions extends Omit<WallOptions, 'oneWay' | 'boxes'>, Surface {
  readonly name?: string
}

/**
 * Returns the same walls as `wallsOf`, as static colliders (`scenery`) for `physics2d`.
 *
 *     physics2d({ unitsPerMetre: 32, scenery: sceneryOf(map, 'walls', { bounce: 0.5 }) })
 *
 * Rotated rectangles and ellipses become solid convex hulls.
 */
export function sceneryOf(
  map: TiledMap,
  layer: string | number,
  options: SceneryOptions = {},
): Scenery<Shape2 | Line2>[] {
  checkOptions('sceneryOf', options)
  const {
    property: _p,
    tiles: _t,
    objects: _o,
    shapes: _s,
    wholeTiles: _w,
    scale: _c,
    offset: _f,
    ...surface
  } = options
  return layerObstacles(map, layer, options).map((obstacle) => ({ shape: shapeOf(obstacle), ...surface }))
}

function shapeOf(obstacle: Obstacle): Shape2 | Line2 {
  if (obstacle.kind === 'rectangle') return { kind: 'box', ...sizeOf(obstacle), at: centreOf(obstacle) }
  if (obstacle.kind === 'circle') return { kind: 'circle', radius: obstacle.radius, at: obstacle.centre }
  if (obstacle.kind === 'hull') return { kind: 'hull', points: obstacle.points }
  return { kind: 'line', points: wayOf(obstacle.kind, obstacle.points) }
}
