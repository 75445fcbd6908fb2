/** Turns a character into the text that is saved, and back. Data that would not come back the same is refused. */
import { NetError } from '@tickmesh/shared'
import { type CharacterDefinition, equalPlain, isRecord, utf8Length } from '@tickmesh/shared/internal'
import { ignoreRejection } from '../../log/catch-game-errors.ts'
import { errorOf } from '../../log/game-error-log-line.ts'
import { isPlainRecord, pathText } from '../../room/drafts/containers.ts'
import { largestPart, nextVersion, type Version } from '../../room/drafts/frozen-versions.ts'
import { accountOf, isStorableName } from '../../store/account.ts'
import { playerKey } from '../../store/row-key.ts'
import type { Content } from '../../store/store-api.ts'
import { CHARACTER_FORMAT, LOADING_SLACK } from './character-format.ts'
import { misfitOf, storedValueOf } from './check-field-value.ts'
import { MAX_BYTES, type SavedField } from './saved-fields.ts'
import { REMOVED, readStored, storedText } from './stored-character.ts'

export const FIT_REMEDY =
  'Check first that the value fits, or let the field hold it. Data that is already stored needs a migration.'

export type Definition = CharacterDefinition<object>
export type Values = Readonly<Record<string, unknown>>

/** Its `bytes` are those of `value` as JSON. */
export interface CharacterData extends Version {
  /** The properties that `initial` must not fill. Some may be of other versions of the game. */
  readonly removed: readonly string[]
  /** Its `data` is serialized when a save or a copy of the room first reads it. */
  readonly content: Content
  /** Why leaderboards lack something. That stops no join, and only the change that causes it. */
  readonly boardProblem: string | undefined
}

export interface LoadedCharacter extends CharacterData {
  /** The saved fields whose numbers were rounded. */
  readonly rounded: readonly string[]
}

/** What a player reads in production about a character or world that cannot be loaded. The log has the cause. */
export function notLoaded(what: string): NetError {
  return new NetError('JOIN_REFUSED', `${what} cannot be loaded.`, "It stays as it is. Tell the game's operators.")
}

/** Why a player cannot play with its character. */
export class CharacterRefusal extends NetError {
  readonly why: string

  constructor(why: string) {
    super('JOIN_REFUSED', `your saved data cannot be loaded: ${why}.`, 'It stays as it is.')
    this.why = why
  }
}

/** What was saved must load, even if it is above the limit of changes. */
const MAX_LOADED_BYTES = LOADING_SLACK * MAX_BYTES
const MAX_BOARDS = 16
const MAX_NAME = 64

export function nameOf({ name = 'main' }: Definition): string {
  return name
}

/** Undefined if the identity has no account. */
export function characterKey(definition: Definition, identity: unknown): string | undefined {
  const account = accountOf(identity) ?? ''
  return isStorableName(account) ? playerKey(nameOf(definition), account) : undefined
}

/** Throws BAD_ARGUMENT, OUT_OF_RANGE or TOO_LARGE. */
export function checkDefinition(definition: Definition | undefined, fields: readonly SavedField[]): void {
  if (!isRecord(definition?.initial))
    wrong('rules.character has no initial data.', 'Write defineCharacter({ initial: { gold: 0 } }).')
  if (!/^[\w.-]{1,32}$/.test(nameOf(definition)))
    wrong(`the character's name is "${nameOf(definition)}".`, 'Use 1 to 32 letters, digits, dots or dashes.')
  const first = packCharacter(definition, fitted(fields, definition.initial, {}), [])
  checkSize(first, MAX_BYTES)
  if (first.boardProblem !== undefined) wrong(first.boardProblem, '')
}

/** Keeps no reference to `data`. What it shares with `before` is neither checked nor copied. Throws BAD_ARGUMENT. */
export function packCharacter(
  definition: Definition,
  data: Values,
  removedBefore: readonly string[],
  before?: CharacterData,
): CharacterData {
  const { value, bytes, count } = nextVersion(CHARACTER_FORMAT, data, before, LOADING_SLACK)
  if (value === before?.value) return before
  if (REMOVED in value) wrong(`the character has a property "${REMOVED}".`, 'That name is reserved.')
  const filled = Object.entries(definition.initial).flatMap(([name, one]) => (one === undefined ? [] : name))
  const removed = [...new Set([...removedBefore, ...filled])].filter((name) => !Object.hasOwn(value, name))
  const { boards, boardProblem } = boardsOf(definition, value)
  const content = lazyContent(definition.migrations?.length ?? 0, value, removed, boards)
  return { value, bytes, count, removed, content, boardProblem }
}

function lazyContent(version: number, value: Values, removed: readonly string[], boards: Content['boards']): Content {
  let text: string | undefined
  return {
    version,
    get data() {
      text ??= storedText(value, removed)
      return text
    },
    boards,
  }
}

/**
 * Packs what `change` has made of `before`. `fields` are the saved fields that may have changed. A character that is too
 * large may still change, but not grow. One that already has an invalid score may change, too.
 */
export function packChange(
  definition: Definition,
  fields: readonly SavedField[],
  before: CharacterData,
  data: Values,
): CharacterData {
  const after = packCharacter(definition, fitted(fields, data, {}), before.removed, before)
  checkSize(after, Math.max(MAX_BYTES, storedBytes(before)))
  if (after.boardProblem !== undefined && before.boardProblem === undefined) wrong(after.boardProblem, '')
  return after
}

/** Migrates saved data, and fills missing properties. Throws a Refusal. */
export function unpackCharacter(
  definition: Definition,
  version: number,
  text: string | null,
  fields: readonly SavedField[] = [],
): LoadedCharacter {
  const { initial, migrations = [] } = definition
  if (text === null) return unpackCharacter(definition, migrations.length, '{}', fields)
  if (version > migrations.length)
    throw new CharacterRefusal(`it has version ${version}, but this server knows only up to ${migrations.length}`)
  const stored = readStored(text)
  if (stored === undefined || !Number.isInteger(version) || version < 0) throw new CharacterRefusal('it is damaged')
  try {
    // A migration may change what it gets.
    let data: unknown = readStored(text)?.data
    for (const migrate of migrations.slice(version)) {
      data = ignoreRejection(migrate(data as never))
      if (!isPlainRecord(data)) throw new Error('a migration returned no plain object')
    }
    refuseRenamed(fields, data as object, initial)
    const fills = Object.entries(initial).map(
      ([name, one]) => [name, stored.removed.includes(name) ? undefined : one] as const,
    )
    const whole: Values = {
      // A character that lacks nothing keeps the order of its keys.
      ...(fills.some(([name, one]) => one !== undefined && !Object.hasOwn(data as object, name)) &&
        Object.fromEntries(fills)),
      ...(data as object),
      ...shortenedTimers(fields, data as Values),
    }
    const loaded = packCharacter(definition, fitted(fields, whole, stored.data), stored.removed)
    // Saved fields may still grow.
    checkSize(loaded, MAX_LOADED_BYTES - (fields.length > 0 ? MAX_BYTES : 0))
    const rounded = fields.filter(({ field, name }) => misfitOf(field, name, whole[name], false))
    return { ...loaded, rounded: rounded.map(({ type, name }) => `${type.name}.${name}`) }
  } catch (error) {
    const cause = error instanceof NetError ? error.text : errorOf(error).message
    throw new CharacterRefusal(`its version ${version} does not fit this server (${cause})`)
  }
}

/** A version whose timer field has a lower maximum shortens the timer, instead of refusing the character. */
function shortenedTimers(fields: readonly SavedField[], data: Values): Values {
  const timers = fields.flatMap(({ name, field }) => {
    const [seconds, maxSeconds] = [data[name], field.rawMax * field.step]
    return field.kind === 'timer' && typeof seconds === 'number' && seconds > maxSeconds ? [[name, maxSeconds]] : []
  })
  return Object.fromEntries(timers)
}

/** `renamedFrom` converts only worlds. Without a migration, each player would begin anew with the value of `initial`. */
function refuseRenamed(fields: readonly SavedField[], data: object, initial: object): void {
  for (const { type, name, earlierNames } of fields) {
    const was = earlierNames.find((earlier) => Object.hasOwn(data, earlier) && !Object.hasOwn(initial, earlier))
    if (was !== undefined && !Object.hasOwn(data, name))
      throw new Error(
        `the saved field ${type.name}.${name} has a new name. Add a migration that renames ${was} to ${name}.`,
      )
  }
}

/** Returns the data as the saved fields would have it. Only numbers that the game's code has set since `stored` may be rounded. */
function fitted(fields: readonly SavedField[], data: Values, stored: Values): Values {
  const values = fields.map(({ type, name, field }) => {
    const misfit = misfitOf(field, name, data[name], !equalPlain(data[name], stored[name]))
    if (misfit === undefined) return [name, storedValueOf(field, data[name])]
    throw new NetError('OUT_OF_RANGE', `the saved field ${type.name}.${name} ${misfit.problem}.`, FIT_REMEDY)
  })
  return { ...data, ...Object.fromEntries(values) }
}

function checkSize(character: CharacterData, max: number): void {
  const bytes = storedBytes(character)
  if (bytes <= max) return
  const [path, size] = largestPart(CHARACTER_FORMAT, character, 'bytes')
  const largest = pathText(CHARACTER_FORMAT.name, path)
  throw CHARACTER_FORMAT.tooLarge(`the character has ${bytes} bytes as JSON, and ${largest} takes ${size}.`)
}

/** The size of `content.data`, which also names the removed properties. */
function storedBytes({ bytes, removed }: CharacterData): number {
  if (removed.length === 0) return bytes
  const comma = bytes > '{}'.length ? 1 : 0
  return bytes + comma + utf8Length(storedText({}, removed)) - '{}'.length
}

function wrong(problem: string, remedy: string): never {
  throw new NetError('BAD_ARGUMENT', problem, remedy)
}

/** Players choose their names, and a database refuses some characters. That would block the saves of the whole room. */
function storedName(name: unknown): string {
  return typeof name === 'string' ? name.slice(0, MAX_NAME).replace(/[\p{Cc}\p{Cs}\p{Bidi_Control}]/gu, '') : ''
}

/** The name by which operators find a player whose character has none: that of its join, or of its identity. */
export function nameAtJoin({ boards, initial }: Definition, who: { identity?: unknown; options?: unknown }) {
  if (boards !== undefined || typeof Reflect.get(initial, 'name') === 'string') return undefined
  const holders = [who.options, Object(who.identity).claims, who.identity]
  return holders.map((holder) => storedName(Object(holder).name)).find((name) => name !== '')
}

function boardsOf(definition: Definition, value: object): { boards?: Content['boards']; boardProblem?: string } {
  try {
    const { name, scores: given } = ignoreRejection(definition.boards?.(value)) ?? {
      name: storedName(Reflect.get(value, 'name')),
      scores: {},
    }
    const deleted = Object.keys(given).filter((board) => given[board] === null)
    const all = Object.entries(given).filter((entry): entry is [string, number] => entry[1] !== null)
    const scores = all.filter(([board, score]) => isStorableName(board) && Number.isFinite(score)).slice(0, MAX_BOARDS)
    const [board, score] = all.find((one) => !scores.includes(one)) ?? []
    const remedy = `Name at most ${MAX_BOARDS} leaderboards, each with 1 to 200 letters, and a finite number.`
    return {
      boards: { name: storedName(String(name)), scores: Object.fromEntries(scores), deleted },
      ...(board !== undefined && {
        boardProblem: `the leaderboard "${board}" cannot get the score ${score}. ${remedy}`,
      }),
    }
  } catch (error) {
    // Without `boards`, a save keeps the stored scores.
    return { boardProblem: `the character's \`boards\` threw ${errorOf(error).message}` }
  }
}
