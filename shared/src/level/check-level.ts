/** Checks that a level is data that JSON can express, and freezes it. */
import { NetError } from '../errors/error.ts'
import { MAX_LEVEL_DEPTH, MAX_LEVEL_JSON_BYTES } from './level-limits.ts'

const PLAIN = 'Use only objects, arrays, finite numbers, strings, booleans and null. Derive the rest with perLevel.'

/** Throws an error that names the place. As in JSON, a property may be undefined, and is then left out. */
export function checkLevel(data: unknown): asserts data is object {
  if (typeof data !== 'object' || data === null)
    throw new NetError('BAD_ARGUMENT', `the level is ${nameOf(data)}.`, 'Give an object, such as { walls }.')
  const path: (string | number)[] = []
  let values = 0
  const refuse = (problem: string, remedy = PLAIN): never => {
    const place = path.slice(0, 12).map((key) => (typeof key === 'number' ? `[${key}]` : `.${key}`))
    throw new NetError('BAD_ARGUMENT', `level${place.join('')} ${problem}.`, remedy)
  }
  const visit = (key: string | number, value: unknown): void => {
    // One array may stand in many places. So a level can be small in memory, and still endless as a text.
    if (++values > MAX_LEVEL_JSON_BYTES / 2)
      throw new NetError('TOO_LARGE', `the level has more than ${MAX_LEVEL_JSON_BYTES} bytes as JSON.`, 'Use less.')
    if (Number.isFinite(value) || typeof value === 'string' || typeof value === 'boolean' || value === null) return
    path.push(key)
    enter(value)
    path.pop()
  }
  const enter = (value: unknown): void => {
    if (path.length >= MAX_LEVEL_DEPTH)
      refuse(`is nested more than ${MAX_LEVEL_DEPTH} deep, or contains itself`, 'Refer to other parts by an index.')
    if (Array.isArray(value)) for (let index = 0; index < value.length; index++) visit(index, value[index])
    else if (isPlain(value)) {
      for (const [key, part] of Object.entries(value)) if (part !== undefined) visit(key, part)
    } else if (value instanceof Promise) refuse('is a Promise', 'Make onCreate async, and await it.')
    else if (ArrayBuffer.isView(value)) refuse(`is ${nameOf(value)}, which cannot be frozen`, 'Pass Array.from(…).')
    else refuse(`is ${nameOf(value)}`)
  }
  enter(data)
}

function isPlain(value: unknown): value is object {
  if (typeof value !== 'object' || value === null) return false
  const parent: unknown = Object.getPrototypeOf(value)
  return parent === null || Object.getPrototypeOf(parent) === null
}

function nameOf(value: unknown): string {
  if (typeof value === 'object' && value !== null) return `of the class ${value.constructor?.name}`
  return typeof value === 'number' || value === undefined || value === null ? String(value) : `a ${typeof value}`
}

export function freezeLevel(data: object): void {
  const parts: readonly unknown[] = Array.isArray(data) ? data : Object.values(data)
  for (let index = 0; index < parts.length; index++) {
    const part = parts[index]
    if (typeof part === 'object' && part !== null) freezeLevel(part)
  }
  // The namespace of an imported module cannot be frozen, but nothing can change it either.
  if (Object.isExtensible(data) || !(Symbol.toStringTag in data)) Object.freeze(data)
}
