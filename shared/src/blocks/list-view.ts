/** The object that game code gets for a list. block-api.ts documents its methods. */
import { FULL_TEXTS } from '#texts'
import { mistake } from '../mistake.ts'
import type { PartMaker, RowView } from '../world/row-view.ts'
import { actAsArray, NOT_PLAIN } from '../world/to-plain.ts'
import type { Block } from './block.ts'
import type { List } from './block-api.ts'
import { blockOf, draftOf, tooLong } from './field-access.ts'
import type { ListColumn } from './list-type.ts'

export function defineList(proto: object, name: string, column: ListColumn, makers: PartMaker[]): void {
  const part = makers.push((view) => new ListView(view, column)) - 1
  Object.defineProperty(proto, name, {
    enumerable: true,
    get(this: RowView) {
      return this._parts[part]
    },
    set(this: RowView, items: Iterable<never>) {
      ;(this._parts[part] as ListView).assign(items)
    },
  })
}

class ListView implements List<unknown> {
  readonly notPlain = NOT_PLAIN
  readonly #view: RowView
  readonly #column: ListColumn

  constructor(view: RowView, column: ListColumn) {
    this.#view = view
    this.#column = column
  }

  get length(): number {
    return blockOf(this.#view, this.#column).length / this.#column.type.width
  }

  get max(): number {
    return this.#column.type.max
  }

  at(index: number): unknown {
    const { items, width } = this.#column.type
    const { words, length } = blockOf(this.#view, this.#column)
    const at = Math.trunc(index) * width + (index <= -1 ? length : 0)
    return at >= 0 && at < length ? items.read(words, at) : undefined
  }

  indexOf(item: unknown): number {
    const { items, width } = this.#column.type
    const { words, length } = blockOf(this.#view, this.#column)
    for (let at = 0; at < length; at += width) if (isEqual(items.read(words, at), item)) return at / width
    return -1
  }

  includes(item: unknown): boolean {
    return this.indexOf(item) >= 0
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

  push(item: unknown): boolean {
    return this.insert(this.length, item)
  }

  insert(index: number, item: unknown): boolean {
    const { length } = this
    const { width, max } = this.#column.type
    if (!this.#has(index, length + 1) || length === max) return false
    const words = this.#convert(item)
    const draft = draftOf(this.#view, this.#column, length + 1)
    draft?.words.copyWithin((index + 1) * width, index * width, length * width)
    draft?.words.set(words, index * width)
    return draft !== undefined
  }

  set(index: number, item: unknown): void {
    if (this.#has(index, this.length)) this.#put(index, this.#convert(item))
  }

  update(index: number, changes: unknown): void {
    if (!this.#has(index, this.length)) return
    const { type, place } = this.#column
    const { words } = blockOf(this.#view, this.#column)
    this.#put(index, type.items.convert(changes, this.#view.world.strict, place, words, index * type.width))
  }

  removeAt(index: number): unknown {
    const { length } = this
    const { width } = this.#column.type
    if (!this.#has(index, length)) return undefined
    const item = this.at(index)
    const draft = draftOf(this.#view, this.#column, length - 1)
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
    if (this.length > 0) draftOf(this.#view, this.#column, 0)
  }

  assign(items: Iterable<unknown>): void {
    if (items === this) return
    const { type } = this.#column
    const all = Array.isArray(items) ? items : this.#arrayOf(items)
    if (all.length > type.max && this.#view.world.strict) throw tooLong(this.#column, all.length, 'items')
    const count = Math.min(all.length, type.max)
    // In development, a wrong item throws before the list has changed.
    if (this.#view.world.strict) for (const item of all) this.#convert(item)
    const draft: Block | undefined = draftOf(this.#view, this.#column, count)
    for (let index = 0; index < count; index++) draft?.words.set(this.#convert(all[index]), index * type.width)
  }

  #arrayOf(items: Iterable<unknown>): unknown[] {
    if (typeof items === 'object' && typeof items?.[Symbol.iterator] === 'function') return Array.from(items)
    const { place } = this.#column
    throw mistake('BAD_ARGUMENT', place, FULL_TEXTS && [`${place} was set to ${String(items)}.`, 'Give an array.'])
  }

  #convert(item: unknown): Int32Array {
    return this.#column.type.items.convert(item, this.#view.world.strict, this.#column.place)
  }

  #put(index: number, words: Int32Array): void {
    draftOf(this.#view, this.#column, this.length)?.words.set(words, index * words.length)
  }

  /** A wrong index throws in development, and changes nothing in production. */
  #has(index: number, count: number): boolean {
    const isValid = Number.isInteger(index) && index >= 0 && index < count
    if (isValid || !this.#view.world.strict) return isValid
    const { place } = this.#column
    throw mistake(
      'OUT_OF_RANGE',
      place,
      FULL_TEXTS && [`${place} has no index ${index}: its length is ${this.length}.`, 'Check `length` first.'],
    )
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
