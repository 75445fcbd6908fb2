/**
 * The difference between two byte strings, in steps. A patch has the result's length, and then rounds of: a count of new
 * bytes, those bytes, a count of bytes to copy, and their place in the old string. All numbers are varints.
 *
 * As in rsync, the old string is indexed by blocks, so bytes that have only moved are found again.
 */
import { ByteReader, ByteWriter, type IncrementalWork } from '@tickmesh/shared/internal'

/** Also the shortest copy. It is longer than a round's numbers, so a patch is hardly ever longer than its result. */
const BLOCK_BYTES = 32
const STEP_BYTES = 65_536

export function* makePatch(old: Uint8Array, next: Uint8Array): IncrementalWork<Uint8Array> {
  const [oldView, nextView] = [viewOf(old), viewOf(next)]
  const index = yield* indexOf(oldView)
  const patch = new Uint8Array(next.length + BLOCK_BYTES)
  const writer = new ByteWriter().start(patch)
  let written = 0
  const writeRound = (at: number, length: number, from: number): void => {
    writer.varint(at - written)
    writer.raw(next, written, at)
    writer.varint(length)
    writer.varint(from)
    written = at + length
  }
  writer.varint(next.length)
  // `shift` is how far the last copy has moved. Most edits move nothing, so that place is tried first.
  for (let at = 0, shift = 0, yieldedAt = 0; at + BLOCK_BYTES <= next.length;) {
    if (at - yieldedAt >= STEP_BYTES) {
      yield at - yieldedAt
      yieldedAt = at
    }
    let from = at + shift
    if (equalBytes(oldView, from, nextView, at, BLOCK_BYTES) < BLOCK_BYTES)
      from = (index[hashOf(nextView, at) & (index.length - 1)] ?? 0) - 1
    let length = from < 0 ? 0 : equalBytes(oldView, from, nextView, at, STEP_BYTES * 16)
    if (length < BLOCK_BYTES) {
      at++
      continue
    }
    shift = from - at
    for (; at > written && old[at + shift - 1] === next[at - 1]; at--) length++
    writeRound(at, length, at + shift)
    at = written
  }
  if (written < next.length) writeRound(next.length, 0, 0)
  return patch.subarray(0, writer.position)
}

/** Throws if the patch does not fit `old`, or its result would have more than `maxBytes`. */
export function applyPatch(old: Uint8Array, patch: Uint8Array, maxBytes: number): Uint8Array {
  const reader = new ByteReader().start(patch)
  const size = reader.varint()
  const next = new Uint8Array(Math.min(size, maxBytes))
  let at = 0
  while (reader.ok && reader.left > 0) {
    const added = reader.raw(reader.varint())
    const [length, from] = [reader.varint(), reader.varint()]
    if (from + length > old.length || at + added.length + length > next.length) break
    next.set(added, at)
    next.set(old.subarray(from, from + length), at + added.length)
    at += added.length + length
  }
  if (!reader.ok || reader.left > 0 || at < size) throw new Error('a change does not fit the state before it')
  return next
}

/** Maps the hash of each block to its place plus 1. In a pattern that repeats, the first place gives the longest copy. */
function* indexOf(old: DataView): IncrementalWork<Int32Array> {
  const index = new Int32Array(2 ** (33 - Math.clz32(old.byteLength / BLOCK_BYTES)))
  for (let at = 0; at + BLOCK_BYTES <= old.byteLength; at += BLOCK_BYTES) {
    index[hashOf(old, at) & (index.length - 1)] ||= at + 1
    if (at % STEP_BYTES === 0) yield STEP_BYTES
  }
  return index
}

function hashOf(view: DataView, at: number): number {
  let hash = 0
  for (let offset = 0; offset < BLOCK_BYTES; offset += 4) {
    hash = Math.imul(hash ^ view.getInt32(at + offset, true), 0x9e37_79b1)
    hash ^= hash >>> 15
  }
  return hash
}

function equalBytes(old: DataView, from: number, next: DataView, at: number, max: number): number {
  const limit = Math.min(max, old.byteLength - from, next.byteLength - at)
  let length = 0
  while (length + 4 <= limit && old.getInt32(from + length, true) === next.getInt32(at + length, true)) length += 4
  while (length < limit && old.getUint8(from + length) === next.getUint8(at + length)) length++
  return length
}

function viewOf({ buffer, byteOffset, length }: Uint8Array): DataView {
  return new DataView(buffer, byteOffset, length)
}
