/**
 * Makes and measures the versions of plain data. A version is frozen, and shares its unchanged parts with the one before.
 * Only the other parts are checked and measured.
 */
import { type Container, contentOf, isContainer, nodeOf } from './draft-node.ts'

export type Leaf = null | boolean | number | string

/** What a kind of data may contain. */
export interface DataFormat {
  /** How deep arrays and objects can be nested, counting the outermost. */
  readonly maxDepth: number
  isObject(value: unknown): boolean
  /** Return a string or a key as it is kept, or undefined to refuse it. */
  text(text: string): string | undefined
  key(key: string): string | undefined
  /** Throws an error that says what is wrong with the data. It may look at all of it. */
  refuse(data: object): never
}

/** A size that is the sum of its parts. */
export interface Measure {
  leaf(value: Leaf): number
  key(key: string): number
  /** What an array or object with this many items takes itself. */
  frame(count: number): number
}

/** For each object of a new version that is a copy of `before` with a few changes: those keys, and how many keys it had. */
export type KnownChanges = Map<object, { readonly before: object; readonly keys: string[]; readonly count: number }>

interface Making {
  readonly format: DataFormat
  readonly changes: KnownChanges | undefined
}

const REFUSED = Symbol('refused')
const NONE: Container = Object.freeze(Object.create(null))

/** Returns a frozen copy of `data`, which may contain drafts, or `before` if that is equal. Undefined properties are left out. It fills `changes` for `growth`. */
export function nextVersion<Data extends object>(
  format: DataFormat,
  data: Data,
  before?: Data,
  changes?: KnownChanges,
): Data {
  try {
    return frozenDraft({ format, changes }, data, before, format.maxDepth) as Data
  } catch (error) {
    // A draft that contains itself overflows the stack in mutative.
    if (error === REFUSED || error instanceof RangeError) format.refuse(data)
    throw error
  }
}

function frozenDraft(making: Making, value: unknown, before: unknown, depth: number): unknown {
  const keys = nodeOf(value)?.keysChangedFrom(before)
  if (keys !== undefined && isContainer(before) && isContainer(value) && areOrdinary(making.format, keys, before))
    return withChanges(making, value, keys, before, depth - 1)
  return frozenPart(making, contentOf(value), before, depth)
}

/** Whether plain assignments can copy the object, and set these keys. */
function areOrdinary(format: DataFormat, keys: PropertyKey[], before: Container): keys is string[] {
  const isOrdinary = (key: PropertyKey) =>
    typeof key === 'string' && (Object.hasOwn(before, key) || (!(key in before) && format.key(key) === key))
  return !Object.hasOwn(before, '__proto__') && keys.every(isOrdinary)
}

/** Looks only at `keys`, so that a write to a large object, or into an item of a long array, costs one shallow copy. */
function withChanges(making: Making, draft: Container, keys: string[], before: Container, depth: number): unknown {
  const changed = keys.flatMap((key) => {
    const [given, was] = [own(draft, key), own(before, key)]
    const value = given === undefined ? undefined : frozenDraft(making, given, was, depth)
    return value === was ? [] : { key, value }
  })
  if (changed.length === 0) return before
  if (Array.isArray(before)) {
    const items: unknown[] = [...before]
    for (const { key, value } of changed) items[Number(key)] = value
    return Object.freeze(items)
  }
  const oldKeys = Object.keys(before)
  const after: Container = {}
  for (const key of oldKeys) after[key] = before[key]
  for (const { key, value } of changed) {
    if (value === undefined) delete after[key]
    else after[key] = value
  }
  making.changes?.set(after, { before, keys: changed.map(({ key }) => key), count: oldKeys.length })
  return Object.freeze(after)
}

function frozenPart(making: Making, value: unknown, before: unknown, depth: number): unknown {
  const { format } = making
  if (value === before || value === null || typeof value === 'boolean') return value
  if (typeof value === 'string') return format.text(value) ?? refuse()
  if (typeof value === 'number') return Number.isFinite(value) ? value + 0 : refuse()
  if (depth === 0) throw REFUSED
  if (Array.isArray(value)) return frozenArray(making, value, before, depth - 1)
  return isContainer(value) && format.isObject(value) ? frozenObject(making, value, before, depth - 1) : refuse()
}

function frozenArray(making: Making, array: readonly unknown[], before: unknown, depth: number): unknown {
  // This also finds holes, before a huge `length` is copied.
  if (array.includes(undefined)) throw REFUSED
  const old: unknown[] = Array.isArray(before) ? [...before] : []
  const items = [...array]
  for (let at = 0; at < items.length; at++) if (items[at] !== old[at]) items[at] = contentOf(items[at])
  const { added, gone } = changedItems(old, items)
  for (const [n, at] of added.entries()) items[at] = frozenPart(making, items[at], gone[n], depth)
  const isSame = Array.isArray(before) && old.length === items.length && items.every((item, at) => item === old[at])
  return isSame ? before : Object.freeze(items)
}

function frozenObject(making: Making, object: Container, before: unknown, depth: number): unknown {
  const old = isRecord(before) ? before : NONE
  const oldKeys = Object.keys(old)
  const entries: [string, unknown][] = []
  let isSame = old === before
  for (const key of Object.keys(object)) {
    const given = object[key]
    if (given === undefined) continue
    const was = own(old, key)
    const value = given === was ? was : frozenDraft(making, given, was, depth)
    isSame &&= value === was && key === oldKeys[entries.length]
    entries.push([was === undefined ? (making.format.key(key) ?? refuse()) : key, value])
  }
  return isSame && entries.length === oldKeys.length ? old : Object.freeze(Object.fromEntries(entries))
}

/** Returns by how much a version is larger than the one before. Without `before`, that is its size. */
export function growth(measure: Measure, after: unknown, before?: unknown, changes?: KnownChanges): number {
  if (after === before) return 0
  if (after === undefined) return -growth(measure, before)
  if (!isContainer(after)) return measure.leaf(after as Leaf) - growth(measure, before)
  if (before !== undefined && (!isContainer(before) || Array.isArray(before) !== Array.isArray(after)))
    return growth(measure, after) - growth(measure, before)
  return Array.isArray(after)
    ? arrayGrowth(measure, after, Array.isArray(before) ? before : undefined)
    : objectGrowth(measure, after, before, changes)
}

function arrayGrowth(measure: Measure, after: readonly unknown[], before: readonly unknown[] | undefined): number {
  const { added, gone } = changedItems([...(before ?? [])], [...after])
  let sum = measure.frame(after.length) - (before === undefined ? 0 : measure.frame(before.length))
  for (const [n, at] of added.entries()) sum += growth(measure, after[at], gone[n])
  for (const item of gone.slice(added.length)) sum -= growth(measure, item)
  return sum
}

function objectGrowth(
  measure: Measure,
  after: Container,
  before: Container | undefined,
  changes?: KnownChanges,
): number {
  const known = changes?.get(after)
  if (known !== undefined && known.before === before) {
    let [sum, count] = [0, known.count]
    for (const key of known.keys) {
      const [now, was] = [own(after, key), own(before, key)]
      const added = Number(now !== undefined) - Number(was !== undefined)
      sum += growth(measure, now, was, changes) + added * measure.key(key)
      count += added
    }
    return sum + measure.frame(count) - measure.frame(known.count)
  }
  const old = before ?? NONE
  const [keys, oldKeys] = [Object.keys(after), Object.keys(old)]
  let sum = measure.frame(keys.length) - (before === undefined ? 0 : measure.frame(oldKeys.length))
  for (const key of keys) {
    const was = own(old, key)
    sum += growth(measure, after[key], was, changes) + (was === undefined ? measure.key(key) : 0)
  }
  for (const key of oldKeys) if (!Object.hasOwn(after, key)) sum -= measure.key(key) + growth(measure, old[key])
  return sum
}

/**
 * The places of the items that only `after` has, and the items that only `before` has. A moved object is in neither. Pass
 * copies of frozen arrays, which are slow to read.
 */
function changedItems(before: readonly unknown[], after: readonly unknown[]): { added: number[]; gone: unknown[] } {
  const added: number[] = []
  const gone: unknown[] = []
  let from = 0
  for (let at = 0; at < after.length; at++) {
    // Steps over one removed or inserted item, so that the rest of the array stays in line.
    if (after[at] !== before[from] && after[at] === before[from + 1]) gone.push(before[from++])
    if (after[at] !== before[from]) {
      added.push(at)
      if (from === before.length || after[at + 1] === before[from]) continue
      gone.push(before[from])
    }
    from++
  }
  while (from < before.length) gone.push(before[from++])
  // No object is in a version twice.
  const lost = new Set<unknown>(gone.filter(isContainer))
  return {
    added: added.filter((at) => !lost.delete(after[at])),
    gone: gone.filter((item) => !isContainer(item) || lost.has(item)),
  }
}

/** How many bytes a string takes in UTF-8. */
export function utf8Length(text: string): number {
  let bytes = text.length
  for (let at = 0; at < text.length; at++) {
    const unit = text.charCodeAt(at)
    if (unit >= 0x80) bytes += unit < 0x800 || (unit >= 0xd800 && unit < 0xe000) ? 1 : 2
  }
  return bytes
}

function isRecord(value: unknown): value is Container {
  return isContainer(value) && !Array.isArray(value)
}

function own(object: Container, key: string): unknown {
  return Object.hasOwn(object, key) ? object[key] : undefined
}

function refuse(): never {
  throw REFUSED
}
