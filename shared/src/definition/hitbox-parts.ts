/** Declares a hitbox of several named shapes, whose sizes and offsets may follow the entity's fields. */
import { checkOptions } from '#check-options'
import { CHECKS_DEFINITIONS } from '#texts'
import { type FieldOf, finder } from '../collision/hit-finder.ts'
import type { Measure, Part, Placement3 } from '../collision/hitbox.ts'
import { HitboxPartFinder, measuresOf } from '../collision/hitbox-part-finder.ts'
import type { HitboxParts } from '../collision/hitbox-parts.ts'
import { checkCount, checkName, definitionError, entriesOf } from '../fields/definition-assertions.ts'
import { hitboxRewind } from '../sim/lag-compensation/hitbox-rewind.ts'

const MAX_PARTS = 32

/**
 * A hitbox of several shapes, all 2D or all 3D. A hit names the nearest shape as its `part`. In here, each size, and each
 * offset in `at`, may follow a public field. A part whose size is 0 or less is absent.
 *
 *     hitbox: parts({
 *       head: sphere(0.15, { at: { y: 'eye' } }),
 *       body: capsule3('chin', 0.3, { at: { y: { field: 'chin', times: 0.5 } } }),
 *     })
 *
 * `placement` names the fields of the entity's position, and an `angle` that turns the offsets and the shapes. A shape
 * with an `angle` of its own, such as a turret, turns by that angle.
 *
 * A `bool` field counts as 0 or 1.
 */
export function parts<Name extends string>(
  shapes: { readonly [Key in Name]: Part },
  placement: Omit<Placement3, 'at'> = {},
): HitboxParts<Name> {
  checkOptions('parts', placement)
  if (CHECKS_DEFINITIONS) checkParts(shapes, placement)
  const { x = 'x', y = 'y', z = 'z', angle } = placement
  const { dimensions } = Object.values(shapes)[0] as Part
  const own = Object.freeze({ ...shapes })
  const queriesFor = (fieldOf: FieldOf, isZUp: boolean) => new HitboxPartFinder(own, dimensions, fieldOf, isZUp)
  return Object.freeze({
    kind: 'parts',
    dimensions,
    x,
    y,
    z,
    angle,
    parts: own,
    finder,
    rewind: hitboxRewind,
    queriesFor,
  })
}

function checkParts(shapes: Readonly<Record<string, Part>>, placement: Placement3): void {
  const entries = entriesOf('parts(…)', shapes)
  checkCount('parts(…)', entries.length, 1, MAX_PARTS)
  if (placement.at !== undefined)
    throw definitionError(['parts(…) has `at` for all parts.', 'Give `at` to each shape.'])
  for (const [name, part] of entries) {
    checkName('parts(…)', name)
    checkPart(`the part "${name}" of a hitbox`, part, entries[0]?.[1].dimensions)
  }
}

function checkPart(place: string, part: Part, dimensions: 2 | 3 | undefined): void {
  if (part?.dimensions === undefined || 'parts' in part)
    throw definitionError([
      `${place} is no shape.`,
      'Give one shape for each name, as in parts({ head: sphere(0.15) }).',
    ])
  if (part.dimensions !== dimensions)
    throw definitionError([
      `${place} is ${part.dimensions}D, but the first part is not.`,
      'Use only 2D or only 3D shapes.',
    ])
  if (part.x !== 'x' || part.y !== 'y' || (part.z ?? 'z') !== 'z')
    throw definitionError([
      `${place} names position fields of its own.`,
      "Name them for all parts, as in parts({ … }, { x: 'left' }). Move one part by `at`.",
    ])
  const axes = ['x', 'y', 'z'].slice(0, dimensions)
  const { at = {} } = part
  if (typeof at !== 'object' || at === null || Object.keys(at).some((axis) => !axes.includes(axis)))
    throw definitionError([
      `${place} has at: ${JSON.stringify(at)}.`,
      `Give offsets along ${axes.join(', ')}, as in at: { y: 1.6 }.`,
    ])
  for (const measure of measuresOf(part))
    if (!isMeasure(measure))
      throw definitionError([
        `${place} has ${typeof measure === 'number' ? measure : JSON.stringify(measure)} as a size or an offset.`,
        "Give a finite number, the name of a field, or { field: 'height', times: 0.5, plus: 0 }.",
      ])
}

function isMeasure(measure: Measure): boolean {
  if (typeof measure !== 'object' || measure === null) return typeof measure === 'string' || Number.isFinite(measure)
  const { field, times = 1, plus = 0, ...others } = measure
  return typeof field === 'string' && [times, plus].every(Number.isFinite) && Object.keys(others).length === 0
}
