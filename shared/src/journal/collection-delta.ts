/**
 * Writes and reads how the lists, texts and grids of two worlds differ. Handles never leave their store, so this writes
 * contents. FORMAT.md describes the format.
 */

import { BLOCK_MODELS } from '../blocks/block-entropy-models.ts'
import type { BlockColumn } from '../blocks/collection-block.ts'
import type { CollectionBlockStore } from '../blocks/collection-block-store.ts'
import { type CollectionFieldRegistry, NO_BLOCK } from '../blocks/collection-field-registry.ts'
import type { ByteReader } from '../bytes/byte-reader.ts'
import type { ByteWriter } from '../bytes/byte-writer.ts'
import { RangeDecoder } from '../bytes/range-coder.ts'
import type { CompiledEntity, CompiledGame } from '../game/compiled-game.ts'
import type { IncrementalWork } from '../time/incremental-work.ts'
import { blockDeltaEncoder, keepPacked, packWhole } from '../wire/blocks/encode-blocks.ts'
import { findRow } from '../world/entity-rows.ts'

export function writeBlocks(
  writer: ByteWriter,
  { blocks, entities }: CompiledGame,
  store: CollectionBlockStore,
  from: Int32Array,
  to: Int32Array,
): void {
  for (let c = 0; c < (blocks?.columns.length ?? 0); c++) {
    const column = blocks?.columns[c] as BlockColumn
    const { countAt, offset } = column
    const entity = entities[column.table] as CompiledEntity
    const count = Math.max(from[countAt] ?? 0, to[countAt] ?? 0)
    for (let row = 0, last = -1; row < count; row++) {
      if (from[offset + row] === to[offset + row]) continue
      writer.varint(row - last)
      writeBlock(writer, entity, column, store, from, to, row)
      last = row
    }
    writer.u8(0)
  }
}

/** Rows move when entities come and go. So a block is written as its difference from that of the same entity in `from`. */
export function writeBlock(
  writer: ByteWriter,
  entity: CompiledEntity,
  { countAt, type, offset, ids }: BlockColumn,
  store: CollectionBlockStore,
  from: Int32Array,
  to: Int32Array,
  row: number,
): void {
  const handle = to[offset + row] ?? 0
  // Game code can write to a row without an entity, through an object that it has kept. The store recycles such a block.
  const next = row < (to[countAt] ?? 0) ? store.sealed(handle, type) : store.read(handle, type)
  const known = from[countAt] ?? 0
  const source = next.handle === 0 ? -1 : findRow(entity, from, known, to[ids + row] ?? 0)
  const old = source < 0 ? type.blank : store.sealed(from[offset + source] ?? 0, type)
  writer.varint(source + 1)
  if (old === next) return writer.u8(0)
  const isWhole = old.handle === 0
  const length = isWhole ? packWhole(next) : blockDeltaEncoder.pack(old, next)
  writer.varint(length + 1)
  writer.raw(isWhole ? next.packed : blockDeltaEncoder.bytes, 0, length)
}

export class CollectionDeltaReader {
  private readonly blocks: CollectionFieldRegistry
  private readonly store: CollectionBlockStore
  private readonly decoder = new RangeDecoder()
  private readonly start = Uint32Array.from(BLOCK_MODELS.words)
  private readonly models = this.start.slice()
  /** The handles of one column before the difference. */
  private readonly before: Int32Array

  constructor(blocks: CollectionFieldRegistry, store: CollectionBlockStore) {
    this.blocks = blocks
    this.store = store
    this.before = new Int32Array(Math.max(...blocks.columns.map(({ rows }) => rows)))
  }

  /**
   * Returns false if the difference is invalid. With `isLenient`, a block that does not fit the block before it keeps its
   * old contents instead.
   */
  apply(reader: ByteReader, ints: Int32Array, isLenient: boolean): boolean {
    for (const column of this.blocks.columns)
      for (let row = -1, gap = reader.varint(); gap !== 0; row += gap, gap = reader.varint())
        if (!this.applyBlock(reader, column, ints, row, gap, isLenient)) return false
    return reader.ok
  }

  /** Like `apply`, with a step for each block. */
  *applyInSteps(reader: ByteReader, ints: Int32Array): IncrementalWork<boolean> {
    for (const column of this.blocks.columns) {
      for (let row = -1, gap = reader.varint(); gap !== 0; row += gap, gap = reader.varint()) {
        const { left } = reader
        if (!this.applyBlock(reader, column, ints, row, gap, false)) return false
        yield left - reader.left
      }
    }
    return reader.ok
  }

  /** `last` is the row of the block before, or -1. */
  private applyBlock(
    reader: ByteReader,
    { rows, type, offset }: BlockColumn,
    ints: Int32Array,
    last: number,
    gap: number,
    isLenient: boolean,
  ): boolean {
    const { decoder, models, before, store } = this
    if (last < 0) before.set(ints.subarray(offset, offset + rows))
    const row = last + gap
    const source = reader.varint() - 1
    const length = reader.varint() - 1
    const bytes = reader.raw(Math.max(0, length))
    if (!reader.ok || row >= rows || source >= rows) return false
    const old = store.read(source < 0 ? 0 : (before[source] ?? 0), type)
    ints[offset + row] = old.handle
    if (length < 0) return true
    decoder.start(bytes)
    models.set(this.start)
    const handle = this.blocks.decode(decoder, models, 0, store, old)
    if (handle === NO_BLOCK || !decoder.exact) return isLenient
    ints[offset + row] = handle
    // The next save, keyframe or first snapshot needs the same bytes.
    if (old.handle === 0 && handle !== 0) keepPacked(store.read(handle, type), bytes, length)
    return true
  }
}
