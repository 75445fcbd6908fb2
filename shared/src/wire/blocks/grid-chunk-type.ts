/**
 * Blocks that are one square chunk of a grid. The cells stand row by row, packed into words, each as its raw value minus
 * the field's lowest. Section 19 of PROTOCOL.md has the format on the wire.
 */

import { BLOCK_MODELS } from '../../blocks/block-entropy-models.ts'
import { type BlockTable, blankBlock, type CollectionBlock } from '../../blocks/collection-block.ts'
import { CollectionFieldRegistry, READ_AHEAD } from '../../blocks/collection-field-registry.ts'
import type { ModelTable } from '../../bytes/bit-model.ts'
import { RangeDecoder } from '../../bytes/range-coder.ts'
import { decodeResidual } from '../../bytes/residual-coder.ts'
import type { BlockFieldHooks } from '../../fields/block-field-hooks.ts'
import type { AnyField } from '../../fields/field.ts'
import { HEADER_COUNTS } from '../../game/compiled-game.ts'
import { bitsFor } from '../snapshots/snapshot-layout.ts'
import { GridCellPredictor, UNCHANGED } from './grid-cell-predictor.ts'

/** The length of a packed chunk is written with this many bits. */
export const PACKED_LENGTH_BITS = 14
/** What a cell takes on the wire beside the bits of its range, at most. */
const EXTRA_BITS = 4

export class GridChunkType implements BlockFieldHooks {
  readonly blank: CollectionBlock
  readonly cell: AnyField
  /** A chunk has 2^`shift` cells on each side. */
  readonly shift: number
  readonly cells: number
  /** How many different values a cell has, and how many bits that needs. */
  readonly values: number
  readonly bits: number
  readonly maxBits: number
  readonly guesses: GridCellPredictor
  /** A word has 2^`wordShift` cells. */
  readonly wordShift: number
  readonly #mask: number
  readonly #size: readonly number[]
  readonly #packed = new Uint8Array(1 << PACKED_LENGTH_BITS)
  readonly #packedDecoder = new RangeDecoder()
  readonly #packedModels = new Uint32Array(BLOCK_MODELS.words.length)

  /** `size` is what else the schema must say about the grid. */
  constructor(cell: AnyField, shift: number, size: readonly number[]) {
    this.cell = cell
    this.shift = shift
    this.cells = 1 << (2 * shift)
    this.values = cell.rawMax - cell.rawMin + 1
    this.bits = bitsFor(this.values)
    this.maxBits = this.cells * (this.bits + EXTRA_BITS)
    this.wordShift = 5 - bitsFor(this.bits)
    this.#mask = (1 << (32 >> this.wordShift)) - 1
    this.#size = size
    this.guesses = new GridCellPredictor(this)
    const words = new Int32Array(this.cells >> this.wordShift)
    for (let index = 0; index < this.cells; index++) this.write(words, index, cell.initial - cell.rawMin)
    this.blank = blankBlock(this, words)
  }

  read(words: Int32Array, index: number): number {
    // JavaScript takes the count of a shift modulo 32.
    return ((words[index >> this.wordShift] ?? 0) >>> (index << (5 - this.wordShift))) & this.#mask
  }

  write(words: Int32Array, index: number, value: number): void {
    const at = index >> this.wordShift
    const shift = index << (5 - this.wordShift)
    words[at] = ((words[at] ?? 0) & ~(this.#mask << shift)) | (value << shift)
  }

  schema(textOf: (field: never) => unknown): unknown[] {
    return [...this.#size, textOf(this.cell as never)]
  }

  /** Game code never sees a chunk as an entity. */
  define(): void {}

  compile(tables: readonly BlockTable[]): CollectionFieldRegistry {
    return new CollectionFieldRegistry(tables, HEADER_COUNTS)
  }

  decodeLength(): number {
    return this.blank.length
  }

  /** The reverse of `encodeBlock`. */
  decode(
    decoder: RangeDecoder,
    models: ModelTable,
    base: number,
    old: CollectionBlock,
    draft: CollectionBlock,
  ): boolean {
    if (decoder.decodeBit(models, base + BLOCK_MODELS.isPacked) === 0)
      return this.#decodeChanges(decoder, models, base, draft.words)
    const length = decoder.decodeDirect(PACKED_LENGTH_BITS)
    for (let at = 0; at < length; at++) this.#packed[at] = decoder.decodeDirect(8)
    const inner = this.#packedDecoder
    inner.start(this.#packed, 0, length)
    this.#packedModels.set(BLOCK_MODELS.words)
    if (old !== this.blank || inner.decodeBit(this.#packedModels, BLOCK_MODELS.isPacked) === 1) return false
    return this.#decodeChanges(inner, this.#packedModels, 0, draft.words) && inner.exact
  }

  #decodeChanges(decoder: RangeDecoder, models: ModelTable, base: number, words: Int32Array): boolean {
    this.guesses.last = UNCHANGED
    if (decoder.decodeBit(models, base + BLOCK_MODELS.isPicture) === 1)
      return this.#decodePicture(decoder, models, base, words)
    let last = -1
    do {
      const index = decoder.decodeDirect(2 * this.shift)
      this.guesses.forCell(words, words, index)
      const value = this.#decodeValue(decoder, models, base + BLOCK_MODELS.cellGuesses)
      if (index <= last || value >= this.values) return false
      this.write(words, index, value)
      last = index
    } while (decoder.decodeBit(models, base + BLOCK_MODELS.moreCells) === 1)
    return true
  }

  #decodePicture(decoder: RangeDecoder, models: ModelTable, base: number, words: Int32Array): boolean {
    const { guesses, cells } = this
    const { changes } = guesses
    for (let index = 0; ; index++) {
      const gap = decodeResidual(decoder, models, base + BLOCK_MODELS.missGap)
      const miss = gap === 0 ? cells : index + gap - 1
      if (gap < 0 || (gap > 0 && miss >= cells) || decoder.overrun > READ_AHEAD) return false
      for (; index < miss; index++) changes[index] = guesses.predict(index)
      if (gap === 0) break
      guesses.forMiss(index)
      changes[index] = this.#decodeValue(decoder, models, base + BLOCK_MODELS.missGuesses)
    }
    for (let index = 0; index < cells; index++) {
      const value = changes[index] ?? 0
      if (value >= this.values) return false
      if (value !== UNCHANGED) this.write(words, index, value)
    }
    return true
  }

  #decodeValue(decoder: RangeDecoder, models: ModelTable, first: number): number {
    const { guesses } = this
    for (let n = 0; n < guesses.count; n++)
      if (decoder.decodeBit(models, first + n) === 1) return guesses.values[n] ?? 0
    guesses.last = decoder.decodeDirect(this.bits)
    return guesses.last
  }
}
