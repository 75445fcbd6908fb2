/**
 * A game's definition as plain data, without its code. With it, a shard can read the matches of another version of the
 * game, and two versions can be compared.
 */

import { hashText } from '../bytes/hash.ts'
import { MAX_LIST_NUMBERS, MAX_RECORD_FIELDS } from '../definition/check-collections.ts'
import { MAX_PER_TICK } from '../definition/check-payload-fields.ts'
import type { AnyField } from '../fields/field.ts'
import type { CompiledGame, CompiledMessage, CompiledRecord } from '../game/compiled-game.ts'
import type { MessageField } from '../game/message-field.ts'
import { requestOf } from '../requests/rpc-format.ts'
import type { ListBlockType } from '../wire/blocks/list-block-type.ts'
import { isCount, isText, isWhole } from '../wire/messages/message-checks.ts'
import {
  flag,
  is,
  listOf,
  oneOf,
  optional,
  record,
  type Validator,
  where,
} from '../wire/messages/message-validators.ts'

export interface FieldDescription extends Omit<AnyField, 'saturates' | 'valueType' | 'block' | 'timer' | 'slide'> {
  /** For a list, a record or a text: how many items it holds, and their fields. A single value has the name ''. */
  readonly max?: number | undefined
  readonly parts?: readonly NamedField[] | undefined
}

export interface GridDescription {
  readonly name: string
  readonly width: number
  readonly height: number
  readonly cell: FieldDescription
}

export interface NamedField {
  readonly name: string
  readonly field: FieldDescription
}

/** An event, a command or a message. */
export interface RecordDescription {
  readonly name: string
  readonly fieldCount: number
  /** A hash of the fields. Their values are never converted, so it is enough to know whether they differ. */
  readonly hash: number
  /** A hash of the answer's fields. Only requests have it. */
  readonly answerHash?: number | undefined
}

export interface EntityDescription {
  readonly name: string
  readonly max: number
  readonly fields: readonly NamedField[]
}

/** What the initial value of an attribute is. `any`: it is null or undefined, which says nothing about its type. */
export type AttributeKind = 'boolean' | 'number' | 'string' | 'array' | 'object' | 'any'

export interface AttributeDescription {
  readonly name: string
  readonly kind: AttributeKind
}

export interface GameDescription {
  readonly id: string
  /** Empty if the game has no build name. */
  readonly build: string
  readonly schema: number
  readonly tickRate: number
  readonly snapshotRate: number
  readonly maxPlayers: number
  /** The inputs that keep their value. The two parts of a direction are named like `move.x`. */
  readonly levels: readonly NamedField[]
  readonly presses: readonly string[]
  /** The values of presses, named like `go.x`. Absent if no press has values. */
  readonly pressValues?: readonly NamedField[] | undefined
  /** For each press, its `perTick`, or 1. Absent if no press has one. */
  readonly perTick?: readonly number[] | undefined
  readonly entities: readonly EntityDescription[]
  /** Absent if the game has none. */
  readonly grids?: readonly GridDescription[] | undefined
  readonly events: readonly RecordDescription[]
  readonly commands: readonly RecordDescription[]
  readonly toServer: readonly RecordDescription[]
  readonly toClient: readonly RecordDescription[]
  readonly roomAttributes: readonly AttributeDescription[]
  readonly playerAttributes: readonly AttributeDescription[]
  readonly hasOpaque: boolean
  /** Left out if rooms have no level. */
  readonly hasLevel?: boolean
}

export function describeGame(game: CompiledGame): GameDescription {
  const { id, build = '', schemaHash: schema, tickRate, snapshotRate, maxPlayers } = game
  const pressValues = game.presses.flatMap(({ name, values = [] }) =>
    values.map((one) => describeField(`${name}.${one.name}`, one.field)),
  )
  const grids = game.entities.flatMap(({ name, grid }) =>
    grid ? [{ name, width: grid.width, height: grid.height, cell: describeField('', grid.cell).field }] : [],
  )
  return {
    ...{ id, build, schema, tickRate, snapshotRate, maxPlayers },
    levels: game.levels.map(({ name, part, field }) => describeField(part === '' ? name : `${name}.${part}`, field)),
    presses: game.presses.map(({ name }) => name),
    ...(pressValues.length > 0 && { pressValues }),
    ...(game.presses.some(({ perTick }) => perTick) && { perTick: game.presses.map(({ perTick = 1 }) => perTick) }),
    ...(grids.length > 0 && { grids }),
    entities: game.entities
      .filter(({ grid }) => grid === undefined)
      .map(({ name, max, fields }) => ({
        name,
        max,
        fields: fields.map((one) => describeField(one.name, one.field)),
      })),
    events: game.events.map(describeRecord),
    commands: game.commands.map(describeRecord),
    toServer: game.toServer.map(describeRecord),
    toClient: game.toClient.map(describeRecord),
    roomAttributes: describeAttributes(game.roomAttributes),
    playerAttributes: describeAttributes(game.playerAttributes),
    hasOpaque: game.opaque !== undefined,
    ...(game.level && { hasLevel: true }),
  }
}

export function describeField(name: string, field: AnyField): NamedField {
  const { kind, visibility, rawMin, rawMax, step, initial, smooth, names } = field
  const list = field.block as ListBlockType | undefined
  const items = list && { max: list.max, parts: list.items.parts.map((part) => describeField(part.name, part.field)) }
  return { name, field: { kind, visibility, rawMin, rawMax, step, initial, smooth, names: [...names], ...items } }
}

function describeRecord(declared: CompiledRecord | CompiledMessage): RecordDescription {
  const request = requestOf(declared)
  const fields = declared.fields.filter(({ field }) => field !== request)
  const plain = fields.map(({ name, field }) => describeSent(name, field))
  const answer = request && { answerHash: hashText(JSON.stringify(describeSent('', request))) }
  return { name: declared.name, fieldCount: fields.length, hash: hashText(JSON.stringify(plain)), ...answer }
}

function describeSent(name: string, field: MessageField): unknown {
  if (!('coding' in field)) return describeField(name, field)
  return [name, field.kind === 'text' ? field.maxLength : field.coding.schema((inner) => describeSent('', inner))]
}

function describeAttributes(initial: Readonly<Record<string, unknown>>): AttributeDescription[] {
  return Object.entries(initial).map(([name, value]) => ({ name, kind: attributeKindOf(value) }))
}

export function attributeKindOf(value: unknown): AttributeKind {
  if (value === null || value === undefined) return 'any'
  const type = typeof value
  if (type === 'boolean' || type === 'number' || type === 'string') return type
  return Array.isArray(value) ? 'array' : 'object'
}

const MAX_ITEMS = 4_096
const NAME = is((value): value is string => isText(value, 1_024))
const COUNT = is(isCount)
const NUMBER = is((value): value is number => Number.isFinite(value))
const VALUE_KINDS = ['int', 'fixed', 'angle', 'bool', 'flags', 'enumeration', 'entityRef', 'float32', 'timer'] as const
const VALUE_VALIDATORS = {
  kind: oneOf(...VALUE_KINDS),
  visibility: oneOf('public', 'owner', 'team', 'server'),
  ...{ rawMin: NUMBER, rawMax: NUMBER, step: NUMBER, initial: NUMBER },
  smooth: flag,
  names: listOf(NAME, MAX_ITEMS),
}
const VALUE = record<Omit<FieldDescription, 'max' | 'parts'>>(VALUE_VALIDATORS)
export const FIELD = where(
  record<FieldDescription>({
    ...VALUE_VALIDATORS,
    kind: oneOf(...VALUE_KINDS, 'list', 'record', 'textField'),
    max: optional(is((value): value is number => isWhole(value, 1, MAX_LIST_NUMBERS))),
    parts: optional(listOf(record<NamedField>({ name: NAME, field: VALUE }), MAX_RECORD_FIELDS)),
  }),
  ({ kind, max, parts = [] }) =>
    VALUE_KINDS.some((each) => each === kind) === (max === undefined || parts.length === 0),
)
export const FIELDS = listOf(record<NamedField>({ name: NAME, field: FIELD }), MAX_ITEMS)
const SIZE = is((value): value is number => isWhole(value, 0, MAX_ITEMS))
const RECORDS = listOf(
  record<RecordDescription>({ name: NAME, fieldCount: SIZE, hash: NUMBER, answerHash: optional(NUMBER) }),
  MAX_ITEMS,
)
const KIND = oneOf<AttributeKind>('boolean', 'number', 'string', 'array', 'object', 'any')
const ATTRIBUTES = listOf(record<AttributeDescription>({ name: NAME, kind: KIND }), MAX_ITEMS)

/** Reads a description that comes from another shard or from a file. */
export const GAME_DESCRIPTION: Validator<GameDescription> = record<GameDescription>({
  ...{ id: NAME, build: NAME, schema: COUNT, tickRate: COUNT, snapshotRate: COUNT, maxPlayers: SIZE },
  levels: FIELDS,
  presses: listOf(NAME, MAX_ITEMS),
  pressValues: optional(FIELDS),
  perTick: optional(
    listOf(
      is((value): value is number => isWhole(value, 1, MAX_PER_TICK)),
      MAX_ITEMS,
    ),
  ),
  entities: listOf(record<EntityDescription>({ name: NAME, max: COUNT, fields: FIELDS }), MAX_ITEMS),
  grids: optional(listOf(record<GridDescription>({ name: NAME, width: SIZE, height: SIZE, cell: VALUE }), MAX_ITEMS)),
  ...{ events: RECORDS, commands: RECORDS, toServer: RECORDS, toClient: RECORDS },
  ...{ roomAttributes: ATTRIBUTES, playerAttributes: ATTRIBUTES, hasOpaque: flag },
  hasLevel: optional(flag),
})
