/** Packs the change of a view into a VIEW message. */
import { BitWriter } from '../../bytes/bit-writer.ts'
import { ByteWriter } from '../../bytes/byte-writer.ts'
import { hasOwn } from '../../platform/has-own.ts'
import { type AttributePatch, reshaped } from '../messages/attribute-patch.ts'
import { VIEW } from '../messages/message-kind.ts'
import { isObject, type PlainObject } from '../messages/plain-data.ts'
import {
  ARRAY,
  COMMON_CHARACTERS,
  END,
  FALSE,
  FLOAT,
  INSIDE,
  INTEGER,
  modelIn,
  NULL,
  OBJECT,
  OPERATION_BITS,
  OTHER_CHARACTER,
  REMOVE,
  SET,
  STRING,
  sortedKeys,
  stringsOf,
  TAG_BITS,
  TRUE,
  widthOf,
} from './view-format.ts'

type Values = Readonly<Record<string, unknown>>

/** The sizes to try. The last is the limit of control messages, and holds any whole view within its limits. */
const BUFFER_BYTES = [64, 8_192, 262_144]
/** Larger integers are sent as floats. */
const MAX_INTEGER = 2 ** 24

/** Packs a view for a client that has none. */
export function packWholeView(view: Readonly<PlainObject>): Uint8Array {
  const bytes = pack({}, { set: view }, true)
  if (bytes === undefined) throw new Error('A view within its limits does not fit into a message.')
  return bytes
}

/** `patch` is the result of `diffViews` for `before` and `after`. */
export function packViewPatch(before: Values, after: Readonly<PlainObject>, patch: AttributePatch): Uint8Array {
  return pack(before, patch, false) ?? packWholeView(after)
}

function pack(before: Values, patch: AttributePatch, isWhole: boolean): Uint8Array | undefined {
  for (const size of BUFFER_BYTES) {
    const bytes = new ViewWriter(before).message(new Uint8Array(size), patch, isWhole)
    if (bytes !== undefined) return bytes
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
  readonly #bits = new BitWriter()
  /** The number of each string that the reader knows. Made when the first string is written. */
  #known: Map<string, number> | undefined

  constructor(before: Values) {
    this.#before = before
  }

  /** Undefined if it is too large. */
  message(buffer: Uint8Array, patch: AttributePatch, isWhole: boolean): Uint8Array | undefined {
    const bytes = new ByteWriter().start(buffer)
    bytes.u8(VIEW)
    this.#bits.start(bytes)
    this.#flag(isWhole)
    this.#patch(this.#before, patch)
    this.#bits.finish()
    return bytes.ok ? buffer.slice(0, bytes.position) : undefined
  }

  #patch(before: unknown, patch: AttributePatch): void {
    if (Array.isArray(before)) this.#arrayPatch(before, patch)
    else this.#objectPatch(before as Values, patch)
    this.#bits.write(END, OPERATION_BITS)
  }

  #objectPatch(before: Values, { unset = [], set = {}, in: inside = {} }: AttributePatch): void {
    const keys = sortedKeys(before)
    const begin = (operation: number, key: string): void => {
      this.#bits.write(operation, OPERATION_BITS)
      this.#bits.write(hasOwn(before, key) ? placeOf(key, keys) : keys.length, widthOf(keys.length))
      if (!hasOwn(before, key)) this.#string(key)
    }
    for (const key of unset.toSorted()) begin(REMOVE, key)
    for (const key of sortedKeys(set)) {
      begin(SET, key)
      this.#value(set[key], before[hasOwn(before, key) ? key : (keys[0] ?? '')])
    }
    for (const key of sortedKeys(inside)) {
      begin(INSIDE, key)
      this.#patch(before[key], inside[key] ?? {})
    }
  }

  #arrayPatch(before: readonly unknown[], { splice = [], set = {}, in: inside = {} }: AttributePatch): void {
    const model = modelIn(before)
    const inserted = new Set<number>()
    let { length } = before
    const begin = (operation: number, at: number): void => {
      this.#bits.write(operation, OPERATION_BITS)
      this.#bits.write(at, widthOf(length))
    }
    for (const [start, removed, added] of splice) {
      begin(REMOVE, start)
      this.#count(removed, 0)
      this.#count(added, 0)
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
    if (typeof value === 'number') return this.#number(value)
    if (typeof value === 'string') {
      this.#bits.write(STRING, TAG_BITS)
      this.#string(value)
    } else if (Array.isArray(value)) this.#array(value, model)
    else if (isObject(value)) this.#object(value, model)
    else this.#bits.write(value === null ? NULL : value ? TRUE : FALSE, TAG_BITS)
  }

  #number(value: number): void {
    if (Number.isInteger(value) && Math.abs(value) <= MAX_INTEGER) {
      this.#bits.write(INTEGER, TAG_BITS)
      return this.#count(value < 0 ? -2 * value - 1 : 2 * value, 3)
    }
    const float = new DataView(new ArrayBuffer(8))
    float.setFloat64(0, value)
    this.#bits.write(FLOAT, TAG_BITS)
    this.#bits.write(float.getUint32(0), 32)
    this.#bits.write(float.getUint32(4), 32)
  }

  #array(items: readonly unknown[], model: unknown): void {
    this.#bits.write(ARRAY, TAG_BITS)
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
    this.#bits.write(OBJECT, TAG_BITS)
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
