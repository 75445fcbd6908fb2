/** Reads a VIEW message. Each method mirrors the one of the same name in view-writer.ts. */
import { BitReader } from '../../bytes/bit-reader.ts'
import { ByteReader } from '../../bytes/byte-reader.ts'
import type { Plain } from '../../game/inferred-types.ts'
import { type AttributePatch, reshaped, type Splice } from '../messages/attribute-patch.ts'
import { isObject, MAX_PLAIN_DEPTH, type PlainObject, setOwn } from '../messages/plain-data.ts'
import {
  ARRAY,
  BOOLEAN,
  COMMON_CHARACTERS,
  FLOAT,
  INSIDE,
  INTEGER,
  modelIn,
  NULL,
  OBJECT,
  REMOVE,
  SET,
  STRING,
  sortedKeys,
  stringsOf,
  TAG_BITS,
  tagOf,
  widthOf,
} from './view-format.ts'

type Values = Readonly<Record<string, unknown>>

const MALFORMED = Symbol()

/** Returns a patch that fits `before`, or an empty object if `isWhole`. Undefined if the bytes are malformed. */
export function unpackView(
  before: object,
  bytes: Uint8Array,
): { readonly patch: AttributePatch; readonly isWhole: boolean } | undefined {
  try {
    return new ViewReader(before, bytes).message()
  } catch (error) {
    if (error === MALFORMED) return undefined
    throw error
  }
}

function check(isValid: boolean): asserts isValid {
  if (!isValid) throw MALFORMED
}

class ViewReader {
  readonly #bytes: ByteReader
  readonly #bits = new BitReader()
  #before: object
  #known: string[] | undefined

  constructor(before: object, bytes: Uint8Array) {
    this.#before = before
    this.#bytes = new ByteReader().start(bytes, 1)
    this.#bits.start(this.#bytes)
  }

  message() {
    const isWhole = this.#flag()
    if (isWhole) this.#before = {}
    const depth = MAX_PLAIN_DEPTH - 1
    const patch = isWhole ? { set: this.#object(undefined, depth) } : this.#patch(this.#before, depth)
    check(this.#bits.finish() && this.#bytes.left === 0)
    return { patch, isWhole }
  }

  /** `depth` is how deep the values inside may be nested. */
  #patch(before: unknown, depth: number): AttributePatch {
    if (Array.isArray(before)) return this.#arrayPatch(before, depth)
    check(isObject(before))
    return this.#objectPatch(before, depth)
  }

  #objectPatch(before: Values, depth: number): AttributePatch {
    const keys = sortedKeys(before)
    const patch = { unset: [] as string[], set: {} as PlainObject, in: {} as Record<string, AttributePatch> }
    do {
      const operation = this.#operation()
      const known = keys[this.#read(widthOf(operation === SET ? keys.length : keys.length - 1))]
      if (operation === SET) {
        const key = known ?? this.#string()
        setOwn(patch.set, key, this.#value(before[known ?? keys[0] ?? ''], depth))
        continue
      }
      check(known !== undefined)
      if (operation === REMOVE) patch.unset.push(known)
      else setOwn(patch.in, known, this.#patch(before[known], depth - 1))
    } while (this.#flag())
    return patch
  }

  #arrayPatch(before: readonly unknown[], depth: number): AttributePatch {
    const model = modelIn(before)
    const patch = { splice: [] as Splice[], set: {} as PlainObject, in: {} as Record<string, AttributePatch> }
    let { length } = before
    let items: Values | undefined
    do {
      const operation = this.#operation()
      if (operation === REMOVE) {
        const isPush = this.#flag()
        const [start, removed, added] = isPush
          ? [length, 0, 1]
          : [this.#read(widthOf(length)), this.#count(0), this.#count(0)]
        check(start + removed <= length && items === undefined)
        for (let at = start; at < start + added; at++) patch.set[at] = this.#value(model, depth)
        patch.splice.push([start, removed, added])
        length += added - removed
        continue
      }
      const start = this.#read(widthOf(length - 1))
      check(start < length)
      items ??= reshaped(before, { splice: patch.splice })
      if (operation === INSIDE) patch.in[start] = this.#patch(items?.[start], depth - 1)
      else patch.set[start] = this.#value(model, depth)
    } while (this.#flag())
    return patch
  }

  #operation(): number {
    if (!this.#flag()) return INSIDE
    return this.#flag() ? REMOVE : SET
  }

  #value(model: unknown, depth: number): Plain {
    const tag = model !== undefined && this.#flag() ? tagOf(model) : this.#read(TAG_BITS)
    if (tag === NULL) return null
    if (tag === BOOLEAN) return this.#flag()
    if (tag === INTEGER) {
      const zigzag = this.#count(3)
      return (zigzag >> 1) ^ -(zigzag & 1)
    }
    if (tag === FLOAT) {
      const float = new DataView(new ArrayBuffer(8))
      float.setUint32(0, this.#read(32))
      float.setUint32(4, this.#read(32))
      check(Number.isFinite(float.getFloat64(0)))
      return float.getFloat64(0)
    }
    if (tag === STRING) return this.#string()
    check(tag === ARRAY || tag === OBJECT)
    check(depth > 0)
    return tag === ARRAY ? this.#array(model, depth - 1) : this.#object(model, depth - 1)
  }

  #array(model: unknown, depth: number): Plain {
    const items: Plain[] = []
    let last = Array.isArray(model) ? model[model.length - 1] : undefined
    for (let left = this.#count(2); left > 0; left--) {
      last = this.#value(last, depth)
      items.push(last)
    }
    return items
  }

  #object(model: unknown, depth: number): PlainObject {
    const object: PlainObject = {}
    if (this.#flag()) {
      if (isObject(model)) for (const key of sortedKeys(model)) setOwn(object, key, this.#value(model[key], depth))
      return object
    }
    let last: Plain | undefined
    for (let left = this.#count(2); left > 0; left--) {
      const key = this.#string()
      last = this.#value(last, depth)
      setOwn(object, key, last)
    }
    return object
  }

  #string(): string {
    this.#known ??= stringsOf(this.#before)
    if (this.#flag()) {
      const known = this.#known[this.#read(widthOf(this.#known.length - 1))]
      check(known !== undefined)
      return known
    }
    let text = ''
    let page = 0
    for (let left = this.#count(4); left > 0; left--) {
      const kind = this.#read(2)
      const common = COMMON_CHARACTERS[kind]
      if (common !== undefined) text += common.charAt(this.#read(kind + 2))
      else {
        const code = this.#flag() ? (page << 8) | this.#read(8) : this.#read(16)
        text += String.fromCharCode(code)
        page = code >> 8
      }
    }
    this.#known.push(text)
    return text
  }

  #count(order: number): number {
    let width = order
    while (this.#flag()) check(++width < 30)
    return (1 << width) + this.#read(width) - (1 << order)
  }

  #flag(): boolean {
    return this.#read(1) === 1
  }

  #read(width: number): number {
    const value = this.#bits.read(width)
    check(this.#bytes.ok)
    return value
  }
}
