/**
 * Patches: the difference between two versions of a room's or player's attributes. They reach into objects and
 * arrays at any depth. A patch that does not fit the attributes changes nothing.
 */

import type { Plain } from '../../game/inferred-types.ts'
import { hasOwn } from '../../platform/has-own.ts'
import {
  type Budget,
  copyPlain,
  getOwn,
  isObject,
  isPlain,
  keysOf,
  MAX_PLAIN_DEPTH,
  MAX_PLAIN_VALUES,
  type PlainObject,
  setOwn,
} from './plain-data.ts'

/** Removes items of an array, and adds places for others there. Those are null until `set` fills them. */
export type Splice = readonly [start: number, removed: number, added: number]

/**
 * The parts are applied in this order. So a key that is unset and set moves to the end. In an array, the names are the
 * indexes after all splices.
 */
export interface AttributePatch {
  /** Only for an object. Names with half of an emoji are the keys of an object, because only keys are sent unchanged. */
  readonly unset?: readonly string[] | Readonly<Record<string, null>>
  /** Only for an array. */
  readonly splice?: readonly Splice[]
  readonly set?: Readonly<Record<string, Plain>>
  /** Patches for objects and arrays that change only in part. */
  readonly in?: Readonly<Record<string, AttributePatch>>
}

/** Maximum number of names, values and splices in a patch. */
const MAX_PATCH_VALUES = 3 * MAX_PLAIN_VALUES

/** Twice the values of a private state, because a splice may add items before another removes some. */
const MAX_LIST_LENGTH = 60_000

type Container = Record<string, unknown>

export function unsetKeys({ unset = [] }: AttributePatch): readonly string[] {
  return isObject(unset) ? Object.keys(unset) : unset
}

/** True if `value` is a valid patch within the size limits. Never throws. */
export function isAttributePatch(value: unknown): value is AttributePatch {
  return isPatchLevel(value, MAX_PLAIN_DEPTH - 1, { values: MAX_PATCH_VALUES })
}

/** `depth` is how deep the values inside may be nested. */
function isPatchLevel(value: unknown, depth: number, budget: Budget): boolean {
  if (!isObject(value)) return false
  const { splice = [], set = {}, in: inside = {} } = value
  const unset: unknown = unsetKeys(value)
  if (!Array.isArray(unset) || !isObject(set) || !isObject(inside)) return false
  if (!Array.isArray(splice)) return false
  budget.values -= unset.length + splice.length + keysOf(set).length + keysOf(inside).length
  if (budget.values < 0) return false
  for (const one of splice) if (!isSplice(one)) return false
  for (const name of unset) if (typeof name !== 'string') return false
  for (const key of keysOf(set)) if (!isPlain(set[key], depth, budget)) return false
  for (const key of keysOf(inside)) if (depth <= 0 || !isPatchLevel(inside[key], depth - 1, budget)) return false
  return true
}

function isSplice(value: unknown): boolean {
  return (
    Array.isArray(value) && value.length === 3 && [...value].every((count) => Number.isInteger(count) && count >= 0)
  )
}

/**
 * Returns a shallow copy of an object or array after the patch's `unset` or `splice`. Undefined if it is neither, or if
 * the patch names a place that it lacks.
 */
export function reshaped(value: unknown, patch: AttributePatch): Container | undefined {
  const { splice = [], set, in: inside } = patch
  const unset = unsetKeys(patch)
  if (!Array.isArray(value)) {
    if (!isObject(value) || splice.length > 0) return undefined
    const object = { ...value }
    for (const key of unset) delete object[key]
    return object
  }
  const list: unknown[] = [...value]
  for (const [start, removed, added] of splice) {
    if (start + removed > list.length || list.length - removed + added > MAX_LIST_LENGTH) return undefined
    list.splice(start, removed, ...new Array(added).fill(null))
  }
  const fits = Object.keys({ ...set, ...inside }).every((key) => key !== 'length' && hasOwn(list, key))
  return fits && unset.length === 0 ? (list as object as Container) : undefined
}

/**
 * Applies a patch from the network. Returns false, and leaves `target` unchanged, if the patch is invalid or changes an
 * object or item that does not exist.
 */
export function applyPatch(target: Container, patch: unknown): boolean {
  if (!isAttributePatch(patch)) return false
  const after = afterPatch(target, patch)
  if (after === undefined) return false
  for (const key of unsetKeys(patch)) delete target[key]
  for (const key of keysOf(after)) setOwn(target, key, after[key])
  return true
}

/** Returns a new version, which shares the unchanged parts. Undefined if the patch does not fit. */
export function afterPatch(before: unknown, patch: AttributePatch): Container | undefined {
  const after = reshaped(before, patch)
  if (after === undefined) return undefined
  const set: Readonly<PlainObject> = patch.set ?? {}
  for (const key of keysOf(set)) setOwn(after, key, copyPlain(set[key]))
  for (const [key, inner] of Object.entries(patch.in ?? {})) {
    if (inner === undefined) continue
    const part = afterPatch(getOwn(after, key), inner)
    if (part === undefined) return undefined
    setOwn(after, key, part)
  }
  return after
}
