/**
 * The way back in a rollback. The earlier build cannot know how to undo a later change. So the later build runs the
 * functions of `rules.upgrade.back`, and sends the values that they have set with the match.
 */
import { type CompiledGame, HEADER_COUNTS } from '../game/compiled.ts'
import type { Replica } from '../journal/replica.ts'
import { decodeControl, encodeControl } from '../wire/messages/control-codec.ts'
import { isCount, isRecord, isText } from '../wire/messages/message-checks.ts'
import { is, listOf, optional, readerOf, record } from '../wire/messages/message-form.ts'
import { copyPlain } from '../wire/messages/plain-data.ts'
import {
  callConvert,
  type UntypedConvert,
  type UntypedUpgrade,
  type UntypedWayBack,
  UpgradeRefusal,
} from './upgrade-rules.ts'
import { valuesOfRow } from './upgrade-world.ts'

type Values = Record<string, unknown>

/** What a function has set for one entity, one player, or the room. */
interface Setting {
  /** The function, such as `entities.knight` or `roomAttributes`. */
  readonly name: string
  /** The entity's id, the player's seat, or 0 for the room. */
  readonly key: number
  readonly values: Readonly<Values>
}

interface ValuesBack {
  readonly settings: readonly Setting[]
  /** Why the match cannot go back. */
  readonly problem?: string
}

const PLACE = 'rules.upgrade.back'
const MAX_BYTES = 512 * 1024
const MAX_TEXT = 1_024
const LIMITS = { maxBytes: MAX_BYTES, maxDepth: 20, maxElements: MAX_BYTES, maxStringBytes: MAX_BYTES }
const TEXT = is((value): value is string => isText(value, MAX_BYTES))
const readValuesBack = readerOf(
  record<ValuesBack>({
    settings: listOf(record<Setting>({ name: TEXT, key: is(isCount), values: is(isRecord) }), MAX_BYTES),
    problem: optional(TEXT),
  }),
)

/**
 * Runs in the later build, and only reads the match. A failure travels in the result: it must stop a rollback, but not a
 * move to any other version.
 */
export function packValuesBack(match: Pick<Replica, 'sim' | 'book'>, back: UntypedWayBack): Uint8Array {
  try {
    return encodeControl({ settings: settingsOf(match, back) }, LIMITS)
  } catch (error) {
    const problem =
      error instanceof UpgradeRefusal ? error.message : `the values of ${PLACE} cannot be sent: ${String(error)}`
    return encodeControl({ settings: [], problem: problem.slice(0, MAX_TEXT) }, LIMITS)
  }
}

function settingsOf({ sim: { game, world }, book }: Pick<Replica, 'sim' | 'book'>, back: UntypedWayBack): Setting[] {
  const settings: Setting[] = []
  const run = (name: string, key: number, convert: UntypedWayBack['roomAttributes'], now: Readonly<Values>) => {
    const values: Values = {}
    callConvert(`${PLACE}.${name}`, () => convert?.(now, values))
    if (Object.keys(values).length > 0) settings.push({ name, key, values })
  }
  for (const entity of game.entities) {
    const convert = back.entities?.[entity.name]
    const count = convert === undefined ? 0 : (world.ints[HEADER_COUNTS + entity.index] ?? 0)
    for (let row = 0; row < count; row++) {
      const now = valuesOfRow(world, entity, row)
      run(`entities.${entity.name}`, Number(now.id), convert, now)
    }
  }
  run('roomAttributes', 0, back.roomAttributes, copyPlain(book.attributes) as Values)
  for (const { seat, attributes } of book.players.values())
    run('playerAttributes', seat, back.playerAttributes, copyPlain(attributes) as Values)
  return settings
}

/** Runs in the earlier build `game`. Returns the functions that stand in for its own. Throws UpgradeRefusal. */
export function unpackValuesBack(bytes: Uint8Array, game: CompiledGame): UntypedUpgrade {
  const decoded = decodeControl(bytes, LIMITS)
  const read = decoded.ok ? readValuesBack(decoded.value) : undefined
  if (read === undefined) throw new UpgradeRefusal(`the values of ${PLACE} cannot be read`)
  if (read.problem !== undefined) throw new UpgradeRefusal(read.problem)
  for (const setting of read.settings) refuseUnknownFields(setting, game)
  const byPlace = new Map(read.settings.map(({ name, key, values }) => [`${name} ${key}`, values]))
  const setter =
    (name: string): UntypedConvert =>
    (_old, next, _from, key) =>
      void Object.assign(next, byPlace.get(`${name} ${key}`))
  return {
    place: PLACE,
    entities: Object.fromEntries(game.entities.map(({ name }) => [name, setter(`entities.${name}`)])),
    roomAttributes: setter('roomAttributes'),
    playerAttributes: setter('playerAttributes'),
  }
}

/** The types of the later build cannot check the names of the earlier one. */
function refuseUnknownFields({ name: place, values }: Setting, game: CompiledGame): void {
  if (!place.startsWith('entities.')) return
  const fields = game.entities.find(({ name }) => place === `entities.${name}`)?.fields ?? []
  const unknown = Object.keys(values).find((set) => !fields.some(({ name }) => name === set))
  if (unknown !== undefined)
    throw new UpgradeRefusal(`${PLACE}.${place} sets "${unknown}", but the earlier build has no such field`)
}
