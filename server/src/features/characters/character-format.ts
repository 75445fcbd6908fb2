/** What a character may contain, and its size as JSON. Data that would not come back the same from JSON is refused. */
import { NetError } from '@tickmesh/shared'
import { isRecord } from '@tickmesh/shared/internal'
import { type DataFormat, type Measure, utf8Length } from '../../room/drafts/frozen-versions.ts'

/** Below the character itself. */
const MAX_DEPTH = 64

export const JSON_FORMAT: DataFormat = {
  maxDepth: MAX_DEPTH + 1,
  isObject: isPlain,
  text: (text) => text,
  key: (key) => key,
  refuse(data) {
    checkJson(data, [])
    throw new NetError('BAD_ARGUMENT', 'the character cannot be saved as JSON.', 'Use only plain data.')
  },
}

export const JSON_BYTES: Measure = {
  leaf: (value) => (typeof value === 'string' ? utf8Length(JSON.stringify(value)) : String(value).length),
  key: (key) => utf8Length(JSON.stringify(key)) + ':'.length,
  // Two brackets, and the commas between the items.
  frame: (count) => 2 + Math.max(0, count - 1),
}

export function isPlain(value: unknown): value is object {
  if (!isRecord(value)) return false
  const prototype: object | null = Object.getPrototypeOf(value)
  return prototype === null || (Object.getPrototypeOf(prototype) === null && prototype.constructor?.name === 'Object')
}

/** JSON would turn NaN into null, and a Map into `{}`, without a word. A field that is undefined is only left out. */
export function checkJson(value: unknown, path: (string | number)[]): void {
  if (value === null || typeof value === 'string' || typeof value === 'boolean' || Number.isFinite(value)) return
  if (path.length > MAX_DEPTH) {
    const problem = `the character's ${path[0]} is more than ${MAX_DEPTH} levels deep.`
    throw new NetError('BAD_ARGUMENT', problem, 'Does it contain itself?')
  }
  if (!Array.isArray(value) && !isPlain(value)) {
    const what = typeof value === 'number' || value === undefined ? value : `a ${Object(value).constructor?.name}`
    throw new NetError(
      'BAD_ARGUMENT',
      `the character's ${path.join('.')} is ${what}, which cannot be saved.`,
      'Use only finite numbers, strings, booleans, null, arrays and plain objects.',
    )
  }
  for (const [key, inner] of Array.isArray(value) ? value.entries() : Object.entries(value)) {
    path.push(key)
    if (inner !== undefined || Array.isArray(value)) checkJson(inner, path)
    path.pop()
  }
}
