/**
 * Checks a game definition. A mistake in it throws a BAD_DEFINITION error that says where the mistake is and how to
 * correct it. Production pages get check-definition-off.ts instead: their server has checked the same definition.
 */

import type { Hitbox, Part } from '../collision/hitbox.ts'
import { measuresOf } from '../collision/hitbox-part-finder.ts'
import type { HitboxParts } from '../collision/hitbox-parts.ts'
import {
  checkCount,
  checkField,
  checkName,
  checkWhole,
  definitionError,
  entriesOf,
  refuseTimer,
} from '../fields/definition-assertions.ts'
import type { AnyField, FieldKind } from '../fields/field.ts'
import { isGroundedFlag } from '../fields/grounded-flag.ts'
import type { Up } from '../fields/up-axis.ts'
import { MAX_TICKS_PER_SNAPSHOT } from '../game/compiled-game.ts'
import { type InputDefinition, toHeldInput } from '../game/input.ts'
import type { MessageField } from '../game/message-field.ts'
import { type AxisResolver, axisResolver } from '../game/position.ts'
import type { UntypedDefinition, UntypedEntity } from '../game/untyped-definition.ts'
import { MAX_BUILD_NAME } from '../game/version.ts'
import { hasOwn } from '../platform/has-own.ts'
import { checkBlockField, checkGrids, checkTrail, refuseBlock } from './check-collections.ts'
import { checkMessages } from './check-messages.ts'
import { checkPublic, checkRecords, MAX_PER_TICK, MAX_RECORD_FIELDS } from './check-payload-fields.ts'
import { checkPosition, missingAxisError } from './check-position.ts'
import { checkUpAxis } from './check-up-axis.ts'

/** Snapshots have a bit for each type, and for each field of a type. */
const MAX_ENTITY_TYPES = 64
/** A room and a client each reserve about 80 copies of the world. */
const MAX_WORLD_INTS = 4 * 1024 * 1024
const MAX_FIELDS = 60
const MAX_ROWS = 16384
/** Every entity has these properties already, so no field can have one of these names. */
const TAKEN_BY_ENTITIES = [
  'id',
  'type',
  'owner',
  'asleep',
  'alive',
  'teleported',
  'ints',
  'floats',
  'row',
  'locked',
  'world',
]
const PLACING: readonly FieldKind[] = ['int', 'fixed', 'angle', 'float32']
const MEASURING: readonly FieldKind[] = [...PLACING, 'bool']
const MOVING: readonly FieldKind[] = ['int', 'fixed', 'angle']
/** A page may send all inputs in each tick. */
const MAX_INPUTS = 32
const MAX_PRESS_VALUES = 64
const MAX_MS_AGO = 10_000
const PRESS_KINDS: readonly string[] = ['bool', 'int', 'fixed', 'angle', 'enumeration', 'entityRef']
/** The object with a player's inputs has these properties already, so no input can have one of these names. */
const TAKEN_BY_INPUTS = ['ints', 'floats', 'row', 'locked', 'world']

export function checkDefinition(definition: UntypedDefinition, tickRate: number, snapshotRate: number): void {
  const { id, messages } = definition
  checkHead(definition, tickRate, snapshotRate)
  checkInputs(`${id}.input`, definition.input)
  const types = entriesOf(`${id}.entities`, definition.entities)
  checkCount(`${id}.entities`, types.length, 0, MAX_ENTITY_TYPES)
  for (const [name, entity] of types) {
    checkName(`${id}.entities`, name)
    checkEntity(`${id}.entities.${name}`, entity, definition)
  }
  checkUpAxis(definition)
  checkGrids(definition)
  if (definition.predict === 'near' && types.every(([, { body }]) => body === undefined))
    throw definitionError([
      `${id}.predict is 'near', but no entity has a body.`,
      "Give one a `body`, or choose 'own' or 'all'.",
    ])
  if (definition.level !== undefined && typeof definition.level?.pack !== 'function')
    throw definitionError([
      `${id}.level is not a declaration.`,
      'Write `level: level<YourType>()`, and give the data to room.setLevel in rules.onCreate.',
    ])
  if (definition.state !== undefined && typeof definition.state?.unpack !== 'function')
    throw definitionError([
      `${id}.state is not a declaration.`,
      'Write `state: stateOf<typeof table>()`, and give the result of defineState only to the rules.',
    ])
  if (definition.watch !== undefined) {
    if (typeof definition.watch?.playbackFor !== 'function')
      throw definitionError([`${id}.watch is not a declaration.`, 'Write `watch: watchable({ maxMsAgo: 3_000 })`.'])
    checkWhole(`${id}.watch.maxMsAgo`, definition.watch.maxMsAgo, 0, MAX_MS_AGO)
  }
  checkRecords(`${id}.events`, definition.events, checkPublic)
  checkRecords(`${id}.commands`, definition.commands, checkPublic)
  checkMessages(`${id}.messages`, messages)
}

export function checkWorldSize(id: string, worldInts: number): void {
  if (worldInts > MAX_WORLD_INTS) {
    throw definitionError([
      `${id}.entities need ${worldInts * 4} bytes of memory for each world, but ${MAX_WORLD_INTS * 4} are the most.`,
      'Lower `max` of the entities.',
    ])
  }
}

function checkHead(definition: UntypedDefinition, tickRate: number, snapshotRate: number): void {
  const { id, build, maxPlayers, predict, inputDelayTicks } = definition
  if (typeof id !== 'string' || !/^[a-z0-9][a-z0-9-]{0,39}$/.test(id)) {
    throw definitionError([
      `the game's id is "${String(id)}", which is not allowed.`,
      'Use a to z, 0 to 9 and "-", 40 characters at most, and no "-" at the start.',
    ])
  }
  if (build !== undefined && (typeof build !== 'string' || build === '' || build.length > MAX_BUILD_NAME))
    throw definitionError([`${id}.build is "${String(build)}".`, `Use a string of 1 to ${MAX_BUILD_NAME} characters.`])
  checkWhole(`${id}.tickRate`, tickRate, 1, 240)
  checkWhole(`${id}.snapshotRate`, snapshotRate, 1, 240)
  if (tickRate % snapshotRate !== 0) {
    throw definitionError([
      `${id}.snapshotRate is ${snapshotRate}, which does not divide the tickRate ${tickRate}.`,
      `Choose one of ${divisorsOf(tickRate).join(', ')}.`,
    ])
  }
  if (tickRate / snapshotRate > MAX_TICKS_PER_SNAPSHOT) {
    throw definitionError([
      `${id}.snapshotRate is ${snapshotRate}, so ${tickRate / snapshotRate} ticks lie between two snapshots, but ${MAX_TICKS_PER_SNAPSHOT} are the most.`,
      'Raise snapshotRate.',
    ])
  }
  if (maxPlayers !== undefined) checkWhole(`${id}.maxPlayers`, maxPlayers, 1, 1000)
  if (inputDelayTicks !== undefined) checkWhole(`${id}.inputDelayTicks`, inputDelayTicks, 0, 30)
  if (predict !== undefined && typeof predict !== 'function' && !['own', 'near', 'all'].includes(predict)) {
    throw definitionError([
      `${id}.predict is ${String(predict)}.`,
      `Give 'own', 'near', 'all', or a function (entity, seat, world) => boolean.`,
    ])
  }
}

function divisorsOf(rate: number): number[] {
  return Array.from({ length: rate }, (_, index) => index + 1).filter((divisor) => rate % divisor === 0)
}

function checkInputs(place: string, inputs: Readonly<Record<string, InputDefinition>>): void {
  let count = 0
  let pressValues = 0
  for (const [name, input] of entriesOf(place, inputs)) {
    checkName(place, name, TAKEN_BY_INPUTS)
    if (input?.kind === 'press') {
      count++
      const { values, perTick } = input
      if ('perTick' in input) checkWhole(`${place}.${name}.perTick`, perTick ?? Number.NaN, 2, MAX_PER_TICK)
      if (values !== undefined || perTick !== undefined)
        pressValues += checkPressValues(`${place}.${name}`, values ?? {}) * (perTick ?? 1)
      continue
    }
    if (input?.kind !== 'level') checkField(`${place}.${name}`, input)
    const { parts } = toHeldInput(input)
    for (const { field } of parts) checkLevel(`${place}.${name}`, field)
    count += parts.length
  }
  checkCount(place, count, 0, MAX_INPUTS)
  if (pressValues > MAX_PRESS_VALUES) {
    throw definitionError([
      `the presses of ${place} have ${pressValues} values together.`,
      `Declare at most ${MAX_PRESS_VALUES}; each counts \`perTick\` times. Send larger orders as messages.`,
    ])
  }
}

/** Returns how many values the press has. */
function checkPressValues(place: string, values: Readonly<Record<string, AnyField>>): number {
  if (typeof values !== 'object' || values === null || typeof values.kind === 'string')
    throw definitionError([`${place} has values without names.`, 'Name each value, as in press({ x: int(0, 800) }).'])
  const fields = Object.entries(values)
  checkCount(place, fields.length, 1, MAX_RECORD_FIELDS)
  for (const [name, field] of fields) {
    checkName(place, name)
    refuseTimer(`${place}.${name}`, field)
    if (PRESS_KINDS.includes(field?.kind) && field.visibility === 'public') continue
    throw definitionError([
      `${place}.${name} cannot be a value of a press.`,
      'Use bool(), int(...), fixed(...), angle(...), enumeration(...) or entityRef(), without ownerOnly or serverOnly. For a string or list, send a message.',
    ])
  }
  return fields.length
}

function checkLevel(place: string, field: AnyField): void {
  refuseBlock(place, field)
  if (field.visibility !== 'public') {
    throw definitionError([
      `${place} is ownerOnly, teamOnly or serverOnly, which only fields of entities can be.`,
      'Remove that. Other players get an input only if a motion reads it, or it is a publicInput. privateInput(...) forbids both.',
    ])
  }
  if (field.kind === 'flags' || field.kind === 'float32') {
    throw definitionError([
      `${place} is of kind ${field.kind}, which an input cannot be.`,
      'Use bool, int, fixed, angle, enumeration or entityRef.',
    ])
  }
}

function checkEntity(place: string, entity: UntypedEntity, { up }: UntypedDefinition): void {
  checkWhole(`${place}.max`, entity.max ?? 1, 1, MAX_ROWS)
  const fields = entriesOf(`${place}.fields`, entity.fields)
  checkCount(`${place}.fields`, fields.length, 0, MAX_FIELDS)
  for (const [name, field] of fields) {
    checkName(`${place}.fields`, name, TAKEN_BY_ENTITIES)
    if ((field as MessageField)?.kind === 'text')
      throw definitionError([
        `${place}.fields.${name} is text(…), which only messages have.`,
        'In an entity, write textField(…).',
      ])
    checkField(`${place}.fields.${name}`, field)
    checkBlockField(`${place}.fields.${name}`, field)
  }
  if (entity.position !== undefined) checkPosition(place, entity)
  const resolve = axisResolver(entity, up)
  for (const [name, field] of fields) checkTrail(`${place}.fields.${name}`, field, entity, resolve)
  if (entity.hitbox !== undefined) checkHitbox(place, entity, entity.hitbox, resolve)
  checkIndex(place, entity, up, resolve)
  checkMotion(place, entity)
  checkBody(place, entity)
  checkGroundedFlag(place, entity)
  checkPlatformRadius(place, entity)
}

function checkGroundedFlag(place: string, { fields }: UntypedEntity): void {
  const flags = Object.entries(fields).filter(([, field]) => isGroundedFlag(field))
  if (flags.length > 1)
    throw definitionError([
      `${place} has more than one groundedFlag: ${flags.map(([name]) => name).join(', ')}.`,
      'Keep one, and declare the others with bool().',
    ])
  for (const [name, { visibility }] of flags)
    if (visibility !== 'public')
      throw definitionError([
        `${place}.fields.${name} is a groundedFlag that is ${visibility}Only, but every client needs it.`,
        'Declare it as groundedFlag().',
      ])
}

function checkPlatformRadius(place: string, entity: UntypedEntity): void {
  const { platformRadius: radius } = entity
  if (typeof radius === 'string') checkUse(place, 'platformRadius', entity, radius, ['int', 'fixed', 'float32'])
  else if (radius !== undefined && !(typeof radius === 'number' && radius > 0))
    throw definitionError([
      `${place}.platformRadius is ${String(radius)}.`,
      'Give a distance above 0, or the name of a field that has it.',
    ])
}

/** The rest is checked by the code that made the body. */
function checkBody(place: string, { body, onContact }: UntypedEntity): void {
  if (body !== undefined && typeof body?.prepare !== 'function')
    throw definitionError([`${place}.body was not made by physics.body().`, 'Write body: physics.body({ shape: … }).'])
  if (body === undefined && onContact !== undefined)
    throw definitionError([
      `${place} has onContact, but no body.`,
      'Add body: physics.body({ shape: … }), or remove onContact.',
    ])
}

function checkUse(place: string, part: string, entity: UntypedEntity, name: string, kinds: readonly FieldKind[]): void {
  const field = hasOwn(entity.fields, name) ? entity.fields[name] : undefined
  if (field === undefined) {
    throw definitionError([
      `${place}.${part} uses the field "${name}", which does not exist.`,
      `Use one of: ${Object.keys(entity.fields).join(', ')}.`,
    ])
  }
  if (field.visibility !== 'public') {
    throw definitionError([
      `${place}.${part} uses the field "${name}", which is not public.`,
      'Clients need its value: declare the field without ownerOnly, teamOnly or serverOnly.',
    ])
  }
  if (!kinds.includes(field.kind)) {
    throw definitionError([
      `${place}.${part} uses the field "${name}", which is of kind ${field.kind}.`,
      `Use a field of kind ${kinds.join(', ')}.`,
    ])
  }
}

function checkHitbox(place: string, entity: UntypedEntity, hitbox: Hitbox | HitboxParts, resolve: AxisResolver): void {
  if (hitbox?.kind === undefined)
    throw definitionError([
      `${place}.hitbox is no shape.`,
      'Write circle(12), or parts({ head: …, body: … }) for several shapes.',
    ])
  for (const name of hitbox.dimensions === 3 ? [hitbox.x, hitbox.y, hitbox.z] : [hitbox.x, hitbox.y]) {
    if (resolve(name) === '') throw missingAxisError(place, 'hitbox', name)
    if (name !== undefined) checkUse(place, 'hitbox', entity, resolve(name), PLACING)
  }
  if (hitbox.angle !== undefined) checkUse(place, 'hitbox', entity, hitbox.angle, PLACING)
  if (hitbox.kind === 'parts')
    for (const [name, part] of Object.entries(hitbox.parts)) checkPart(place, entity, name, part)
  else if (needsParts(hitbox))
    throw definitionError([
      `${place}.hitbox has \`at\`, or a size that is no number, but only a part can.`,
      `Give the shape a name: hitbox: parts({ body: ${hitbox.kind}(…) }).`,
    ])
}

function needsParts(shape: Part): boolean {
  return shape.at !== undefined || measuresOf(shape).some((size) => typeof size !== 'number')
}

function checkPart(place: string, entity: UntypedEntity, name: string, part: Part): void {
  if (part.angle !== undefined) checkUse(place, `hitbox.${name}`, entity, part.angle, PLACING)
  for (const measure of measuresOf(part)) {
    if (typeof measure === 'number') continue
    checkUse(place, `hitbox.${name}`, entity, typeof measure === 'string' ? measure : measure.field, MEASURING)
  }
}

function checkIndex(place: string, { index, fields }: UntypedEntity, up: Up, resolve: AxisResolver): void {
  if (index === undefined) return
  if (typeof index?.on !== 'function')
    throw definitionError([
      `${place}.index was not made by placeIndex().`,
      "Write index: placeIndex({ x: 'left', y: 'top' }).",
    ])
  const numbers = Object.keys(fields).filter((name) => ['int', 'fixed', 'float32'].includes(fields[name]?.kind ?? ''))
  for (const name of [index.x, index.on(up).y]) {
    if (numbers.includes(resolve(name))) continue
    if (name && resolve(name) === '') throw missingAxisError(place, 'index', name)
    throw definitionError([
      `${place}.index uses "${String(name)}", which is no int, fixed or float32 field of this type.`,
      "Declare the field, or name others: placeIndex({ x: 'left', y: 'top' }).",
    ])
  }
}

function checkMotion(place: string, entity: UntypedEntity): void {
  const { motion } = entity
  if (motion === undefined || typeof motion === 'function') return
  if (typeof motion !== 'object')
    throw definitionError([`${place}.motion is ${String(motion)}.`, 'Give a function, or linear(...).'])
  const pairs = motion?.pairs ?? []
  if (pairs.length === 0)
    throw definitionError([
      `${place}.motion has no fields to move.`,
      "Name a position and its velocity: linear(['x', 'vx']).",
    ])
  for (const name of pairs.flat()) checkUse(place, 'motion', entity, name, MOVING)
}
