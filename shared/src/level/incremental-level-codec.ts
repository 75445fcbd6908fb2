/** Packs and unpacks a large level in steps, in the format of level-codec.ts. Only servers load this file. */
import { Deflate, Inflate, strToU8 } from 'fflate'
import { hashFinish, hashStep } from '../bytes/hash.ts'
import { type IncrementalWork, runToCompletion } from '../time/incremental-work.ts'
import { checkLevel, freezeLevel } from './check-level.ts'
import { parsePieces, piecesOf } from './incremental-json.ts'
import {
  byData,
  COMPRESSION,
  inUse,
  LENGTH_BYTES,
  type PackedLevel,
  packLevel,
  share,
  unpackLevel,
  type WeakLevel,
} from './level-codec.ts'
import { MAX_LEVEL_BYTES, MAX_LEVEL_JSON_BYTES } from './level-limits.ts'

/** So much JSON takes about a millisecond. */
const STEP_BYTES = 32_768
/** So much JSON is within both limits, however badly it compresses. */
const SAFE_BYTES = MAX_LEVEL_BYTES * 0.99

/** The work that is left for a level, by its data. */
const unpacked = /* @__PURE__ */ new WeakMap<object, IncrementalWork>()
const samples = /* @__PURE__ */ new WeakMap<WeakLevel, number>()

/**
 * Like `packLevel`, with the same errors. But a large level is only checked and copied now, and `finishLevel` packs it.
 * Reading its `bytes` or `hash` before that does the rest at once.
 */
export function beginLevel(given: unknown): PackedLevel {
  if (byData.has(given as object)) return packLevel(given)
  checkLevel(given)
  const size = { bytes: 0, large: new Set<unknown>() }
  const data = frozenCopy(given, size) as object
  if (size.bytes < STEP_BYTES || size.bytes > SAFE_BYTES) return packLevel(given)
  const sample = sampleHash(data)
  const level =
    levelsInUse((kept) => sampleOf(kept) === sample).find((other) => isSame(other.data, data)) ??
    packedLater(data, size.large)
  freezeLevel(given)
  byData.set(given, level)
  return level
}

/** Rooms with the same level share this work. A room that gives up does not end it. */
export function* finishLevel(data: object): IncrementalWork {
  const work = unpacked.get(data)
  for (let step = work?.next(); step?.done === false; step = work?.next()) yield step.value
}

/** Like `unpackLevel`. */
export function* unpackLevelIncrementally(bytes: Uint8Array): IncrementalWork<PackedLevel | undefined> {
  if (bytes.length <= LENGTH_BYTES || bytes.length > MAX_LEVEL_BYTES) return undefined
  const length = new DataView(bytes.buffer, bytes.byteOffset).getUint32(0, true)
  if (length < STEP_BYTES || length > MAX_LEVEL_JSON_BYTES) return unpackLevel(bytes)
  const hash = yield* hashOf(bytes)
  const known = () => levelsInUse((kept) => inUse.get(kept) === hash).find((level) => areEqual(level.bytes, bytes))
  try {
    const data = known()?.data ?? (yield* dataOf(bytes, length))
    // Another room may have unpacked the same level meanwhile.
    return byData.get(data) ?? known() ?? share({ data, bytes: new Uint8Array(bytes), hash })
  } catch {
    return undefined
  }
}

function* dataOf(bytes: Uint8Array, length: number): IncrementalWork<object> {
  const json = new Uint8Array(length)
  const cursor = { at: 0 }
  const inflate = new Inflate((part) => {
    json.set(part, cursor.at)
    cursor.at += part.length
  })
  const stepBytes = Math.ceil(STEP_BYTES * (bytes.length / length))
  for (let at = LENGTH_BYTES; at < bytes.length; at += stepBytes) {
    inflate.push(bytes.subarray(at, at + stepBytes), at + stepBytes >= bytes.length)
    yield STEP_BYTES
  }
  cursor.at = 0
  return yield* parsePieces(json, cursor)
}

function packedLater(data: object, large: ReadonlySet<unknown>): PackedLevel {
  const packed = { bytes: new Uint8Array(0), hash: 0 }
  const finished = () => {
    runToCompletion(finishLevel(data))
    return packed
  }
  const level = {
    data,
    get bytes() {
      return finished().bytes
    },
    get hash() {
      return finished().hash
    },
  }
  function* pack(): IncrementalWork {
    packed.bytes = yield* bytesOf(data, large)
    packed.hash = yield* hashOf(packed.bytes)
    unpacked.delete(data)
    share(level)
  }
  unpacked.set(data, pack())
  byData.set(data, level)
  return level
}

function* bytesOf(data: object, large: ReadonlySet<unknown>): IncrementalWork<Uint8Array<ArrayBuffer>> {
  const parts: Uint8Array[] = []
  const deflate = new Deflate({ level: COMPRESSION }, (part) => void parts.push(part))
  let [text, length] = ['', 0]
  function* flush(): IncrementalWork {
    const json = strToU8(text)
    text = ''
    length += json.length
    for (let at = 0; at < json.length; at += STEP_BYTES) {
      deflate.push(json.subarray(at, at + STEP_BYTES))
      yield STEP_BYTES
    }
  }
  for (const piece of piecesOf(data, large)) {
    text += piece
    if (text.length >= STEP_BYTES / 2) yield* flush()
  }
  yield* flush()
  deflate.push(new Uint8Array(0), true)
  const bytes = new Uint8Array(parts.reduce((sum, part) => sum + part.length, LENGTH_BYTES))
  new DataView(bytes.buffer).setUint32(0, length, true)
  for (let n = 0, at = LENGTH_BYTES; n < parts.length; at += parts[n++]?.length ?? 0) bytes.set(parts[n] ?? [], at)
  return bytes
}

/** The same as `hashLevel`. */
function* hashOf(bytes: Uint8Array): IncrementalWork<number> {
  let hash = 0
  for (let at = 0; at < bytes.length; at += STEP_BYTES) {
    hash = bytes.subarray(at, at + STEP_BYTES).reduce(hashStep, hash)
    yield STEP_BYTES
  }
  return hashFinish(hash, bytes.length * 4)
}

/** Returns what JSON would make of a checked value, and adds to `size.bytes` how long its text is at most. */
function frozenCopy(value: unknown, size: { bytes: number; readonly large: Set<unknown> }): unknown {
  if (typeof value !== 'object' || value === null) {
    size.bytes += typeof value === 'string' ? 6 * value.length + 3 : String(value).length + 1
    return value === 0 ? 0 : value
  }
  const before = size.bytes
  const copy = Array.isArray(value)
    ? copyItems(value, size)
    : Object.fromEntries(
        Object.entries(value).flatMap((entry) => (entry[1] === undefined ? [] : [copyItems(entry, size)])),
      )
  size.bytes += 3
  if (size.bytes - before > STEP_BYTES) size.large.add(copy)
  return Object.freeze(copy)
}

function copyItems(items: readonly unknown[], size: Parameters<typeof frozenCopy>[1]): unknown[] {
  const copy = Array.from(items)
  for (let at = 0; at < copy.length; at++) {
    const item = copy[at]
    // Most values of a large level are tiles.
    if (typeof item === 'number' && Object.is(item & 511, item)) size.bytes += item < 10 ? 2 : 4
    else copy[at] = frozenCopy(item, size)
  }
  return copy
}

/** The order of properties counts, too. */
function isSame(a: unknown, b: unknown): boolean {
  if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null) return a === b
  if (!Array.isArray(a)) return !Array.isArray(b) && isSame(Object.entries(a), Object.entries(b))
  return Array.isArray(b) && areEqual(a, b)
}

function areEqual(a: ArrayLike<unknown>, b: ArrayLike<unknown>): boolean {
  let at = 0
  while (at < a.length && (a[at] === b[at] || isSame(a[at], b[at]))) at++
  return at === a.length && at === b.length
}

function levelsInUse(mayMatch: (kept: WeakLevel) => boolean): PackedLevel[] {
  return [...inUse.keys()].filter(mayMatch).flatMap((kept) => kept.deref() ?? [])
}

function sampleOf(kept: WeakLevel): number {
  const sample = samples.get(kept) ?? sampleHash(kept.deref()?.data)
  samples.set(kept, sample)
  return sample
}

/** Hashes about `count` evenly spread values, because a level that is not packed yet has no hash of its own. */
function sampleHash(value: unknown, count = 4_096, before = 0): number {
  if (typeof value === 'number' || typeof value === 'boolean') return hashStep(before, Number(value) * 1_024)
  const items: ArrayLike<unknown> =
    typeof value === 'string' || Array.isArray(value) ? value : Object.values(value ?? {})
  const taken = Math.min(items.length, Math.ceil(count))
  let hash = hashStep(before, items.length)
  for (let n = 0; n < taken; n++) {
    const at = Math.floor((n * items.length) / taken)
    hash = sampleHash(typeof value === 'string' ? value.charCodeAt(at) : items[at], count / taken, hash)
  }
  return hash
}
