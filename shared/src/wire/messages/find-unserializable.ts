/**
 * Finds what cannot be sent in data of the game's own code, so that an error can name it. Null, booleans, finite numbers,
 * strings, bytes, arrays and objects can be sent. A Map or an object of a class arrives as a plain object.
 */
import { FULL_TEXTS } from '#texts'
import { MAX_CONTROL_DEPTH } from './msgpack-validator.ts'
import { fieldsOf, isObject, keyLength, MAX_PLAIN_VALUES, utf8Length } from './plain-data.ts'
import { isWellFormed } from './well-formed-unicode.ts'

export interface Unserializable {
  /** Where the unsendable part is, such as `friends[2].joined`. Empty: the value itself. */
  readonly place: string
  /** Such as `is a Date`. */
  readonly problem: string
  readonly remedy: string
}

export interface DataRules {
  /** Returns the properties of an object, or undefined if such an object is refused. */
  readonly fields: typeof fieldsOf
  readonly maxDepth: number
  readonly maxValues: number
  /** Also for keys. */
  readonly maxStringBytes: number
  /** The remedy for too many values. */
  readonly shorten: string
}

/** An error shows no more of a path, and of one key in it. */
const MAX_SHOWN_STEPS = 16
const MAX_SHOWN_KEY = 40

const SIMPLE_PLACE = /^[A-Za-z_$][\w$]*$/

/** The classes of entities, their parts, inputs and players. */
const OF_TICKMESH = /^(?:EntityRow|Flags|ListView|Table|Input|Parts|PlayerFacade)$/

const REMEDIES: Readonly<Record<string, string>> = {
  Date: 'Use its getTime().',
  Map: 'Use strings as keys.',
  Set: 'Use an array: [...set].',
  Uint8Array: 'Use an array: [...bytes].',
  undefined: 'Use null, or leave it out.',
  bigint: 'Use a number or a string.',
  function: 'Leave it out.',
  symbol: 'Leave it out.',
}

/** True if `value` can be sent as it is. Fast, because servers call it for each message. */
export function isSerializable(value: unknown, depth = 0): boolean {
  if (typeof value !== 'object')
    return typeof value === 'string' || typeof value === 'number' || typeof value === 'boolean'
  if (value === null || value instanceof Uint8Array) return true
  if (depth > MAX_CONTROL_DEPTH) return false
  if (Array.isArray(value)) {
    for (let i = 0; i < value.length; i++) if (!isSerializable(value[i], depth + 1)) return false
    return true
  }
  if (!isObject(value)) return false
  for (const key in value)
    if (value[key] !== undefined && !(isWellFormed(key) && isSerializable(value[key], depth + 1))) return false
  return true
}

/** Copies `value` for the encoder, with a Map for each object. Throws if it cannot be sent. */
export function plainCopy(value: unknown, depth = 0): unknown {
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) {
    if (isSerializable(value)) return value
  } else if (depth <= MAX_CONTROL_DEPTH) {
    if (Array.isArray(value)) return Array.from(value, (item: unknown) => plainCopy(item, depth + 1))
    const fields = fieldsOf(value)
    if (fields !== undefined) {
      const entries = Object.entries(fields).filter((entry) => entry[1] !== undefined)
      return new Map(entries.map(([key, item]) => [isWellFormed(key) ? key : utf16Of(key), plainCopy(item, depth + 1)]))
    }
  }
  throw new TypeError('it cannot be sent, or contains itself')
}

/** UTF-8 has no form for half of an emoji, and replacing that half could merge two keys. */
function utf16Of(key: string): Uint8Array {
  return new Uint8Array(2 * key.length).map((_, at) => key.charCodeAt(at >> 1) >> (at % 2 ? 0 : 8))
}

/** Returns the first part of `value` that breaks `rules`, which default to the limits of a control message. */
export function findUnserializable(value: unknown, rules: Partial<DataRules> = {}): Unserializable | undefined {
  const {
    fields = fieldsOf,
    maxDepth = MAX_CONTROL_DEPTH,
    maxValues = MAX_PLAIN_VALUES,
    maxStringBytes = Number.POSITIVE_INFINITY,
    shorten = 'Use fewer.',
  } = rules
  const path: (string | number)[] = []
  let count = 0
  /** The innermost part with more than half of the allowed values. */
  let largest: string | undefined
  const here = (problem: string, remedy: string): Unserializable => ({ place: placeOf(path), problem, remedy })
  const tooLong = (what: string) => here(`is a ${what} of more than ${maxStringBytes} bytes`, 'Shorten it.')

  function inPart(part: unknown): Unserializable | undefined {
    if (typeof part === 'number') return Number.isFinite(part) ? undefined : here(`is ${part}`, 'Use a finite number.')
    if (typeof part === 'string') return exceeds(part, utf8Length, maxStringBytes) ? tooLong('string') : undefined
    if (part === null || typeof part === 'boolean') return undefined
    if (part instanceof Uint8Array && fields === fieldsOf) return undefined
    // Lists and tables have this property.
    const isView = typeof part === 'object' && !isObject(part) && 'notPlain' in part
    const inner = Array.isArray(part) ? part : isView ? undefined : fields(part)
    if (inner === undefined) return { place: placeOf(path), ...describe(part) }
    if (path.length >= maxDepth)
      return here(`is nested more than ${maxDepth} levels deep`, 'Nest it less, and let no object contain itself.')
    // `entries` also visits the holes of an array, which are undefined.
    for (const [step, item] of Array.isArray(inner) ? inner.entries() : Object.entries(inner)) {
      if (typeof step === 'string' && item === undefined) continue
      const countBefore = count
      path.push(step)
      if (typeof step === 'string' && exceeds(step, keyLength, maxStringBytes)) return tooLong('key')
      const found = ++count < maxValues ? inPart(item) : tooMany
      if (count - countBefore > maxValues / 2) largest ??= placeOf(path)
      if (found !== undefined && found !== tooMany) return found
      reachedAt ??= found && placeOf(path)
      path.pop()
      if (found !== undefined) return found
    }
    return undefined
  }

  const tooMany: Unserializable = { place: '', problem: `has more than ${maxValues} values`, remedy: shorten }
  let reachedAt: string | undefined
  const found = inPart(value)
  if (found !== tooMany) return found
  const where = largest === undefined ? `the first extra one at ${reachedAt}` : `most of them in ${largest}`
  return { ...found, problem: `${found.problem}, ${where}` }
}

/** Takes no more time than `maxBytes` allows. */
function exceeds(text: string, bytesOf: (text: string) => number, maxBytes: number): boolean {
  return 3 * text.length > maxBytes && (text.length > maxBytes || bytesOf(text) > maxBytes)
}

/** A path as an author would write it, such as `friends[2].joined`. */
export function placeOf(path: readonly (string | number)[]): string {
  const steps = path.slice(0, MAX_SHOWN_STEPS).map((step) => {
    if (typeof step === 'number') return `[${step}]`
    if (step.length > MAX_SHOWN_KEY) return `[${JSON.stringify(`${step.slice(0, MAX_SHOWN_KEY)}…`)}]`
    return SIMPLE_PLACE.test(step) ? `.${step}` : `[${JSON.stringify(step)}]`
  })
  return `${steps.join('').replace(/^\./, '')}${path.length > MAX_SHOWN_STEPS ? '…' : ''}`
}

function describe(value: unknown): Pick<Unserializable, 'problem' | 'remedy'> {
  const type = typeof value === 'object' ? classOf(value) : typeof value
  const problem = type === 'undefined' ? 'is undefined' : `is a ${type}`
  if (type === 'Map' && fieldsOf(value) !== undefined) return { problem, remedy: 'Use Object.fromEntries(map).' }
  const remedy = REMEDIES[type] ?? 'Use a plain object with the properties that you need, such as {x, y}.'
  return { problem, remedy: FULL_TEXTS && OF_TICKMESH.test(type) ? 'Copy it with toPlain(value).' : remedy }
}

function classOf(value: object | null): string {
  const name: unknown = value?.constructor?.name
  return typeof name === 'string' && name !== '' ? name : 'special object'
}
