/**
 * Makes and measures the versions of plain data. A version is frozen, and shares its unchanged parts with the one before.
 * Only the other parts are checked and measured.
 */
import { NetError } from '@tickmesh/shared'
import {
  assertPlain,
  getOwn,
  isPlainKey,
  MAX_PLAIN_DEPTH,
  MAX_STRING_BYTES,
  placeOf,
  setOwn,
  utf8Length,
  wellFormed,
} from '@tickmesh/shared/internal'
import { type Container, isContainer, isPlainRecord, type Key, pathText } from './containers.ts'
import type { DataFormat, Leaf, Measure } from './data-format.ts'
import { Draft, draftOf, treeOf } from './draft.ts'

export interface Size {
  readonly bytes: number
  /** How many values it has, counting the outermost. */
  readonly count: number
}

export interface Version<Value = Readonly<Record<string, unknown>>> extends Size {
  readonly value: Value
}

/**
 * Returns a frozen copy of `data`, which may contain drafts, or `before` if that is equal. Undefined properties are left
 * out. The caller checks the size, and can then name the exact one. This gives up once it has seen `slack` times a limit.
 */
export function nextVersion<Value>(
  format: DataFormat,
  data: object,
  before?: Version<Value>,
  slack = 2,
): Version<Value> {
  const maker = new VersionMaker(format, slack)
  const value = maker.part(data, before?.value, 0) as Value
  if (before !== undefined && value === before.value) return before
  return { value, bytes: (before?.bytes ?? 0) + maker.bytes, count: (before?.count ?? 0) + maker.count }
}

const NONE: Container = Object.freeze({})

class VersionMaker {
  /** The new version's size minus that of the previous one. */
  bytes = 0
  count = 0
  readonly #format: DataFormat
  readonly #measure: Measure
  /** How much more the new version may have. Only the parts that are looked at count, so the work is bounded, too. */
  #bytesLeft: number
  #valuesLeft: number
  /** These stacks hold the keys and containers from the root to the current value, so that an error can name its path. */
  readonly #path: Key[] = []
  readonly #containers: object[] = []

  constructor(format: DataFormat, slack: number) {
    this.#format = format
    this.#measure = format.measure
    this.#bytesLeft = slack * format.maxBytes
    this.#valuesLeft = slack * format.maxValues
  }

  /** Returns a frozen copy of `given`, which reuses the unchanged parts of `was`. */
  part(given: unknown, was: unknown, depth: number): unknown {
    if (!isContainer(given)) return this.#leaf(given, was, depth)
    const draft = draftOf(given)
    const content = draft?.content ?? given
    const unchanged = draft?.unchanged
    if (content === was || (unchanged !== undefined && unchanged === was)) return was
    if (draft && unchanged && treeOf(draft).format === this.#format && this.#addMoved(unchanged, depth)) {
      this.#subtract(was)
      return unchanged
    }
    const isArray = Array.isArray(content)
    if (draft === undefined && !isArray && !isPlainRecord(content)) this.#refuseValue(content, depth)
    this.#containers[depth] = content
    if (depth === MAX_PLAIN_DEPTH) this.#refuseDepth(depth)
    const old = isContainer(was) && Array.isArray(was) === isArray ? was : undefined
    if (old === undefined) this.#subtract(was)
    if (isArray) return this.#array(content, old as unknown[] | undefined, depth)
    const replaced = old !== undefined && draft?.base === old ? draft.replaced : undefined
    return this.#object(content, old, replaced instanceof Map ? replaced : undefined, depth)
  }

  #leaf(given: unknown, was: unknown, depth: number): Leaf {
    let leaf = given as Leaf
    if (typeof given === 'string') leaf = this.#text(given, depth)
    else if (typeof given === 'number' && Number.isFinite(given)) leaf = given + 0
    else if (given !== null && typeof given !== 'boolean') this.#refuseValue(given, depth)
    this.#add(this.#measure.leaf(leaf), 1, depth)
    this.#subtract(was)
    return leaf
  }

  #text(text: string, depth: number): string {
    if (this.#format.isSent) return isTooLong(text) ? this.#refuseLong('string', depth) : wellFormed(text)
    if (text.length > this.#bytesLeft) this.#add(text.length, 0, depth)
    return text
  }

  #array(given: readonly unknown[], was: readonly unknown[] | undefined, depth: number): unknown {
    const { length } = given
    // Each further item takes a byte at least. So a huge array is refused before it is copied.
    const added = length - (was?.length ?? 0)
    if (added > Math.min(this.#bytesLeft, this.#valuesLeft)) this.#add(added, added, depth)
    // The items that have no successor yet. A frozen array is slow to read.
    const old = was === undefined ? [] : [...was]
    const items = old.slice(0, length)
    const changed: number[] = []
    for (let at = 0; at < length; at++) {
      const item = given[at]
      const known = item instanceof Draft ? item.unchanged : item
      if (known !== undefined && known === old[at]) old[at] = undefined
      else changed.push(at)
    }
    const earlier = changed.map((at) => takeBaseOf(given[at], old))
    let isSame = was !== undefined && added === 0
    for (let n = 0; n < changed.length; n++) {
      const at = changed[n] as number
      this.#path[depth] = at
      const item = this.part(given[at], earlier[n] ?? take(old, at), depth + 1)
      isSame &&= item === items[at]
      items[at] = item
    }
    for (let at = 0; at < old.length; at++) if (old[at] !== undefined) this.#subtract(old[at])
    this.#reframe(length, was?.length, depth)
    return isSame ? was : Object.freeze(items)
  }

  /** `replaced` has all keys in which `given` may differ from `was`. */
  #object(given: Container, was: Container | undefined, replaced: Map<Key, unknown> | undefined, depth: number) {
    const old = was ?? NONE
    const object: Container = {}
    let [count, oldCount] = [0, 0]
    let isSame = was !== undefined
    for (const key of Object.keys(given)) {
      let item = given[key]
      if (item === undefined) continue
      const before = getOwn(old, key)
      if (before === undefined || before !== (item instanceof Draft ? item.unchanged : item)) {
        this.#path[depth] = key
        if (before === undefined) this.#addKey(key, depth + 1)
        item = this.part(item, before, depth + 1)
        isSame &&= item === before
      } else item = before
      setOwn(object, key, item)
      count++
      if (before !== undefined) oldCount++
    }
    for (const key of (replaced?.keys() ?? Object.keys(old)) as Iterable<string>) {
      if (Object.hasOwn(object, key) || !Object.hasOwn(old, key)) continue
      this.bytes -= this.#measure.key(key)
      this.#subtract(old[key])
      oldCount++
    }
    this.#reframe(count, was && oldCount, depth)
    return isSame && count === oldCount && hasSameOrder(object, old) ? old : Object.freeze(object)
  }

  #addKey(key: string, depth: number): void {
    if (this.#format.isSent && !isPlainKey(key)) this.#refuseLong('key', depth)
    this.#add(key.length > this.#bytesLeft ? key.length : this.#measure.key(key), 0, depth)
  }

  #reframe(count: number, oldCount: number | undefined, depth: number): void {
    if (oldCount === undefined) this.#add(this.#measure.frame(count), 1, depth)
    else this.bytes += this.#measure.frame(count) - this.#measure.frame(oldCount)
  }

  /** Returns false if the part is too deep for its new place. */
  #addMoved(part: Container, depth: number): boolean {
    const size = { bytes: 0, count: 0 }
    if (depth + addSize(this.#measure, part, size, 1) > MAX_PLAIN_DEPTH) return false
    this.#add(size.bytes, size.count, depth)
    return true
  }

  #subtract(was: unknown): void {
    if (was !== undefined) addSize(this.#measure, was, this, -1)
  }

  #add(bytes: number, count: number, depth: number): void {
    this.bytes += bytes
    this.count += count
    this.#bytesLeft -= bytes
    this.#valuesLeft -= count
    if (this.#bytesLeft >= 0 && this.#valuesLeft >= 0) return
    this.#refuseCycle(depth - 1)
    const { name, maxBytes, maxValues } = this.#format
    const limit = this.#valuesLeft < 0 ? `has more than ${maxValues} values` : `takes more than ${maxBytes} bytes`
    throw this.#format.tooLarge(`${name} ${limit}, and far exceeds that at ${this.#pathTo(depth)}.`)
  }

  #refuseValue(value: unknown, depth: number): never {
    const { name } = this.#format
    const what = depth === 0 ? name : `${name} is not plain data: ${placeOf(this.#path.slice(0, depth))}`
    assertPlain(value, what)
    throw new NetError('BAD_ARGUMENT', `${what} is a special object.`, 'Use a plain object.')
  }

  #refuseLong(what: 'string' | 'key', depth: number): never {
    const problem = `${this.#pathTo(depth)} is a ${what} of more than ${MAX_STRING_BYTES} bytes.`
    throw new NetError('BAD_ARGUMENT', problem, 'Shorten it, or split it into several.')
  }

  #refuseDepth(depth: number): never {
    this.#refuseCycle(depth)
    const problem = `${this.#pathTo(depth)} is nested more than ${MAX_PLAIN_DEPTH} levels deep.`
    throw new NetError('BAD_ARGUMENT', problem, 'Keep a chain, such as earlier positions, in an array.')
  }

  #refuseCycle(depth: number): void {
    for (let inner = 1; inner <= depth; inner++) {
      const outer = this.#containers.indexOf(this.#containers[inner] as object)
      if (outer < inner) throw inTwoPlaces(this.#pathTo(outer), this.#pathTo(inner))
    }
  }

  #pathTo(depth: number): string {
    return pathText(this.#format.name, this.#path.slice(0, depth))
  }
}

export function isTooLong(text: string): boolean {
  // A UTF-16 unit takes one to three bytes.
  return 3 * text.length > MAX_STRING_BYTES && (text.length > MAX_STRING_BYTES || utf8Length(text) > MAX_STRING_BYTES)
}

function take(items: unknown[], at: number): unknown {
  if (at >= items.length) return undefined
  const item = items[at]
  items[at] = undefined
  return item
}

/** Finds the last version of an item that has only changed its index, so that it is not measured again. */
function takeBaseOf(item: unknown, old: unknown[]): unknown {
  const draft = draftOf(item)
  if (draft?.base === undefined || typeof draft.key !== 'number') return undefined
  return old[draft.key] === draft.base ? take(old, draft.key) : undefined
}

function hasSameOrder(a: Container, b: Container): boolean {
  const keys = Object.keys(b)
  return Object.keys(a).every((key, at) => key === keys[at])
}

/** Adds the size of a part of a version to `size`, or subtracts it. Returns how many levels the part has. */
function addSize(measure: Measure, part: unknown, size: { bytes: number; count: number }, sign: 1 | -1): number {
  size.count += sign
  if (!isContainer(part)) {
    size.bytes += sign * measure.leaf(part as Leaf)
    return 0
  }
  const items: unknown[] = Array.isArray(part) ? part : Object.values(part)
  if (!Array.isArray(part)) for (const key of Object.keys(part)) size.bytes += sign * measure.key(key)
  size.bytes += sign * measure.frame(items.length)
  let levels = 0
  for (const item of items) levels = Math.max(levels, addSize(measure, item, size, sign))
  return levels + 1
}

/** The path of the innermost array or object that has most of a version, or else of its largest property. */
export function largestPart({ measure }: DataFormat, version: Version<object>, by: keyof Size): [Key[], number] {
  const path: Key[] = []
  let [value, amount]: [unknown, number] = [version.value, 0]
  while (isContainer(value)) {
    const entries = Array.isArray(value) ? [...value.entries()] : Object.entries(value)
    const sizes = entries.map(([key, part]) => {
      const size = { bytes: typeof key === 'string' ? measure.key(key) : 0, count: 0 }
      addSize(measure, part, size, 1)
      return size[by]
    })
    const largest = sizes.reduce((max, size) => Math.max(max, size), 0)
    const [key, part] = entries[sizes.indexOf(largest)] ?? []
    if (key === undefined || (path.length > 0 && (largest <= version[by] / 2 || !isContainer(part)))) break
    path.push(key)
    value = part
    amount = largest
  }
  return [path, amount]
}

export function inTwoPlaces(first: string, second: string): NetError {
  return new NetError(
    'BAD_ARGUMENT',
    `${first} and ${second} are the same object, but an object can be in only one place.`,
    'Keep its index or id in one of them, or a copy: `structuredClone(value)`. Instead of `fill({})`, write `Array.from({ length }, () => ({}))`.',
  )
}

/** For data within the limits that has no drafts. A frozen object may be in several places, because no write can tell. */
export function assertTree(name: string, data: object): void {
  const seen = new Map<object, Key[]>()
  const visit = (value: unknown, path: Key[]): void => {
    if (!isContainer(value)) return
    const first = seen.get(value)
    if (first !== undefined) throw inTwoPlaces(pathText(name, first), pathText(name, path))
    if (!Object.isFrozen(value)) seen.set(value, path)
    for (const [key, part] of Array.isArray(value) ? value.entries() : Object.entries(value))
      if (isContainer(part)) visit(part, [...path, key])
  }
  visit(data, [])
}
