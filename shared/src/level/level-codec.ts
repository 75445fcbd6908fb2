/**
 * Packs a level as compressed JSON. The server, too, plays with what it unpacks, so all sides have exactly the same values.
 * Rooms, standbys and clients of one process that have equal levels share one copy.
 */
import { deflateSync, inflateSync, strFromU8, strToU8 } from 'fflate'
import { hashFinish, hashStep } from '../bytes/hash.ts'
import { NetError } from '../errors/error.ts'
import { checkLevel, freezeLevel } from './check-level.ts'
import { MAX_LEVEL_BYTES, MAX_LEVEL_JSON_BYTES } from './level-limits.ts'

export interface PackedLevel {
  /** Frozen, with all that it contains. */
  readonly data: object
  /** The length of the JSON text as a u32, then the text, compressed with DEFLATE. */
  readonly bytes: Uint8Array
  /** The hash of `bytes`. It tells whether a client or a file has this level or another level. */
  readonly hash: number
}

export const LENGTH_BYTES = 4
/** Higher levels make large maps a little smaller, but take much longer. */
export const COMPRESSION = 2

/** A `WeakRef`. The declarations avoid that name, because projects whose `lib` is ES2020 lack it. */
export interface WeakLevel {
  deref(): PackedLevel | undefined
}

/** Finds a packed level by its `data`, or by the object from which it was packed. */
export const byData = /* @__PURE__ */ new WeakMap<object, PackedLevel>()
/** Has each level's hash. `deref` saves a level from the running garbage collection, so a search calls it only for a match. */
export const inUse = /* @__PURE__ */ new Map<WeakLevel, number>()
/** Chrome has weak references from version 84 on. Without them, equal levels are not shared. */
const freed =
  typeof FinalizationRegistry === 'function'
    ? /* @__PURE__ */ new FinalizationRegistry<WeakLevel>((kept) => inUse.delete(kept))
    : undefined

export function packLevel(given: unknown): PackedLevel {
  const known = byData.get(given as object)
  if (known !== undefined) return known
  checkLevel(given)
  const json = strToU8(JSON.stringify(given))
  refuseAbove(MAX_LEVEL_JSON_BYTES, json, 'as JSON')
  const compressed = deflateSync(json, { level: COMPRESSION })
  const bytes = new Uint8Array(LENGTH_BYTES + compressed.length)
  new DataView(bytes.buffer).setUint32(0, json.length, true)
  bytes.set(compressed, LENGTH_BYTES)
  refuseAbove(MAX_LEVEL_BYTES, bytes, 'when it is compressed')
  const level = findEqual(bytes) ?? keep(bytes, JSON.parse(strFromU8(json)))
  // A later change of `given` would go unnoticed.
  freezeLevel(given)
  byData.set(given, level)
  return level
}

/** Never throws. Returns undefined if the bytes are no level. */
export function unpackLevel(bytes: Uint8Array): PackedLevel | undefined {
  if (bytes.length <= LENGTH_BYTES || bytes.length > MAX_LEVEL_BYTES) return undefined
  const known = findEqual(bytes)
  if (known !== undefined) return known
  const length = new DataView(bytes.buffer, bytes.byteOffset).getUint32(0, true)
  if (length > MAX_LEVEL_JSON_BYTES) return undefined
  try {
    const json = inflateSync(bytes.subarray(LENGTH_BYTES), { out: new Uint8Array(length) })
    const data: unknown = JSON.parse(strFromU8(json))
    checkLevel(data)
    // `bytes` may be part of a much larger buffer, which should not stay in memory.
    return keep(new Uint8Array(bytes), data)
  } catch {
    return undefined
  }
}

export function hashLevel(bytes: Uint8Array): number {
  let hash = 0
  for (let at = 0; at < bytes.length; at++) hash = hashStep(hash, bytes[at] ?? 0)
  return hashFinish(hash, bytes.length * 4)
}

function keep(bytes: Uint8Array, data: object): PackedLevel {
  freezeLevel(data)
  return share({ data, bytes, hash: hashLevel(bytes) })
}

export function share(level: PackedLevel): PackedLevel {
  byData.set(level.data, level)
  if (freed === undefined) return level
  const kept = new WeakRef(level)
  inUse.set(kept, level.hash)
  freed.register(level, kept)
  return level
}

function findEqual(bytes: Uint8Array): PackedLevel | undefined {
  const hash = hashLevel(bytes)
  for (const [kept, keptHash] of inUse) {
    const level = keptHash === hash ? kept.deref() : undefined
    if (level?.bytes.length === bytes.length && level.bytes.every((byte, at) => byte === bytes[at])) return level
  }
  return undefined
}

function refuseAbove(max: number, { length }: Uint8Array, form: string): void {
  if (length <= max) return
  throw new NetError(
    'TOO_LARGE',
    `the level has ${length} bytes ${form}, but ${max} are the most.`,
    'Leave out purely visual data, and let the client load that as a file. Or split the level into several rooms.',
  )
}
