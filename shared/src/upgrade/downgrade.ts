/**
 * Downgrades a match when a deploy is rolled back. The earlier build cannot know how to undo a later change. So the later build runs the
 * functions of `rules.upgrade.back`, and sends the values that they have set with the match.
 */

import { describeThrown } from '../errors/error.ts'
import { fromRaw } from '../fields/quantize.ts'
import type { CompiledGame } from '../game/compiled-game.ts'
import type { Replica } from '../journal/replica.ts'
import { decodeControl, encodeControl } from '../wire/messages/control-codec.ts'
import { isCount, isRecord, isText } from '../wire/messages/message-checks.ts'
import { is, listOf, optional, readerOf, record } from '../wire/messages/message-validators.ts'
import { MAX_CONTROL_DEPTH } from '../wire/messages/msgpack-validator.ts'
import { copyPlain, isObject, setOwn } from '../wire/messages/plain-data.ts'
import { FieldReadTracker } from './field-read-tracker.ts'
import { rowsOf, valuesOf } from './raw-field-value.ts'
import { describeGame } from './schema-description.ts'
import type { SchemaRenames } from './schema-renames.ts'
import {
  callConvert,
  type UntypedConvert,
  type UntypedDowngrade,
  type UntypedEntityConvert,
  type UntypedUpgrade,
  UpgradeRefusal,
} from './upgrade-rules.ts'

type Values = Record<string, unknown>

/** What a function has set for one entity, one player, the room, or one value of a grid. */
interface Setting {
  /** The function, such as `entities.knight` or `roomAttributes`. */
  readonly name: string
  /** The entity's id, the player's seat, or else 0. */
  readonly key: number
  /** For a grid: `now` and `earlier`. */
  readonly values: Readonly<Values>
  /** The type of the entity that takes the place of this entity, or '' if this entity is dropped. */
  readonly becomes?: string
}

interface ValuesBack {
  readonly settings: readonly Setting[]
  /** The places that the functions have read. */
  readonly read?: readonly string[]
  /** Why the match cannot go back. */
  readonly problem?: string
}

const PLACE = 'rules.upgrade.back'
const MAX_BYTES = 512 * 1024
const MAX_TEXT = 1_024
const LIMITS = { maxBytes: MAX_BYTES, maxDepth: MAX_CONTROL_DEPTH, maxElements: MAX_BYTES, maxStringBytes: MAX_BYTES }
const TEXT = is((value): value is string => isText(value, MAX_BYTES))
const readValuesBack = readerOf(
  record<ValuesBack>({
    settings: listOf(
      record<Setting>({ name: TEXT, key: is(isCount), values: is(isRecord), becomes: optional(TEXT) }),
      MAX_BYTES,
    ),
    read: optional(listOf(TEXT, MAX_BYTES)),
    problem: optional(TEXT),
  }),
)

/**
 * Runs in the later build, and only reads the match. A failure travels in the result: it must stop a rollback, but not a
 * move to any other version.
 */
export function packDowngrade(
  match: Pick<Replica, 'sim' | 'book'>,
  back: UntypedDowngrade,
  state?: object,
): Uint8Array {
  try {
    return encodeControl(valuesBackOf(match, back, state), LIMITS)
  } catch (error) {
    const problem =
      error instanceof UpgradeRefusal
        ? error.message
        : `the values of ${PLACE} cannot be sent: ${describeThrown(error)}`
    return encodeControl({ settings: [], problem: problem.slice(0, MAX_TEXT) }, LIMITS)
  }
}

function valuesBackOf(
  { sim: { game, world }, book }: Pick<Replica, 'sim' | 'book'>,
  back: UntypedDowngrade,
  state: object | undefined,
): ValuesBack {
  const settings: Setting[] = []
  const watch = new FieldReadTracker()
  const run = (name: string, key: number, convert: NonNullable<UntypedDowngrade['entities']>[string], now: Values) => {
    const earlier: Values = {}
    let fate: Pick<Setting, 'becomes' | 'values'> | undefined
    const replace = (becomes: string, values: Values = {}) => {
      fate = { becomes, values }
    }
    const entity = { replace, drop: () => replace('') }
    callConvert(`${PLACE}.${name}`, () => convert?.(watch.copy(now, name.replace('entities.', '')), earlier, entity))
    if (fate !== undefined || Object.keys(earlier).length > 0) settings.push({ name, key, values: earlier, ...fate })
  }
  const { entities, grids = [] } = describeGame(game)
  for (const type of game.entities) {
    const convert = back.entities?.[type.name]
    const fields = entities.find(({ name }) => name === type.name)?.fields ?? []
    for (const row of convert ? rowsOf(world, type) : [])
      run(`entities.${type.name}`, row.id, convert, valuesOf(fields, row))
  }
  for (const { name, cell } of grids) {
    const convert = back.grids?.[name]
    for (let raw = cell.rawMin; convert !== undefined && raw <= cell.rawMax; raw++) {
      const now = fromRaw(cell, raw)
      const earlier = callConvert(`${PLACE}.grids.${name}`, () => convert(now)) ?? now
      if (earlier !== now) settings.push({ name: `grids.${name}`, key: 0, values: { now, earlier } })
    }
  }
  run('roomAttributes', 0, back.roomAttributes, book.attributes)
  for (const { seat, attributes } of book.players.values())
    run('playerAttributes', seat, back.playerAttributes, attributes)
  const earlier = state && earlierStateOf(state, back)
  if (earlier !== undefined) settings.push({ name: 'state', key: 0, values: earlier })
  return { settings, read: [...watch.read] }
}

/** Undefined without `back.state`. Throws UpgradeRefusal. */
export function earlierStateOf(state: object, back: UntypedDowngrade): Values | undefined {
  if (back.state === undefined) return undefined
  const earlier = callConvert(`${PLACE}.state`, () => back.state?.(copyPlain(state) as never))
  if (!isObject(earlier)) throw new UpgradeRefusal(`${PLACE}.state returned no object`)
  return earlier
}

/** Runs in the earlier build `game`. Returns the functions that stand in for its own. Throws UpgradeRefusal. */
export function unpackDowngrade(bytes: Uint8Array, game: CompiledGame, renames: SchemaRenames): UntypedUpgrade {
  const decoded = decodeControl(bytes, LIMITS)
  const back = decoded.ok ? readValuesBack(decoded.value) : undefined
  if (back === undefined) throw new UpgradeRefusal(`the values of ${PLACE} cannot be read`)
  if (back.problem !== undefined) throw new UpgradeRefusal(back.problem)
  const byPlace = new Map<string, Setting>()
  for (const setting of back.settings) {
    const [list, name = ''] = setting.name.split('.')
    if (list === 'entities') refuseUnknownFields(setting, setting.becomes ?? renames.name(name), game)
    if (list === 'grids') byPlace.set(`grids.${renames.name(name)} ${JSON.stringify(setting.values.now)}`, setting)
    else byPlace.set(`${list} ${setting.key}`, setting)
  }
  const setAttributes =
    (list: string): UntypedConvert =>
    (_old, next, _from, seat) => {
      for (const [name, value] of Object.entries(byPlace.get(`${list} ${seat}`)?.values ?? {}))
        setOwn(next, name, value)
    }
  const setEntity: UntypedEntityConvert = (old, next, _from, entity) => {
    const { values = {}, becomes } = byPlace.get(`entities ${old.id}`) ?? {}
    if (becomes === undefined) Object.assign(next, values)
    else if (becomes === '') entity.drop()
    else entity.replace(becomes, values)
  }
  const setCell = (name: string) => (cell: unknown) =>
    byPlace.get(`grids.${name} ${JSON.stringify(cell)}`)?.values.earlier
  const grids = game.entities.filter(({ name }) => [...byPlace.keys()].some((key) => key.startsWith(`grids.${name} `)))
  return {
    place: PLACE,
    read: back.read ?? [],
    entities: Object.fromEntries(game.entities.map(({ name }) => [name, setEntity])),
    otherEntities: setEntity,
    grids: Object.fromEntries(grids.map(({ name }) => [name, setCell(name)])),
    roomAttributes: setAttributes('roomAttributes'),
    playerAttributes: setAttributes('playerAttributes'),
    earlierState: byPlace.get('state 0')?.values,
  }
}

/** The types of the later build cannot check the names of the earlier one. */
function refuseUnknownFields({ name: place, values }: Setting, type: string, game: CompiledGame): void {
  const fields = game.entities.find(({ name }) => name === type)?.fields ?? []
  const unknown = Object.keys(values).find((set) => !fields.some(({ name }) => name === set))
  if (unknown !== undefined)
    throw new UpgradeRefusal(`${PLACE}.${place} sets "${unknown}", but the earlier build has no such field`)
}
