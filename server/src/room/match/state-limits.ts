/** What a room's private state and its views may contain, and how large they may be. */
import { NetError } from '@tickmesh/shared'
import { isObject, isPlainKey, MAX_PLAIN_DEPTH, type PlainObject, setOwn, wellFormed } from '@tickmesh/shared/internal'
import { isContainer } from '../drafts/containers.ts'
import type { Leaf } from '../drafts/data-format.ts'
import { assertTree, isTooLong } from '../drafts/frozen-versions.ts'
import { type AttributeVersion, checkedVersion, PACKED_BYTES, sentFormat } from './attribute-limits.ts'

/** The whole state must fit into one note of a keyframe, and a whole view into one message. */
const MAX_STATE_BYTES = 262_144
const MAX_VIEW_BYTES = 131_072
const MAX_VALUES = 30_000
const SHORTEN = 'Shorten it, such as a chat to its newest lines.'

export const STATE_FORMAT = sentFormat('room.state', MAX_STATE_BYTES, MAX_VALUES, SHORTEN)
const VIEW_FORMAT = sentFormat('the result of `view`', MAX_VIEW_BYTES, MAX_VALUES, SHORTEN)

function checkIsObject(data: unknown, name: string): asserts data is object {
  if (!isObject(data))
    throw new NetError('BAD_ARGUMENT', `${name} is not a plain object.`, 'Return an object such as `{ hand: [] }`.')
}

/** Throws BAD_ARGUMENT if `data` is not plain, or too large. */
export function checkedState(data: object, before?: AttributeVersion): AttributeVersion {
  return checkedVersion(STATE_FORMAT, data, before)
}

/** Like `checkedState`, for the result of `initial` or of the migrations. */
export function firstState(data: unknown): AttributeVersion {
  checkIsObject(data, STATE_FORMAT.name)
  const version = checkedState(data)
  assertTree(STATE_FORMAT.name, data)
  return version
}

interface Part {
  value: unknown
  bytes: number
  count: number
  /** How deep it is nested, counting itself. */
  height: number
}

/** The parts of states that views have contained. They never change, so each is checked once, and never copied. */
const checkedParts = new WeakMap<object, Part>()
const REFUSED = Symbol('refused')

/** Returns what a view function has returned, as data that never changes. Throws BAD_ARGUMENT like `checkedState`. */
export function checkedView(data: unknown): Readonly<PlainObject> {
  checkIsObject(data, VIEW_FORMAT.name)
  try {
    return partOf(data, MAX_PLAIN_DEPTH).value as PlainObject
  } catch (error) {
    if (error !== REFUSED) throw error
    // This is slower, but its error says what is wrong, and where.
    return checkedVersion(VIEW_FORMAT, data).value
  }
}

function partOf(data: object, depth: number): Part {
  const known = checkedParts.get(data)
  if (depth < (known?.height ?? 1)) throw REFUSED
  if (known !== undefined) return known
  const part: Part = { value: data, bytes: 0, count: 1, height: 1 }
  let isConstant = Object.isFrozen(data)
  const add = (given: unknown): unknown => {
    const value = isContainer(given) ? addInner(part, partOf(given, depth - 1)) : addLeaf(part, given)
    isConstant &&= Object.is(value, given)
    if (part.count > MAX_VALUES || part.bytes > MAX_VIEW_BYTES) throw REFUSED
    return value
  }
  let copy: unknown
  if (Array.isArray(data)) {
    part.bytes += PACKED_BYTES.frame(data.length)
    // Unlike `map`, this visits holes.
    copy = Array.from(data, add)
  } else {
    if (!isObject(data)) throw REFUSED
    const object: Record<string, unknown> = {}
    const entries = Object.entries(data)
    for (const [key, given] of entries) {
      if (!isPlainKey(key)) throw REFUSED
      isConstant &&= given !== undefined
      if (given === undefined) continue
      setOwn(object, key, add(given))
      part.bytes += PACKED_BYTES.key(key)
    }
    part.bytes += PACKED_BYTES.frame(entries.length)
    copy = object
  }
  if (part.bytes > MAX_VIEW_BYTES) throw REFUSED
  if (isConstant) checkedParts.set(data, part)
  else part.value = copy
  return part
}

function addInner(part: Part, inner: Part): unknown {
  part.bytes += inner.bytes
  part.count += inner.count
  part.height = Math.max(part.height, inner.height + 1)
  return inner.value
}

function addLeaf(part: Part, given: unknown): Leaf {
  const value = leafOf(given)
  part.bytes += PACKED_BYTES.leaf(value)
  part.count++
  return value
}

function leafOf(given: unknown): Leaf {
  if (given === null || typeof given === 'boolean') return given
  if (typeof given === 'string' && !isTooLong(given)) return wellFormed(given)
  if (typeof given === 'number' && Number.isFinite(given)) return given + 0
  throw REFUSED
}
