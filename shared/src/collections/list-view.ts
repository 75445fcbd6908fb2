/** The object that game code gets for a list. collection-types.ts documents its methods. */
import { FULL_TEXTS } from '#texts'
import type { CollectionBlock } from '../blocks/collection-block.ts'
import type { List } from '../blocks/collection-types.ts'
import { usageError } from '../errors/usage-error.ts'
import { type PartMaker, refuse } from '../fields/row-view.ts'
import { actAsArray, NOT_PLAIN } from '../fields/to-plain.ts'
import { isGuarded } from '../fields/write-policy.ts'
import type { DrawnList, ListColumn } from '../wire/blocks/list-block-type.ts'
import { defineObjectField, type FieldSource } from '../world/compound-field-view.ts'
import { indexProxy } from './array-index-proxy.ts'
import { blockOf, draftOf, misuse, tooLong } from './field-block-lookup.ts'
import { RecordsByIndex } from './records-by-index.ts'

/** A shorter list would gain less from `RecordsByIndex` than its memory is worth. */
const MIN_CACHED_WORDS = 16

/** For JavaScript, which has no types to stop it: `hand[0]`, and the other methods of arrays, which use such indexes. */
const AS_ARRAY = /* @__PURE__ */ indexProxy<ListView>(Array.prototype, {
  get: (list, index) => (Number.isInteger(index) && index >= 0 ? list.at(index) : undefined),
  set: (list, index, item) => (index === list.length ? list.splice(index, 0, item) : list.set(index, item)),
})

export function defineList(proto: object, name: string, column: ListColumn, makers: PartMaker[]): void {
  Object.setPrototypeOf(ListView.prototype, AS_ARRAY)
  defineObjectField<ListView>(proto, name, makers, {
    ...column,
    block: column.type,
    make: (source) => new ListView(source, column),
    assign: (list, items) => list.assign(items),
  })
}

class ListView implements List<unknown> {
  readonly notPlain = NOT_PLAIN
  readonly #source: FieldSource
  readonly #column: ListColumn
  readonly #drawn: DrawnList | undefined
  #records: RecordsByIndex | undefined

  constructor(source: FieldSource, column: ListColumn) {
    this.#source = source
    this.#column = column
    this.#drawn = source.view.world.isDrawn ? column.type.drawnFor?.() : undefined
  }

  /** The block from which items are read. */
  #block(): CollectionBlock {
    const stored = blockOf(this.#source.view, this.#column)
    return this.#drawn?.blockOf(this.#source.view, stored) ?? stored
  }

  get #isGuarded(): boolean {
    return isGuarded(this.#source.view.world, this.#column.place)
  }

  get [Symbol.isConcatSpreadable](): boolean {
    return true
  }

  get length(): number {
    return blockOf(this.#source.view, this.#column).length / this.#column.type.width
  }

  set length(length: number) {
    if (this.#has(length, this.length + 1) && length < this.length) draftOf(this.#source.view, this.#column, length)
  }

  get max(): number {
    return this.#column.type.max
  }

  at(index: number): unknown {
    const { items, width } = this.#column.type
    const { words, length } = this.#block()
    const at = Math.trunc(index) * width + (index <= -1 ? length : 0)
    if (!(at >= 0 && at < length)) return undefined
    if (!items.isRecord || length < MIN_CACHED_WORDS) return items.read(words, at)
    this.#records ??= new RecordsByIndex(items)
    return this.#records.read(words, at / width)
  }

  indexOf(item: unknown, from = 0): number {
    const { items, width } = this.#column.type
    const { words, length } = this.#block()
    const first = Math.max(0, Math.trunc(from) * width + (from <= -1 ? length : 0))
    for (let at = first; at < length; at += width) if (isEqual(items.read(words, at), item)) return at / width
    return -1
  }

  includes(item: unknown, from = 0): boolean {
    return this.indexOf(item, from) >= 0
  }

  findIndex(test: (item: unknown, index: number) => boolean): number {
    for (let index = 0; index < this.length; index++) if (test(this.at(index), index)) return index
    return -1
  }

  find(test: (item: unknown, index: number) => boolean): unknown {
    const index = this.findIndex(test)
    return index < 0 ? undefined : this.at(index)
  }

  toArray(): unknown[] {
    return Array.from(this)
  }

  toJSON(): unknown[] {
    return this.toArray()
  }

  [Symbol.iterator](): Iterator<unknown> {
    return new ListIterator(this)
  }

  push(...items: unknown[]): boolean {
    return this.insert(this.length, ...items)
  }

  unshift(...items: unknown[]): boolean {
    return this.insert(0, ...items)
  }

  /** The result is not in the types. Steps of old recordings test it, and a replay does not throw for a full list. */
  insert(index: number, ...items: unknown[]): boolean {
    const { length } = this
    const { width } = this.#column.type
    const count = items.length
    if (!this.#has(index, length + 1) || !this.#hasRoom(count)) return false
    // A wrong item throws before the list has changed.
    if (this.#isGuarded) for (let n = 0; n < count; n++) this.#convert(items[n])
    const draft = draftOf(this.#source.view, this.#column, length + count)
    draft?.words.copyWithin((index + count) * width, index * width, length * width)
    for (let n = 0; n < count; n++) draft?.words.set(this.#convert(items[n]), (index + n) * width)
    return draft !== undefined
  }

  /** The method of arrays would leave holes on its way. If the result does not fit, nothing changes. */
  splice(...change: [start: number, count: number, ...items: unknown[]]): unknown[] {
    const items = this.toArray()
    const removed = items.splice(...change)
    if (items.length > this.max) tooLong(this.#source.view, this.#column, items.length, 'items')
    else if (this.#source.view.locked && refuse(this.#source.view, this.#column.place, 'changed')) return []
    else this.assign(items)
    return items.length > this.max ? [] : removed
  }

  set(index: number, item: unknown): void {
    if (this.#has(index, this.length)) this.#put(index, this.#convert(item))
  }

  update(index: number, changes: unknown): void {
    if (!this.#has(index, this.length)) return
    const { type, place } = this.#column
    const { words } = blockOf(this.#source.view, this.#column)
    this.#put(index, type.items.convert(changes, this.#source.view.world, place, words, index * type.width))
  }

  removeAt(index: number): unknown {
    const { length } = this
    const { width } = this.#column.type
    if (!this.#has(index, length)) return undefined
    const item = this.at(index)
    const draft = draftOf(this.#source.view, this.#column, length - 1)
    draft?.words.copyWithin(index * width, (index + 1) * width, length * width)
    return draft && item
  }

  pop(): unknown {
    return this.length === 0 ? undefined : this.removeAt(this.length - 1)
  }

  shift(): unknown {
    return this.length === 0 ? undefined : this.removeAt(0)
  }

  clear(): void {
    this.length = 0
  }

  assign(items: Iterable<unknown>): void {
    if (items === this) return
    const { type } = this.#column
    const all = Array.isArray(items) ? items : this.#arrayOf(items)
    if (all.length > type.max) tooLong(this.#source.view, this.#column, all.length, 'items')
    const count = Math.min(all.length, type.max)
    // A wrong item throws before the list has changed.
    if (this.#isGuarded) for (let n = 0; n < all.length; n++) this.#convert(all[n])
    const draft = draftOf(this.#source.view, this.#column, count)
    for (let index = 0; index < count; index++) draft?.words.set(this.#convert(all[index]), index * type.width)
  }

  #arrayOf(items: Iterable<unknown>): unknown[] {
    if (typeof items === 'object' && typeof items?.[Symbol.iterator] === 'function') return Array.from(items)
    const { place } = this.#column
    throw usageError('BAD_ARGUMENT', place, FULL_TEXTS && [`${place} was set to ${String(items)}.`, 'Give an array.'])
  }

  #convert(item: unknown): Int32Array {
    const { type, place } = this.#column
    const words = type.items.convert(item, this.#source.view.world, place)
    if (item === undefined)
      misuse(this.#source.view, place, FULL_TEXTS && [`an item of ${place} is undefined.`, 'Give a value.'])
    return words
  }

  #put(index: number, words: Int32Array): void {
    draftOf(this.#source.view, this.#column, this.length)?.words.set(words, index * words.length)
  }

  #hasRoom(count: number): boolean {
    const { length, max } = this
    if (length + count <= max) return true
    const { place } = this.#column
    misuse(
      this.#source.view,
      place,
      FULL_TEXTS && [
        `${place} has no room for ${count} more: it has ${length} items, and holds at most ${max}.`,
        'Ask first whether the list is full: `if (list.length < list.max)`. Or declare a greater length.',
      ],
    )
    return false
  }

  #has(index: number, count: number): boolean {
    if (Number.isInteger(index) && index >= 0 && index < count) return true
    const { place } = this.#column
    misuse(
      this.#source.view,
      place,
      FULL_TEXTS && [`${place} has no index ${index}: its length is ${this.length}.`, 'Check `length` first.'],
    )
    return false
  }
}
if (FULL_TEXTS) actAsArray(ListView.prototype)

/** Records are equal if all their fields are. */
function isEqual(item: unknown, other: unknown): boolean {
  if (typeof item !== 'object' || typeof other !== 'object' || other === null) return item === other
  const [mine, theirs] = [item, other] as Record<string, unknown>[]
  for (const name in mine) if (!isEqual(mine[name], theirs?.[name])) return false
  return true
}

/** The iterator returns itself as the result of each step, so that a loop allocates only one object. */
class ListIterator implements Iterator<unknown> {
  done = false
  value: unknown
  #index = 0
  readonly #list: ListView

  constructor(list: ListView) {
    this.#list = list
  }

  next(): IteratorResult<unknown> {
    this.value = this.#list.at(this.#index++)
    this.done = this.value === undefined
    return this as IteratorResult<unknown>
  }
}
