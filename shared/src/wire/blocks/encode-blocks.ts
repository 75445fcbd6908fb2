/** Encodes blocks for snapshots and journals. Only servers load this file. Section 19 of PROTOCOL.md has the format. */

import { BLOCK_MODELS } from '../../blocks/block-entropy-models.ts'
import type { BlockColumn, CollectionBlock } from '../../blocks/collection-block.ts'
import type { CollectionBlockStore } from '../../blocks/collection-block-store.ts'
import type { CollectionFieldRegistry } from '../../blocks/collection-field-registry.ts'
import type { BitSink, ModelTable } from '../../bytes/bit-model.ts'
import { RangeEncoder } from '../../bytes/range-coder.ts'
import { encodeResidual } from '../../bytes/residual-coder.ts'
import type { BodyInput } from '../snapshots/encoder-input.ts'
import { encodeChanges } from './encode-chunk.ts'
import { encodeList } from './encode-list.ts'
import { GridChunkType, PACKED_LENGTH_BITS } from './grid-chunk-type.ts'

/**
 * A whole chunk of at least this many bytes is encoded once for all clients and keyframes. A smaller one is encoded in
 * each snapshot, where it profits from what the bit models have learned from the chunks before it.
 */
const MIN_PACKED_BYTES = 96

/** Encodes how `next` differs from `old`. They must differ. */
export function encodeBlock(
  sink: BitSink,
  models: ModelTable,
  base: number,
  old: CollectionBlock,
  next: CollectionBlock,
): void {
  if (!(next.type instanceof GridChunkType)) return encodeList(sink, models, base, old, next)
  const length = old.handle === 0 ? packWhole(next) : 0
  const isPacked = length >= MIN_PACKED_BYTES && length < 1 << PACKED_LENGTH_BITS
  sink.encodeBit(models, base + BLOCK_MODELS.isPacked, isPacked ? 1 : 0)
  if (!isPacked) return encodeChanges(sink, models, base, old, next)
  sink.encodeDirect(length, PACKED_LENGTH_BITS)
  for (let at = 0; at < length; at++) sink.encodeDirect(next.packed[at] ?? 0, 8)
}

/** Encodes the public blocks that differ from those in the baseline. */
export function encodePublicBlocks(
  sink: BitSink,
  models: ModelTable,
  base: number,
  { columns }: CollectionFieldRegistry,
  store: CollectionBlockStore,
  { baseline, current, part }: BodyInput,
): void {
  const before = part?.expected ?? baseline
  const asExpected = part?.expected === undefined ? undefined : part.asExpected
  for (let c = 0; c < columns.length; c++) {
    const { countAt, type, offset, ids, isPublic } = columns[c] as BlockColumn
    if (!isPublic) continue
    const count = current[countAt] ?? 0
    const known = baseline?.[countAt] ?? 0
    for (let row = 0, from = 0, last = -1; row < count; row++) {
      const id = current[ids + row] ?? 0
      while (from < known && (baseline?.[ids + from] ?? 0) < id) from++
      const isKept = from < known && baseline?.[ids + from] === id
      const old = isKept ? (before?.[offset + from] ?? 0) : 0
      const handle = current[offset + row] ?? 0
      if (old === handle || (isKept && asExpected?.[ids + row] === 1)) continue
      encodeResidual(sink, models, base + BLOCK_MODELS.rowGap, row - last)
      encodeBlock(sink, models, base, store.sealed(old, type), store.sealed(handle, type))
      last = row
    }
    encodeResidual(sink, models, base + BLOCK_MODELS.rowGap, 0)
  }
}

/** Encodes a difference on its own, with fresh bit models. */
class BlockDeltaEncoder {
  bytes = new Uint8Array(4_096)
  readonly #encoder = new RangeEncoder()
  readonly #start = Uint32Array.from(BLOCK_MODELS.words)
  readonly #models = this.#start.slice()

  /** Returns how many of `bytes` it takes. */
  pack(old: CollectionBlock, next: CollectionBlock): number {
    const encoder = this.#encoder
    const models = this.#models
    for (;;) {
      models.set(this.#start)
      encoder.start(this.bytes)
      if (next.type instanceof GridChunkType) {
        encoder.encodeBit(models, BLOCK_MODELS.isPacked, 0)
        encodeChanges(encoder, models, 0, old, next)
      } else encodeList(encoder, models, 0, old, next)
      const length = encoder.finish()
      if (!encoder.overflowed) return length
      this.bytes = new Uint8Array(this.bytes.length * 4)
    }
  }
}

/** The packer remembers nothing between two calls, so all rooms share it. */
export const blockDeltaEncoder = /* @__PURE__ */ new BlockDeltaEncoder()

/** Makes sure that `block.packed` has the block's difference from the initial contents. Returns its length. */
export function packWhole(block: CollectionBlock): number {
  if (block.packedLength >= 0 || block.type === undefined) return block.packedLength
  const length = blockDeltaEncoder.pack(block.type.blank, block)
  keepPacked(block, blockDeltaEncoder.bytes, length)
  return length
}

/** Lets a block remember that the first `length` of these bytes are its difference from the initial contents. */
export function keepPacked(block: CollectionBlock, bytes: Uint8Array, length: number): void {
  if (block.packed.length < length) block.packed = new Uint8Array(2 ** (32 - Math.clz32(length)))
  for (let at = 0; at < length; at++) block.packed[at] = bytes[at] ?? 0
  block.packedLength = length
}

/** About how many bytes it takes to send `next` to a client that has `old`. This depends on their contents alone. */
export function bytesBetween(old: CollectionBlock, next: CollectionBlock): number {
  if (old === next) return 0
  if (old.handle === 0) return packWhole(next)
  // All stores share the initial contents, so that block cannot remember a handle.
  if (next.handle === 0 || next.costFrom !== old.handle) next.cost = blockDeltaEncoder.pack(old, next)
  next.costFrom = old.handle
  return next.cost
}
