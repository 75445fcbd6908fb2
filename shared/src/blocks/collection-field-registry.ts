/** The fields with blocks of one game, and how a client reads them from snapshots. Section 19 of PROTOCOL.md has the format. */
import type { ModelTable } from '../bytes/bit-model.ts'
import { hashStep } from '../bytes/hash.ts'
import type { RangeDecoder } from '../bytes/range-coder.ts'
import { decodeResidual } from '../bytes/residual-coder.ts'
import { BLOCK_MODELS } from './block-entropy-models.ts'
import type { BlockColumn, BlockTable, BlockType, CollectionBlock } from './collection-block.ts'
import { CollectionBlockStore } from './collection-block-store.ts'

/** A decoder reads up to this many bytes ahead. If it needs more, the data ended too early. */
export const READ_AHEAD = 4
/** In place of a handle: the data is invalid. */
export const NO_BLOCK = -1

export class CollectionFieldRegistry {
  readonly columns: readonly BlockColumn[]
  /** The start values of the bit models for blocks. */
  readonly models = BLOCK_MODELS.words

  /** The tables' numbers of entities start at `countsAt` in a world's memory. */
  constructor(tables: readonly BlockTable[], countsAt: number) {
    this.columns = tables.flatMap(({ index: table, base: ids, rows, fields }) =>
      fields.flatMap(({ field: { block: type, visibility }, offset }) => {
        const isPublic = visibility === 'public'
        return type ? [{ type, table, rows, countAt: countsAt + table, ids, offset, isPublic }] : []
      }),
    )
  }

  createStore(): CollectionBlockStore {
    return new CollectionBlockStore(this.columns)
  }

  /** Reads the block that follows `old`. Returns its handle, or NO_BLOCK. */
  decode(
    decoder: RangeDecoder,
    models: ModelTable,
    base: number,
    store: CollectionBlockStore,
    old: CollectionBlock,
  ): number {
    const type = old.type as BlockType
    const length = type.decodeLength(decoder, models, base, old)
    if (length < 0) return NO_BLOCK
    const draft = store.copy(old)
    store.resize(draft, length)
    if (type.decode(decoder, models, base, old, draft) && decoder.overrun <= READ_AHEAD) return store.finish(draft)
    store.drop(draft)
    return NO_BLOCK
  }

  /** Reads the public blocks into `out`, which has its entities already. Returns false if the data is invalid. */
  decodePublic(
    decoder: RangeDecoder,
    models: ModelTable,
    base: number,
    store: CollectionBlockStore,
    baseline: Int32Array | undefined,
    out: Int32Array,
  ): boolean {
    for (let c = 0; c < this.columns.length; c++) {
      const { countAt, type, offset, ids, isPublic } = this.columns[c] as BlockColumn
      if (!isPublic) continue
      const count = out[countAt] ?? 0
      const known = baseline?.[countAt] ?? 0
      for (let row = 0, from = 0; row < count; row++) {
        const id = out[ids + row] ?? 0
        while (from < known && (baseline?.[ids + from] ?? 0) < id) from++
        out[offset + row] = from < known && baseline?.[ids + from] === id ? (baseline[offset + from] ?? 0) : 0
      }
      for (let row = -1; ;) {
        const gap = decodeResidual(decoder, models, base + BLOCK_MODELS.rowGap)
        if (gap === 0) break
        row += gap
        if (gap < 0 || row >= count) return false
        const handle = this.decode(decoder, models, base, store, store.read(out[offset + row] ?? 0, type))
        if (handle === NO_BLOCK) return false
        out[offset + row] = handle
      }
    }
    return true
  }

  /** Adds the contents of all public blocks to a hash. */
  hashPublic(start: number, store: CollectionBlockStore, ints: Int32Array): number {
    let hash = start
    for (let c = 0; c < this.columns.length; c++) {
      const { countAt, type, offset, isPublic } = this.columns[c] as BlockColumn
      const end = isPublic ? offset + (ints[countAt] ?? 0) : 0
      for (let at = offset; at < end; at++) hash = hashStep(hash, store.read(ints[at] ?? 0, type).hash)
    }
    return hash
  }
}
