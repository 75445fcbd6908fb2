/** Packs the change of a view into a VIEW message. */
import { BitWriter } from '../../bytes/bit-writer.ts'
import { ByteWriter } from '../../bytes/byte-writer.ts'
import { hasOwn } from '../../platform/has-own.ts'
import { type AttributePatch, reshaped, unsetKeys } from '../messages/attribute-patch.ts'
import { VIEW } from '../messages/message-kind.ts'
import { isObject, type PlainObject } from '../messages/plain-data.ts'
import {
  COMMON_CHARACTERS,
  INSIDE,
  INTEGER,
  modelIn,
  OTHER_CHARACTER,
  REMOVE,
  SET,
  sortedKeys,
  stringsOf,
  TAG_BITS,
  tagOf,
  widthOf,
} from './view-format.ts'

type Values = Readonly<Record<string, unknown>>
/** Begins the next operation of one patch. */
type NextOperation = (operation: number) => void

/** The sizes to try. The last is the limit of control messages, and holds any whole view within its limits. */
const BUFFER_BYTES = [64, 8_192, 262_144]

/** Packs a view for a client that has none. */
export function packWholeView(view: Readonly<PlainObject>): Uint8Array {
  const bytes = pack({}, (writer) => writer.whole(view))
  if (bytes === undefined) throw new Error('A view within its limits does not fit into a message.')
  return bytes
}

/** `patch` is the result of `diffViews` for `before` and `after`. */
export function packViewPatch(before: Values, after: Readonly<PlainObject>, patch: AttributePatch): Uint8Array {
  return pack(before, (writer) => writer.change(patch)) ?? packWholeView(after)
}

/** Undefined if the message is too large. */
function pack(before: Values, write: (writer: ViewWriter) => void): Uint8Array | undefined {
  for (const size of BUFFER_BYTES) {
    const buffer = new Uint8Array(size)
    const bytes = new ByteWriter().start(buffer)
    const bits = new BitWriter()
    bytes.u8(VIEW)
    bits.start(bytes)
    write(new ViewWriter(before, bits))
    bits.finish()
    if (bytes.ok) return buffer.slice(0, bytes.position)
  }
  return undefined
}

/** A binary search. `sorted` contains the key. */
function placeOf(key: string, sorted: readonly string[]): number {
  let [low, high] = [0, sorted.length - 1]
  while (low < high) {
    const middle = (low + high) >> 1
    if ((sorted[middle] ?? '') < key) low = middle + 1
    else high = middle
  }
  return low
}

class ViewWriter {
  readonly #before: Values
  readonly #bits: BitWriter
  /** The number of each string that the reader knows. Made when the first string is written. */
  #known: Map<string, number> | undefined

  constructor(before: Values, bits: BitWriter) {
    this.#before = before
    this.#bits = bits
  }

  whole(view: Values): void {
    this.#flag(true)
    this.#object(view, undefined)
  }

  change(patch: AttributePatch): void {
    this.#flag(false)
    this.#patch(this.#before, patch)
  }

  #patch(before: unknown, patch: AttributePatch): void {
    let isEmpty = true
    const next = (operation: number): void => {
      if (!isEmpty) this.#flag(true)
      isEmpty = false
      this.#bits.write(operation, operation === INSIDE ? 1 : 2)
    }
    if (Array.isArray(before)) this.#arrayPatch(before, patch, next)
    else this.#objectPatch(before as Values, patch, next)
    if (isEmpty) throw new Error('The patch of a view has a part that changes nothing.')
    this.#flag(false)
  }

  #objectPatch(before: Values, patch: AttributePatch, next: NextOperation): void {
    const { set = {}, in: inside = {} } = patch
    const keys = sortedKeys(before)
    const begin = (operation: number, key: string): void => {
      next(operation)
      const width = widthOf(operation === SET ? keys.length : keys.length - 1)
      this.#bits.write(hasOwn(before, key) ? placeOf(key, keys) : keys.length, width)
      if (!hasOwn(before, key)) this.#string(key)
    }
    for (const key of unsetKeys(patch).toSorted()) begin(REMOVE, key)
    for (const key of sortedKeys(set)) {
      begin(SET, key)
      this.#value(set[key], before[hasOwn(before, key) ? key : (keys[0] ?? '')])
    }
    for (const key of sortedKeys(inside)) {
      begin(INSIDE, key)
      this.#patch(before[key], inside[key] ?? {})
    }
  }

  #arrayPatch(
    before: readonly unknown[],
    { splice = [], set = {}, in: inside = {} }: AttributePatch,
    next: NextOperation,
  ): void {
    const model = modelIn(before)
    const inserted = new Set<number>()
    let { length } = before
    const begin = (operation: number, at: number): void => {
      next(operation)
      this.#bits.write(at, widthOf(length - 1))
    }
    for (const [start, removed, added] of splice) {
      const isPush = start === length && added === 1
      next(REMOVE)
      this.#flag(isPush)
      if (!isPush) {
        this.#bits.write(start, widthOf(length))
        this.#count(removed, 0)
        this.#count(added, 0)
      }
      for (let at = start; at < start + added; at++) {
        this.#value(set[at], model)
        inserted.add(at)
      }
      length += added - removed
    }
    for (const [at, value] of Object.entries(set)) {
      if (inserted.has(Number(at))) continue
      begin(SET, Number(at))
      this.#value(value, model)
    }
    let items: Values | undefined
    for (const [at, inner] of Object.entries(inside)) {
      begin(INSIDE, Number(at))
      if (splice.length > 0) items ??= reshaped(before, { splice })
      this.#patch(items ? items[at] : before[Number(at)], inner)
    }
  }

  #value(value: unknown, model: unknown): void {
    const tag = tagOf(value)
    const isLikeModel = model !== undefined && tag === tagOf(model)
    if (model !== undefined) this.#flag(isLikeModel)
    if (!isLikeModel) this.#bits.write(tag, TAG_BITS)
    if (typeof value === 'boolean') this.#flag(value)
    else if (typeof value === 'number') this.#number(value, tag)
    else if (typeof value === 'string') this.#string(value)
    else if (Array.isArray(value)) this.#array(value, model)
    else if (isObject(value)) this.#object(value, model)
  }

  #number(value: number, tag: number): void {
    if (tag === INTEGER) return this.#count(value < 0 ? -2 * value - 1 : 2 * value, 3)
    const float = new DataView(new ArrayBuffer(8))
    float.setFloat64(0, value)
    this.#bits.write(float.getUint32(0), 32)
    this.#bits.write(float.getUint32(4), 32)
  }

  #array(items: readonly unknown[], model: unknown): void {
    this.#count(items.length, 2)
    let last = Array.isArray(model) ? model.at(-1) : undefined
    for (const item of items) {
      this.#value(item, last)
      last = item
    }
  }

  #object(object: Values, model: unknown): void {
    const keys = sortedKeys(object)
    const modelKeys = isObject(model) ? sortedKeys(model) : []
    const isAlike = keys.length === modelKeys.length && keys.every((key, at) => key === modelKeys[at])
    this.#flag(isAlike)
    if (!isAlike) this.#count(keys.length, 2)
    let last: unknown
    for (const key of keys) {
      if (!isAlike) this.#string(key)
      this.#value(object[key], isAlike ? (model as Values)[key] : last)
      last = object[key]
    }
  }

  #string(text: string): void {
    this.#known ??= new Map(stringsOf(this.#before).map((known, at) => [known, at]))
    const { size } = this.#known
    const number = this.#known.get(text)
    this.#flag(number !== undefined)
    if (number !== undefined) return this.#bits.write(number, widthOf(size - 1))
    this.#known.set(text, size)
    this.#count(text.length, 4)
    let page = 0
    for (let at = 0; at < text.length; at++) page = this.#character(text.charAt(at), page)
  }

  /** `page` is the high byte of the last uncommon character. Returns it for the next one. */
  #character(character: string, page: number): number {
    for (const [kind, common] of COMMON_CHARACTERS.entries()) {
      const at = common.indexOf(character)
      if (at < 0) continue
      this.#bits.write(kind, 2)
      this.#bits.write(at, kind + 2)
      return page
    }
    const code = character.charCodeAt(0)
    this.#bits.write(OTHER_CHARACTER, 2)
    this.#flag(code >> 8 === page)
    this.#bits.write(code, code >> 8 === page ? 8 : 16)
    return code >> 8
  }

  /** An exponential Golomb code: numbers below 2 ** `order` take `order` + 1 bits. */
  #count(count: number, order: number): void {
    const shifted = count + (1 << order)
    const width = widthOf(shifted) - 1
    for (let more = order; more < width; more++) this.#flag(true)
    this.#flag(false)
    this.#bits.write(shifted, width)
  }

  #flag(isSet: boolean): void {
    this.#bits.write(isSet ? 1 : 0, 1)
  }
}
