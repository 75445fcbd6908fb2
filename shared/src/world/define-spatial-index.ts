/** The option `index` of an entity type. Tables index themselves, so it only names the fields that `within` measures. */
import { checkOptions } from '#check-options'
import { groundAxisOf } from '../fields/up-axis.ts'
import type { PlaceIndex } from '../game/compiled-game.ts'

/**
 * Makes `within` measure in other fields than those of the type's `position`. It is not needed for speed: every table
 * builds a spatial index when that pays.
 *
 *     door: { fields: { x, y, exitX, exitY }, index: placeIndex({ x: 'exitX', y: 'exitY' }) }
 */
export function placeIndex(fields: { readonly x?: string; readonly y?: string } = {}): PlaceIndex {
  checkOptions('placeIndex', fields)
  const { x = 'x', y = 'y' } = fields
  return Object.freeze<PlaceIndex>({
    x,
    y,
    on: (up, resolve = (axis) => axis) => placeIndex({ x: resolve(x), y: resolve(fields.y ?? groundAxisOf(up)) }),
  })
}
