/**
 * Checks, copies and compares plain data: null, booleans, finite numbers, strings, arrays and plain objects. Attributes
 * and options consist of it. Properties that are undefined count as absent.
 */

import { FULL_TEXTS } from '#texts'
import type { Plain } from '../../game/inferred-types.ts'
import { hasOwn } from '../../platform/has-own.ts'
import { wellFormed } from './well-formed-unicode.ts'

export type PlainObject = { [key: string]: Plain }

/**
 * How deep arrays and objects can be nested, counting the outermost. This must be less than `CONTROL_LIMITS.maxDepth`,
 * because control messages contain such data.
 */
export const MAX_PLAIN_DEPTH = 8
/** Maximum number of values in one piece of plain data, counting the outermost. */
export const MAX_PLAIN_VALUES = 4000
export const MAX_KEY_LENGTH = 128

/** Names that give access to an object's prototype. */
export const FORBIDDEN_KEYS: readonly string[] = ['__proto__', 'constructor', 'prototype']

export function isPlainKey(key: string): boolean {
  return key.length <= MAX_KEY_LENGTH && !FORBIDDEN_KEYS.includes(key)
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

/**
 * Returns what is wrong with `value`, such as "is nested too deeply", or undefined. `depth` is how deep it may be
 * nested.
 */
export function plainProblem(
  value: unknown,
  depth = MAX_PLAIN_DEPTH,
  budget: Budget = { values: MAX_PLAIN_VALUES },
): string | undefined {
  if (--budget.values < 0) return described(FULL_TEXTS && 'has too many values')
  if (value === null || typeof value === 'boolean' || typeof value === 'string') return undefined
  if (typeof value === 'number')
    return Number.isFinite(value) ? undefined : described(FULL_TEXTS && `contains the number ${value}`)
  if (!Array.isArray(value) && !isObject(value))
    return described(FULL_TEXTS && 'contains something that is not plain data')
  if (depth <= 0) return described(FULL_TEXTS && 'is nested too deeply')
  if (Array.isArray(value)) {
    // An index loop also visits holes in the array. They are undefined, and so refused.
    for (let i = 0; i < value.length; i++) {
      const problem = plainProblem(value[i], depth - 1, budget)
      if (problem !== undefined) return problem
    }
    return undefined
  }
  for (const key of keysOf(value)) {
    if (!isPlainKey(key))
      return described(
        FULL_TEXTS && `has the key "${key.slice(0, 20)}", which is reserved or has over ${MAX_KEY_LENGTH} characters`,
      )
    const problem = plainProblem(value[key], depth - 1, budget)
    if (problem !== undefined) return problem
  }
  return undefined
}

/** Production pages have one text for all problems. */
function described(problem: string | false): string {
  return problem || 'is not valid'
}

export function isPlainObject(value: unknown): value is PlainObject {
  return isObject(value) && plainProblem(value) === undefined
}

/**
 * Copies plain data that was checked before. The copy is what others get when the data is sent: -0 becomes 0, and half
 * of an emoji U+FFFD.
 */
export function copyPlain(value: unknown): Plain {
  if (Array.isArray(value)) return value.map(copyPlain)
  if (typeof value === 'number') return value + 0
  if (typeof value === 'string') return wellFormed(value)
  if (!isObject(value)) return value as Plain
  const copy: PlainObject = {}
  for (const key of keysOf(value)) copy[wellFormed(key)] = copyPlain(value[key])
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
