/**
 * Checks, copies and compares plain data: null, booleans, finite numbers, strings, arrays and plain objects. Attributes
 * and options consist of it. Any string is a key, so read with `getOwn` and write with `setOwn`. Properties that are undefined count as absent.
 */

import type { Plain } from '../../game/inferred-types.ts'
import { hasOwn } from '../../platform/has-own.ts'
import { isWellFormed, wellFormed } from './well-formed-unicode.ts'

export type PlainObject = { [key: string]: Plain }

/** How deep arrays and objects can be nested, counting the outermost. */
export const MAX_PLAIN_DEPTH = 64
/** Maximum number of values in one piece of plain data, counting the outermost. */
export const MAX_PLAIN_VALUES = 4000
/** Maximum size of a string or key that a server sends. */
export const MAX_STRING_BYTES = 16_384

/** How many bytes a string takes in UTF-8. */
export function utf8Length(text: string): number {
  let bytes = 0
  for (let at = 0; at < text.length; at++) {
    const code = text.codePointAt(at) ?? 0
    bytes += code < 0x80 ? 1 : code < 0x800 ? 2 : code < 0x1_0000 ? 3 : 4
    if (code > 0xffff) at++
  }
  return bytes
}

/** How many bytes a key takes, without its header. A key with half of an emoji is sent as UTF-16. */
export function keyLength(key: string): number {
  return isWellFormed(key) ? utf8Length(key) : 2 * key.length
}

/** How many bytes a key takes as msgpack. */
export function packedKeyBytes(key: string): number {
  const bytes = keyLength(key)
  return bytes + (bytes < 32 && isWellFormed(key) ? 1 : bytes < 0x100 ? 2 : 3)
}

/** Only its size can make a string unfit as a key. Keep a key as it is: `wellFormed` would merge two keys. */
export function isPlainKey(key: string): boolean {
  return 3 * key.length <= MAX_STRING_BYTES || keyLength(key) <= MAX_STRING_BYTES
}

/** Like `object[key]`, but never inherited, as `constructor` would be. */
export function getOwn<Value>(object: Readonly<Record<string, Value>>, key: string): Value | undefined {
  return hasOwn(object, key) ? object[key] : undefined
}

/** Like `object[key] = value`, which for the key `__proto__` would replace the prototype. */
export function setOwn<Value>(object: Record<string, Value>, key: string | number, value: NoInfer<Value>): void {
  if (key !== '__proto__') object[key] = value
  else Object.defineProperty(object, key, { value, writable: true, enumerable: true, configurable: true })
}

/** True for objects made by `{}`, JSON or msgpack. Their content is not checked. */
export function isObject(value: unknown): value is Record<string, unknown> {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return false
  const proto: unknown = Object.getPrototypeOf(value)
  return proto === Object.prototype || proto === null
}

/**
 * Returns the properties with which `value` is sent: a Map and an object of a class become plain objects. Undefined for
 * everything else, such as a Date.
 */
export function fieldsOf(value: unknown): Record<string, unknown> | undefined {
  if (isObject(value)) return value
  if (value instanceof Map)
    return [...value.keys()].every((key) => typeof key === 'string') ? Object.fromEntries(value) : undefined
  return Object.prototype.toString.call(value) === '[object Object]' ? { ...(value as object) } : undefined
}

export function keysOf(object: Readonly<Record<string, unknown>>): string[] {
  return Object.keys(object).filter((key) => object[key] !== undefined)
}

/** The number of values that are still allowed. It is an object, so that nested calls count down the same number. */
export interface Budget {
  values: number
}

/** `depth` is how deep `value` may be nested. `plainProblem` says why the result is false. */
export function isPlain(
  value: unknown,
  depth = MAX_PLAIN_DEPTH,
  budget: Budget = { values: MAX_PLAIN_VALUES },
): value is Plain {
  if (--budget.values < 0) return false
  if (value === null || typeof value === 'boolean' || typeof value === 'string' || Number.isFinite(value)) return true
  if (depth <= 0) return false
  if (isObject(value)) return keysOf(value).every((key) => isPlain(value[key], depth - 1, budget))
  // Unlike `every`, this visits holes. They are undefined, and so refused.
  return Array.isArray(value) && value.findIndex((item) => !isPlain(item, depth - 1, budget)) < 0
}

export function isPlainObject(value: unknown): value is PlainObject {
  return isObject(value) && isPlain(value)
}

/**
 * Copies plain data that was checked before. The copy is what others get when the data is sent: -0 becomes 0, and half
 * of an emoji in a value U+FFFD. Keys stay as they are.
 */
export function copyPlain(value: unknown): Plain {
  if (Array.isArray(value)) return value.map(copyPlain)
  if (typeof value === 'number') return value + 0
  if (typeof value === 'string') return wellFormed(value)
  if (!isObject(value)) return value as Plain
  const copy: PlainObject = {}
  for (const key of keysOf(value)) setOwn(copy, key, copyPlain(value[key]))
  return copy
}

export function equalPlain(a: unknown, b: unknown): boolean {
  if (a === b) return true
  if (Array.isArray(a)) {
    return Array.isArray(b) && a.length === b.length && a.every((item, index) => equalPlain(item, b[index]))
  }
  if (!isObject(a) || !isObject(b)) return false
  const keys = keysOf(a)
  return keys.length === keysOf(b).length && keys.every((key) => hasOwn(b, key) && equalPlain(a[key], b[key]))
}
