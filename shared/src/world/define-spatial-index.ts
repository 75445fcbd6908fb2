/** Declares a spatial index, which makes the neighbour queries of an entity type quick. */
import { checkOptions } from '#check-options'
import { groundAxisOf } from '../fields/up-axis.ts'
import type { PlaceIndex } from '../game/compiled-game.ts'
import { SpatialHash } from './spatial-hash.ts'
import type { TableHost } from './table.ts'

/**
 * Adds a spatial index to an entity type, which speeds up `within` by sorting the entities into square cells. Use your
 * typical query radius as `cell`. The index changes neither the results nor the snapshots.
 *
 *     food: { fields: { x, y }, max: 10_000, index: placeIndex(5) }
 *     ctx.world.food.within(hero.x, hero.y, 5, (food) => ctx.despawn(food))
 *
 * It sorts by the x and y of the type's `position`, or by x and z in a game with `up: 'y'`, unless you name other fields.
 *
 * The index also speeds up `ctx.seenBy(entity).within` if the hitbox has the same position fields.
 */
export function placeIndex(cell: number, fields: { readonly x?: string; readonly y?: string } = {}): PlaceIndex {
  checkOptions('placeIndex', fields)
  const { x = 'x', y = 'y' } = fields
  return Object.freeze<PlaceIndex>({
    cell,
    x,
    y,
    on: (up, resolve = (axis) => axis) => placeIndex(cell, { x: resolve(x), y: resolve(fields.y ?? groundAxisOf(up)) }),
    watch(field, typeIndex) {
      if (field !== x && field !== y) return undefined
      return ({ world, row }) => (world as TableHost).tables[typeIndex]?.places?.moved(row)
    },
    bucketsFor: (type, memory) => new SpatialHash(type, memory, cell),
  })
}
