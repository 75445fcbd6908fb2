/** The field type `trail`: a list of points that display frames keep attached to its entity. */

import { checkOptions } from '#check-options'
import { CHECKS_DEFINITIONS } from '#texts'
import { definitionError } from '../fields/definition-assertions.ts'
import type { ListBlockType } from '../wire/blocks/list-block-type.ts'
import { type ListField, list, type RecordField } from './collection-fields.ts'
import { DrawnTrail } from './drawn-trail.ts'
import { makeTrailPoints, type TrailPoints } from './slide-trail.ts'

export interface TrailOptions {
  /** Which item is next to the entity: `'last'` (the default) if you `push` new points, or `'first'`. */
  readonly head?: 'first' | 'last'
}

/**
 * A list of points that follows its entity, such as a snake's body. Steps and rules use it as a `list`. In a display frame,
 * the points slide along their path until the newest one is where the entity is drawn. The record needs fields with the
 * names of the entity's position.
 *
 *     fields: { x: place, y: place, body: trail(record({ x: place, y: place }), 500) }
 *
 * Steps, rules and `ctx.seenBy` read the stored points. Use a `list` for points that must stay on the ground, such as
 * the corners of a light cycle's wall.
 */
export function trail<const Item extends RecordField>(
  point: Item,
  max: number,
  options: TrailOptions = {},
): ListField<Item> {
  checkOptions('trail', options)
  const { head = 'last' } = options
  if (CHECKS_DEFINITIONS && head !== 'first' && head !== 'last')
    throw definitionError([`trail(…) got head: ${JSON.stringify(head)}.`, "Use 'first' or 'last'."])
  const field = list(point, max)
  const type = field.block as ListBlockType
  let points: TrailPoints | undefined
  type.drawnFor = () => {
    points ??= makeTrailPoints(max)
    return new DrawnTrail(type, head === 'first', points)
  }
  return field
}
