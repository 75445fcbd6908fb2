/** Makes a game from its description. It can read the state of that game's matches, but has no code to compute ticks. */

import { checkWorldSize } from '#check-definition'
import { list, record, textField } from '../collections/collection-fields.ts'
import { grid } from '../collections/grid.ts'
import { compileEntities } from '../definition/compile.ts'
import { compileBlocks } from '../definition/compile-entity.ts'
import { type AnyField, type Field, int } from '../fields/field.ts'
import { type CompiledGame, HEADER_COUNTS, SEAT_LEVELS } from '../game/compiled-game.ts'
import { Teams } from '../game/teams.ts'
import type { UntypedEntity } from '../game/untyped-definition.ts'
import { PRESS_VALUES } from '../presses/press-payloads.ts'
import { timer } from '../timers/timer-field.ts'
import type { FieldDescription, GameDescription, RecordDescription } from './schema-description.ts'

interface SavedOpaque {
  bytes: Uint8Array
}

/** Keeps the bytes that the other version has saved, without reading them. */
const KEEPS_BYTES = {
  create: (): SavedOpaque => ({ bytes: new Uint8Array(0) }),
  save: (state: SavedOpaque) => state.bytes,
  load: (state: SavedOpaque, bytes: Uint8Array) => {
    state.bytes = bytes.slice()
  },
}

/** Throws if the world would be too large. */
export function gameFromDescription(description: GameDescription): CompiledGame {
  const { id, build, schema: schemaHash, tickRate, snapshotRate, maxPlayers, levels, presses } = description
  const seatRows = maxPlayers + 1
  const inputWidth = levels.length + presses.length
  const types = typesOf(description)
  const seatBase = HEADER_COUNTS + types.length
  const inputsEnd = seatBase + (SEAT_LEVELS + inputWidth) * seatRows
  const hasTeams = description.entities.some(({ fields }) => fields.some(({ field }) => field.visibility === 'team'))
  const teams = hasTeams ? new Teams(inputsEnd, seatRows) : undefined
  const { entities, worldInts } = compileEntities(types, hasTeams ? inputsEnd + seatRows : inputsEnd)
  checkWorldSize(id, worldInts)
  return {
    ...{
      id,
      build,
      schemaHash,
      tickRate,
      snapshotRate,
      maxPlayers,
      seatRows,
      seatBase,
      inputWidth,
      entities,
      teams,
      worldInts,
    },
    blocks: compileBlocks(entities),
    ticksPerSnapshot: tickRate / snapshotRate,
    levels: levels.map(({ name, field }, index) => ({
      name,
      part: '',
      field,
      index,
      shared: false,
      isPublic: false,
      private: false,
      isSetting: false,
    })),
    presses: PRESS_VALUES.place(
      presses.map((name, index) => ({
        name,
        index,
        values: valuesOf(name, description),
        perTick: description.perTick?.[index],
      })),
      seatRows,
    ),
    events: description.events.map(unreadEvent),
    ...{ sticks: [], commands: [], toServer: [], toClient: [], roomAttributes: {}, playerAttributes: {}, code: [] },
    ...{ predict: 'own' as const, inputDelayTicks: 0, step: undefined, prior: '' },
    opaque: description.hasOpaque ? KEEPS_BYTES : undefined,
  }
}

function typesOf({ entities, grids = [] }: GameDescription): [string, UntypedEntity][] {
  const types = entities.map(({ name, max, fields }): [string, UntypedEntity] => [
    name,
    { max, fields: Object.fromEntries(fields.map((one) => [one.name, fieldOf(one.field)])) },
  ])
  for (const { name, width, height, cell } of grids)
    types.push([name, grid(width, height, cell as Field<unknown, 'public'>).entity()])
  return types
}

function fieldOf(description: FieldDescription): AnyField {
  const { kind, visibility, max, parts = [] } = description
  const [first] = parts
  if (kind === 'timer') return { ...timer(description.rawMax / 1000), visibility }
  if (max === undefined || first === undefined) return description
  if (kind === 'textField') return { ...textField(max), visibility }
  const item = record(Object.fromEntries(parts.map(({ name, field }) => [name, field])))
  return { ...(kind === 'record' ? item : list(first.name === '' ? first.field : item, max)), visibility }
}

function valuesOf(press: string, { pressValues = [] }: GameDescription): object | undefined {
  const own = pressValues.filter(({ name }) => name.startsWith(`${press}.`))
  if (own.length === 0) return undefined
  return Object.fromEntries(own.map(({ name, field }) => [name.slice(press.length + 1), field]))
}

/** To skip an event in a journal, only the number of its fields is needed. */
function unreadEvent({ name, fieldCount }: RecordDescription, index: number): CompiledGame['events'][number] {
  const fields = Array.from({ length: fieldCount }, (_, at) => ({ name: `field${at}`, field: int(0, 1), place: name }))
  return { name, index, fields }
}
