/**
 * Finds what cannot be sent in data of the game's own code, so that an error can name it. Null, booleans, finite numbers,
 * strings, bytes, arrays and objects can be sent. A Map or an object of a class arrives as a plain object.
 */
import { FULL_TEXTS } from '#texts'
import { type Budget, fieldsOf, isObject, isPlainKey, MAX_KEY_LENGTH, MAX_PLAIN_VALUES } from './plain-data.ts'

export interface Unserializable {
  /** Where the unsendable part is, such as `.friends[2].joined`. Empty: the value itself. */
  readonly place: string
  /** Such as `is a Date`. */
  readonly problem: string
  readonly remedy: string
}

/** Real data is never nested this deeply. A value that contains itself is. */
const MAX_DEPTH = 100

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
  if (depth > MAX_DEPTH) return false
  if (Array.isArray(value)) {
    for (let i = 0; i < value.length; i++) if (!isSerializable(value[i], depth + 1)) return false
    return true
  }
  if (!isObject(value)) return false
  for (const key in value) if (value[key] !== undefined && !isSerializable(value[key], depth + 1)) return false
  return true
}

/** Copies `value`, with a plain object for each Map and each object of a class. Throws if it cannot be sent. */
export function plainCopy(value: unknown, depth = 0): unknown {
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) {
    if (isSerializable(value)) return value
  } else if (depth <= MAX_DEPTH) {
    if (Array.isArray(value)) return Array.from(value, (item: unknown) => plainCopy(item, depth + 1))
    const fields = fieldsOf(value)
    if (fields !== undefined) {
      const entries = Object.entries(fields).filter((entry) => entry[1] !== undefined)
      return Object.fromEntries(entries.map(([key, item]) => [key, plainCopy(item, depth + 1)]))
    }
  }
  throw new TypeError('it cannot be sent, or contains itself')
}

/**
 * Returns the first part of `value` that cannot be sent. Undefined also if the value is too large, or contains itself.
 * `fields` returns the properties of an object, or undefined if such an object cannot be sent.
 */
export function findUnserializable(
  value: unknown,
  fields: typeof fieldsOf = fieldsOf,
  budget: Budget = { values: MAX_PLAIN_VALUES },
  depth = 0,
): Unserializable | undefined {
  if (--budget.values < 0 || depth > MAX_DEPTH) return undefined
  if (typeof value === 'number')
    return Number.isFinite(value) ? undefined : { place: '', problem: `is ${value}`, remedy: 'Use a finite number.' }
  if (value === null || typeof value === 'string' || typeof value === 'boolean') return undefined
  if (value instanceof Uint8Array && fields === fieldsOf) return undefined
  if (Array.isArray(value)) {
    // An index loop also visits holes in the array, which are undefined.
    for (let i = 0; i < value.length; i++) {
      const found = findUnserializable(value[i], fields, budget, depth + 1)
      if (found !== undefined) return { ...found, place: `[${i}]${found.place}` }
    }
    return undefined
  }
  // Lists and tables have this property.
  const properties = typeof value === 'object' && 'notPlain' in value ? undefined : fields(value)
  if (properties === undefined) return { place: '', ...describe(value) }
  for (const [key, inner] of Object.entries(properties)) {
    if (inner === undefined) continue
    const place = SIMPLE_PLACE.test(key) ? `.${key}` : `["${key.slice(0, 20)}"]`
    if (!isPlainKey(key))
      return {
        place,
        problem: `has a name that is reserved or has over ${MAX_KEY_LENGTH} characters`,
        remedy: 'Use another name.',
      }
    const found = findUnserializable(inner, fields, budget, depth + 1)
    if (found !== undefined) return { ...found, place: place + found.place }
  }
  return undefined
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
