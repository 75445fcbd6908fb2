/** Checks the lists, records, texts and grids of a game definition. Production clients do not load this file. */
import {
  checkCount,
  checkField,
  checkName,
  checkWhole,
  definitionError,
  entriesOf,
  refuseTimer,
} from '../fields/definition-assertions.ts'
import type { AnyField } from '../fields/field.ts'
import { AXES, type AxisResolver } from '../game/position.ts'
import type { UntypedDefinition, UntypedEntity } from '../game/untyped-definition.ts'
import type { ListBlockType } from '../wire/blocks/list-block-type.ts'

/** Each write copies the whole list. */
export const MAX_LIST_NUMBERS = 16_384
const MAX_TEXT_LENGTH = 4_096
export const MAX_RECORD_FIELDS = 16
const MAX_GRIDS = 8
/** A player who joins gets the whole world in one snapshot, and a new standby in one keyframe. */
const MAX_BYTES = 12 * 1024 * 1024

export function checkBlockField(place: string, { kind, block }: AnyField): void {
  if (block === undefined) return
  const { items, max } = block as ListBlockType
  if (kind === 'textField') return checkWhole(`the length of ${place}`, max, 1, MAX_TEXT_LENGTH)
  checkCount(`the record of ${place}`, items.parts.length, 1, MAX_RECORD_FIELDS)
  for (const { name, field } of items.parts) {
    if (items.isRecord) checkName(place, name)
    checkPart(items.isRecord ? `${place}.${name}` : `an item of ${place}`, field)
  }
  checkWhole(`the greatest length of ${place}`, max, 1, Math.floor(MAX_LIST_NUMBERS / items.parts.length))
}

const COORDINATES = ['int', 'fixed', 'float32']

/** A trail's points and its entity need at least two coordinates in common. */
export function checkTrail(place: string, { block }: AnyField, { fields }: UntypedEntity, resolve: AxisResolver): void {
  const type = block as ListBlockType | undefined
  if (type?.drawnFor === undefined) return
  const position = AXES.map(resolve).filter((name) => name in fields)
  const shared = type.items.parts.filter(({ name }) => position.includes(name))
  const kinds = shared.flatMap(({ name, field }) => [field.kind, fields[name]?.kind ?? ''])
  if (shared.length >= 2 && kinds.every((kind) => COORDINATES.includes(kind))) return
  throw definitionError([
    `${place} is a trail, but its items are no points with the fields of the entity's position (${position.join(', ') || 'it has none'}).`,
    'Give both the same two or three coordinates, as in { x, y, body: trail(record({ x, y }), 500) }.',
  ])
}

function checkPart(place: string, field: AnyField): void {
  if (field?.block !== undefined || ['text', 'bytes'].includes(field?.kind)) {
    throw definitionError([
      `${place} is a ${field.kind}, but in an entity, lists and records hold only single values.`,
      'Make an entity for each item, with a field of its own for the text or the inner list.',
    ])
  }
  checkField(place, field)
  refuseTimer(place, field)
  if (field.visibility !== 'public')
    throw definitionError([`${place} is hidden on its own.`, 'Hide the whole field, as in ownerOnly(list(…)).'])
}

/** Inputs, events and commands have single values only, and no timers. */
export function refuseBlock(place: string, field: AnyField): void {
  refuseTimer(place, field)
  if (field.block === undefined) return
  throw definitionError([
    `${place} is a ${field.kind}, which only entities and messages can have.`,
    'Declare single values here, or send a message.',
  ])
}

export function checkGrids({ id, grids = {}, entities }: UntypedDefinition): void {
  const all = entriesOf(`${id}.grids`, grids)
  checkCount(`${id}.grids`, all.length, 0, MAX_GRIDS)
  for (const [name, grid] of all) {
    checkName(`${id}.grids`, name, ['find'])
    if (name in entities)
      throw definitionError([`${id} has a grid and an entity type "${name}".`, 'Rename one of them.'])
    if (grid?.kind !== 'grid')
      throw definitionError([
        `${id}.grids.${name} is not a grid.`,
        'Declare it with a call such as grid(600, 600, int(0, 100)).',
      ])
  }
  const types = [...Object.entries(entities), ...all.map(([name, grid]) => [name, grid.entity()] as const)]
  const sizes = types.map(([name, { fields, max = 256 }]) => ({
    name,
    bytes: Object.values(fields).reduce((sum, { block }) => sum + (max * (block?.maxBits ?? 0)) / 8, 0),
  }))
  const bytes = Math.ceil(sizes.reduce((sum, size) => sum + size.bytes, 0))
  if (bytes <= MAX_BYTES) return
  const [largest] = sizes.sort((a, b) => b.bytes - a.bytes)
  throw definitionError([
    `the lists, texts and grids of ${id} can take ${bytes} bytes in one snapshot, but the limit is ${MAX_BYTES}. "${largest?.name}" takes the largest part.`,
    'Lower `max` of the entity type, the length of its lists, or the range of the values.',
  ])
}
