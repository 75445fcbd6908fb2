/** Turns a character into the text that is saved, and back. Data that would not come back the same is refused. */
import { NetError } from '@tickmesh/shared'
import { type CharacterDefinition, isRecord, messageOf, parseJson } from '@tickmesh/shared/internal'
import { isStorableName } from '../../store/account.ts'
import type { Content } from '../../store/store-api.ts'
import { LimitError } from '../rules/limit-error.ts'

export type Definition = CharacterDefinition<object>

export interface CharacterData {
  /** Frozen, with all that it contains. */
  readonly value: object
  readonly content: Content
}

const MAX_BYTES = 65_536
const MAX_DEPTH = 32
const MAX_BOARDS = 16
const MAX_NAME = 64

export function nameOf({ name = 'main' }: Definition): string {
  return name
}

/** Throws BAD_ARGUMENT or TOO_LARGE. */
export function checkDefinition(definition: Definition | undefined): void {
  if (!isRecord(definition?.initial))
    wrong('rules.character has no initial data.', 'Write defineCharacter({ initial: { gold: 0 } }).')
  if (!/^[\w.-]{1,32}$/.test(nameOf(definition)))
    wrong(`the character's name is "${nameOf(definition)}".`, 'Use 1 to 32 letters, digits, dots or dashes.')
  packCharacter(definition, definition.initial)
}

/** Keeps no reference to `data`. Throws BAD_ARGUMENT or TOO_LARGE. */
export function packCharacter(definition: Definition, data: object): CharacterData {
  checkJson(data, [])
  const text = JSON.stringify(data)
  // A UTF-16 unit takes at most three bytes.
  if (text.length * 3 > MAX_BYTES && bytesOf(text) > MAX_BYTES)
    throw new LimitError('TOO_LARGE', `the character has ${bytesOf(text)} bytes as JSON.`, `Save at most ${MAX_BYTES}.`)
  const value: object = frozen(JSON.parse(text))
  return {
    value,
    content: { version: definition.migrations?.length ?? 0, data: text, boards: boardsOf(definition, value) },
  }
}

/** Migrates saved data, and fills missing fields. Throws JOIN_REFUSED with the cause. */
export function unpackCharacter(definition: Definition, version: number, text: string | null): CharacterData {
  const { initial, migrations = [] } = definition
  if (text === null) return packCharacter(definition, initial)
  if (version > migrations.length)
    refuse(`it has version ${version}, but this server knows only up to ${migrations.length}`)
  let data = parseJson(text)
  if (!isRecord(data) || !Number.isInteger(version) || version < 0) refuse('it is damaged')
  try {
    for (const migrate of migrations.slice(version)) {
      data = migrate(data as never)
      if (!isPlain(data)) throw new Error('a migration returned no plain object')
    }
    return packCharacter(definition, { ...initial, ...(data as object) })
  } catch (error) {
    const cause = error instanceof NetError ? error.text : messageOf(error)
    return refuse(`its version ${version} does not fit this server (${cause})`)
  }
}

function refuse(cause: string): never {
  throw new NetError(
    'JOIN_REFUSED',
    `your saved data cannot be loaded: ${cause}.`,
    "It stays as it is. Tell the game's operators.",
  )
}

function wrong(problem: string, remedy: string): never {
  throw new NetError('BAD_ARGUMENT', problem, remedy)
}

function tooMany(problem: string, remedy: string): never {
  throw new LimitError('BAD_ARGUMENT', problem, remedy)
}

function isPlain(value: unknown): value is object {
  if (!isRecord(value)) return false
  const prototype: object | null = Object.getPrototypeOf(value)
  return prototype === null || (Object.getPrototypeOf(prototype) === null && prototype.constructor?.name === 'Object')
}

/** JSON would turn NaN into null, and a Map into `{}`, without a word. A field that is undefined is only left out. */
function checkJson(value: unknown, path: (string | number)[]): void {
  if (value === null || typeof value === 'string' || typeof value === 'boolean' || Number.isFinite(value)) return
  if (path.length > MAX_DEPTH)
    tooMany(`the character's ${path[0]} is more than ${MAX_DEPTH} levels deep.`, 'Does it contain itself?')
  if (!Array.isArray(value) && !isPlain(value)) {
    const what = typeof value === 'number' || value === undefined ? value : `a ${Object(value).constructor?.name}`
    wrong(
      `the character's ${path.join('.')} is ${what}, which cannot be saved.`,
      'Use only finite numbers, texts, booleans, null, arrays and plain objects.',
    )
  }
  for (const [key, inner] of Array.isArray(value) ? value.entries() : Object.entries(value)) {
    path.push(key)
    if (inner !== undefined || Array.isArray(value)) checkJson(inner, path)
    path.pop()
  }
}

function frozen<Value>(value: Value): Value {
  if (typeof value === 'object' && value !== null) for (const inner of Object.values(value)) frozen(inner)
  return Object.freeze(value)
}

function bytesOf(text: string): number {
  let bytes = 0
  for (const letter of text) bytes += letter.length > 1 ? 4 : letter < '\x80' ? 1 : letter < '\u0800' ? 2 : 3
  return bytes
}

function boardsOf(definition: Definition, value: object): Content['boards'] {
  const boards = definition.boards?.(value)
  if (boards === undefined) return undefined
  const scores = Object.entries(boards.scores)
  if (scores.length > MAX_BOARDS)
    tooMany(`the character is in ${scores.length} leaderboards.`, `Name at most ${MAX_BOARDS}.`)
  for (const [board, score] of scores)
    if (!isStorableName(board) || !Number.isFinite(score))
      wrong(
        `the leaderboard "${board}" gets the score ${score}.`,
        'Use a name of 1 to 200 letters, and a finite number.',
      )
  // Players choose their names, and a database refuses some characters. That would block the saves of the whole room.
  const name = String(boards.name)
    .slice(0, MAX_NAME)
    .replace(/[\p{Cc}\p{Cs}\p{Bidi_Control}]/gu, '')
  return { name, scores: Object.fromEntries(scores) }
}
