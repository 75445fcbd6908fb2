/**
 * What the writer and the reader of a VIEW message share (PROTOCOL.md, "Views"). The message is a patch in bits. It refers to the keys
 * and strings of the view that the client has, and so depends on nothing but the values of two views.
 */
import { isObject } from '../messages/plain-data.ts'

/** The tags of values. */
export const NULL = 0
export const BOOLEAN = 1
export const INTEGER = 2
export const FLOAT = 3
export const STRING = 4
export const ARRAY = 5
export const OBJECT = 6
export const TAG_BITS = 3

/** Larger integers are sent as floats. */
const MAX_INTEGER = 2 ** 24

export function tagOf(value: unknown): number {
  if (typeof value === 'number') return Number.isInteger(value) && Math.abs(value) <= MAX_INTEGER ? INTEGER : FLOAT
  if (typeof value === 'string') return STRING
  if (typeof value === 'boolean') return BOOLEAN
  if (Array.isArray(value)) return ARRAY
  return isObject(value) ? OBJECT : NULL
}

/**
 * The operations of a patch, as their bits. INSIDE has one bit, because each level of a path needs it. The others have
 * two. REMOVE is a splice in an array.
 */
export const INSIDE = 0b0
export const SET = 0b01
export const REMOVE = 0b11

/** The most frequent characters of chats and names, in three classes of 4, 8 and 16. The fourth class has all others. */
export const COMMON_CHARACTERS = [' eto', 'ainsrhld', "cumwfgypbvk.,?I'"] as const
export const OTHER_CHARACTER = 3

/** The search for known strings looks at no more values, so that a small change of a large view stays cheap. */
const MAX_SEARCHED_VALUES = 512

/** Objects with more keys are sorted once for all players. The objects of a view never change. */
const FEW_KEYS = 16
const keysOfLarge = new WeakMap<object, readonly string[]>()

export function sortedKeys(object: object): readonly string[] {
  const keys = keysOfLarge.get(object) ?? Object.keys(object).sort()
  if (keys.length > FEW_KEYS) keysOfLarge.set(object, keys)
  return keys
}

/** How many bits hold a number from 0 to `max`. */
export function widthOf(max: number): number {
  return 32 - Math.clz32(max)
}

/** The distinct keys and strings near the top of a view, breadth first. */
export function stringsOf(view: object): string[] {
  const strings = new Set<string>()
  const values: unknown[] = [view]
  for (const value of values) {
    const room = MAX_SEARCHED_VALUES - values.length
    if (typeof value === 'string') strings.add(value)
    else if (Array.isArray(value)) values.push(...value.slice(0, room))
    else if (room > 0 && isObject(value))
      for (const key of sortedKeys(value).slice(0, room)) {
        strings.add(key)
        values.push(value[key])
      }
  }
  return [...strings]
}

/** A value that a new one in `container` probably resembles. An object with the same keys is sent without them. */
export function modelIn(container: unknown): unknown {
  if (Array.isArray(container)) return container[container.length - 1]
  return isObject(container) ? container[sortedKeys(container)[0] ?? ''] : undefined
}
