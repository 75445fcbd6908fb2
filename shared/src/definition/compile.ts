/** Resolves the names of a game definition to numbers and memory offsets. */

import { checkDefinition, checkWorldSize } from '#check-definition'
import { CHECKS_DEFINITIONS } from '#texts'
import { hashText } from '../bytes/hash.ts'
import { type AnyField, entityRef } from '../fields/field.ts'
import type { Up } from '../fields/up-axis.ts'
import {
  type CompiledEntity,
  type CompiledGame,
  type CompiledMessage,
  type CompiledRecord,
  type FormerRules,
  HEADER_COUNTS,
  MAX_TICKS_PER_SNAPSHOT,
  SEAT_LEVELS,
} from '../game/compiled-game.ts'
import type { MessageField } from '../game/message-field.ts'
import { compileAttachments } from '../game/parent-field.ts'
import type { TeamField, Teams } from '../game/teams.ts'
import type { UntypedDefinition, UntypedEntity, UntypedRecords } from '../game/untyped-definition.ts'
import { unknownInFields } from '../options/kept-unknown-options.ts'
import { EMITTER } from '../world/event-values.ts'
import { compileBlocks, compileEntity, compilePlatformRefs } from './compile-entity.ts'
import { compileInputs, markShared } from './compile-input.ts'
import { definitionWarnings } from './definition-warnings.ts'

const DEFAULT_TICK_RATE = 60
const DEFAULT_SNAPSHOT_RATE = 20

/** A game of messages alone leaves out `input` and `entities`. */
type DeclaredDefinition = Omit<UntypedDefinition, 'input' | 'entities'> & Partial<UntypedDefinition>

/** With `former`, the definition is a changed copy of one that has passed the checks. */
export function compileGame(declared: DeclaredDefinition, former?: FormerRules): CompiledGame {
  const { input = {}, entities: declaredTypes = {} } = declared
  const given = { ...declared, input, entities: declaredTypes }
  const { id, tickRate = DEFAULT_TICK_RATE, snapshotRate = usualSnapshotRate(tickRate), maxPlayers = 16 } = given
  if (!former) checkDefinition(given, tickRate, snapshotRate)
  const definition = withBodies(given)
  const seatRows = maxPlayers + 1
  const { levels, presses, sticks, pressValues } = compileInputs(definition.input, seatRows)
  const inputWidth = levels.length + presses.length
  const types = Object.entries(definition.entities)
  for (const [name, grid] of Object.entries(definition.grids ?? {})) types.push([name, grid.entity()])
  const seatBase = HEADER_COUNTS + types.length
  const inputsEnd = seatBase + (SEAT_LEVELS + inputWidth) * seatRows
  const teams = teamsOf(types, inputsEnd, seatRows)
  const { entities, worldInts } = compileEntities(types, teams ? inputsEnd + seatRows : inputsEnd, given.up)
  checkWorldSize(id, worldInts)
  const physics = definition.compilePhysics?.(entities)
  // Clients compute the bodies of other players, so any input may be a `publicInput` without changing the schema.
  const sharesAll = physics !== undefined && definition.predict !== 'own'
  const attachments = compileAttachments(entities, definition.predict ?? 'own', given.up)
  const unhashed = {
    id,
    definition: given,
    former,
    build: definition.build,
    tickRate,
    snapshotRate,
    ticksPerSnapshot: tickRate / snapshotRate,
    maxPlayers,
    up: given.up,
    seatRows,
    seatBase,
    levels: markShared(levels, entities, 1 / tickRate, sharesAll, definition.level),
    presses,
    ...(pressValues && { pressValues }),
    sticks,
    inputWidth,
    entities,
    events: compileRecords(`${id}.events`, definition.events, { [EMITTER]: entityRef() }),
    commands: compileRecords(`${id}.commands`, definition.commands),
    toServer: compileRecords(`${id}.messages.toServer`, definition.messages?.toServer),
    toClient: compileRecords(`${id}.messages.toClient`, definition.messages?.toClient),
    roomAttributes: definition.attributes?.room ?? {},
    playerAttributes: definition.attributes?.player ?? {},
    predict: attachments?.predict ?? definition.predict ?? 'own',
    inputDelayTicks: definition.inputDelayTicks ?? 0,
    step: definition.step?.bind(definition),
    prior: definition.prior ?? '',
    code: [definition.step, ...types.flatMap(([, type]) => [type.step, type.motion])],
    opaque: definition.opaque,
    level: definition.level,
    ...(definition.state && { state: definition.state }),
    ...(definition.watch && { watch: definition.watch }),
    physics,
    teams,
    attachments,
    platformRefs: compilePlatformRefs(entities),
    blocks: compileBlocks(entities),
    worldInts,
  }
  if (CHECKS_DEFINITIONS)
    Object.assign(unhashed, { advice: definitionWarnings(given, unhashed), unknownInFields: unknownInFields(given) })
  return Object.freeze({ ...unhashed, schemaHash: schemaHashOf(unhashed) })
}

function teamsOf(types: readonly [string, UntypedEntity][], base: number, seatRows: number): Teams | undefined {
  for (const [, { fields }] of types)
    for (const { Teams } of Object.values(fields) as TeamField[]) if (Teams) return new Teams(base, seatRows)
  return undefined
}

function withBodies(definition: UntypedDefinition): UntypedDefinition {
  const first = Object.values(definition.entities).find(({ body }) => body !== undefined)
  return first === undefined ? definition : (first.body?.prepare(definition) as UntypedDefinition)
}

/** The greatest divisor of the tick rate that is not above 20, or the tick rate itself if it has none that fits. */
function usualSnapshotRate(tickRate: number): number {
  for (let rate = DEFAULT_SNAPSHOT_RATE; tickRate / rate <= MAX_TICKS_PER_SNAPSHOT; rate--)
    if (tickRate % rate === 0) return rate
  return tickRate
}

export function compileEntities(
  types: readonly [string, UntypedEntity][],
  tablesAt: number,
  up?: Up,
): { entities: CompiledEntity[]; worldInts: number } {
  const entities: CompiledEntity[] = []
  let base = tablesAt
  for (const [name, entity] of types) {
    const compiled = compileEntity(name, entity, entities.length, base, up)
    entities.push(compiled)
    base += compiled.columns * compiled.rows
  }
  return { entities, worldInts: base }
}

function compileRecords<F>(
  place: string,
  records: UntypedRecords<F> | undefined,
  hidden?: Record<string, F>,
): { name: string; index: number; fields: { name: string; field: F; place: string }[] }[] {
  return Object.entries(records ?? {}).map(([name, record], index) => ({
    name,
    index,
    fields: Object.entries({ ...record, ...hidden }).map(([part, field]) => ({
      name: part,
      field,
      place: `${place}.${name}.${part}`,
    })),
  }))
}

function sentText(field: MessageField): unknown[] {
  return 'coding' in field ? field.coding.schema(sentText) : fieldText(field)
}

function fieldText(field: AnyField): unknown[] {
  const { kind, visibility, rawMin, rawMax, step, initial, smooth, names, block } = field
  if (block !== undefined) return [kind, visibility, ...block.schema(fieldText)]
  return [kind, visibility, rawMin, rawMax, step, initial, smooth, ...names]
}

/** Hashes everything that server and client must agree on to read each other's bytes. Functions are not part of it. */
export function schemaHashOf(game: Omit<CompiledGame, 'schemaHash'>): number {
  const fields = (list: readonly { name: string; field: AnyField }[]) =>
    list.map(({ name, field }) => [name, fieldText(field)])
  const records = (list: readonly (CompiledRecord | CompiledMessage)[]) =>
    list.map((record) => [record.name, record.fields.map(({ name, field }) => [name, sentText(field)])])
  const text = JSON.stringify([
    game.id,
    game.tickRate,
    game.snapshotRate,
    game.maxPlayers,
    game.prior,
    game.levels.map((level) => [level.name, level.part, level.shared, level.private, fieldText(level.field)]),
    game.presses.map(({ name, values, perTick }) =>
      values ? [name, fields(values), ...(perTick ? [perTick] : [])] : name,
    ),
    game.entities.map(({ name, max, motion, linear, fields: list }) => [
      name,
      max,
      motion !== undefined,
      linear.map(({ position, velocity }) => [position, velocity]),
      fields(list),
    ]),
    ...[game.events, game.commands, game.toServer, game.toClient].map(records),
    ...(game.level !== undefined ? ['level'] : []),
    ...(game.state !== undefined ? ['state'] : []),
  ])
  return hashText(text)
}
