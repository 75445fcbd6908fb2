/** Blocks that are a row of items: lists, records (one item), and texts (an item for each UTF-16 code unit). */

import { BLOCK_MODELS, PART_MODELS } from '../../blocks/block-entropy-models.ts'
import { type BlockTable, blankBlock, type CollectionBlock, NO_WORDS } from '../../blocks/collection-block.ts'
import { CollectionFieldRegistry, READ_AHEAD } from '../../blocks/collection-field-registry.ts'
import type { ModelTable } from '../../bytes/bit-model.ts'
import type { RangeDecoder } from '../../bytes/range-coder.ts'
import { decodeNonZero, decodeResidual } from '../../bytes/residual-coder.ts'
import type { BlockFieldHooks, BlockPlace } from '../../fields/block-field-hooks.ts'
import type { PartMaker, RowView } from '../../fields/row-view.ts'
import { HEADER_COUNTS } from '../../game/compiled-game.ts'
import { decodeValue, inRange } from '../snapshots/field-residuals.ts'
import { bitsFor, type ValuePlan, valuePlan } from '../snapshots/snapshot-layout.ts'
import { type ItemPart, ListItemCodec } from './list-item-codec.ts'

export interface ListColumn extends BlockPlace {
  readonly type: ListBlockType
}

/** Gives one entity's list other items in display frames than it stores. */
export interface DrawnList {
  blockOf(view: RowView, stored: CollectionBlock): CollectionBlock
}

type Define = (proto: object, name: string, column: ListColumn, makers: PartMaker[]) => void

/** What a number takes on the wire beside the bits of its range, at most. */
const EXTRA_BITS = 6

export class ListBlockType implements BlockFieldHooks {
  readonly blank: CollectionBlock
  readonly items: ListItemCodec
  /** How many words an item has. */
  readonly width: number
  /** A block has `min` to `max` items. */
  readonly min: number
  readonly max: number
  /** Set for a `trail`. */
  drawnFor: (() => DrawnList) | undefined
  readonly #define: Define
  #plans: readonly ValuePlan[] | undefined

  /** `min` is 1 for a record, and otherwise 0. */
  constructor(parts: readonly ItemPart[], min: number, max: number, define: Define) {
    this.items = new ListItemCodec(parts)
    this.width = parts.length
    this.min = min
    this.max = max
    this.#define = define
    this.blank = blankBlock(this, min === 0 ? NO_WORDS : this.items.initial)
  }

  /** Made late, because the parts of a list in a message need not be numbers. */
  get plans(): readonly ValuePlan[] {
    this.#plans ??= this.items.parts.map(({ field }) => valuePlan(field))
    return this.#plans
  }

  get maxBits(): number {
    const bits = this.plans.map(({ rawMin, rawMax }) => bitsFor(rawMax - rawMin + 1) + EXTRA_BITS)
    return this.max * bits.reduce((sum, each) => sum + each, 0)
  }

  schema(textOf: (field: never) => unknown): unknown[] {
    return [this.max, this.items.parts.map(({ name, field }) => [name, textOf(field as never)])]
  }

  define(proto: object, name: string, { place, offset, saturates }: BlockPlace, makers: PartMaker[]): void {
    this.#define(proto, name, { place, offset, saturates, type: this }, makers)
  }

  compile(tables: readonly BlockTable[]): CollectionFieldRegistry {
    return new CollectionFieldRegistry(tables, HEADER_COUNTS)
  }

  decodeLength(decoder: RangeDecoder, models: ModelTable, base: number, old: CollectionBlock): number {
    const count = old.length / this.width + decodeResidual(decoder, models, base + BLOCK_MODELS.length)
    return count >= this.min && count <= this.max ? count * this.width : -1
  }

  /** The reverse of `encodeList`. `from` is the index of the old item that is expected next. */
  decode(
    decoder: RangeDecoder,
    models: ModelTable,
    base: number,
    old: CollectionBlock,
    draft: CollectionBlock,
  ): boolean {
    const { width } = this
    const count = draft.length / width
    const known = old.length / width
    for (let index = 0, from = 0; index < count; index++) {
      const run = decodeRun(decoder, models, base, Math.min(count - index, known - from))
      if (run < 0 || decoder.overrun > READ_AHEAD) return false
      copyItems(old, from * width, draft, index * width, run * width)
      index += run
      from += run
      if (index === count) break
      if (known > 0 && decoder.decodeBit(models, base + BLOCK_MODELS.jumps) === 1) {
        from += decodeNonZero(decoder, models, base + BLOCK_MODELS.distance)
        if (from < 0 || from >= known) return false
        copyItems(old, from * width, draft, index * width, width)
      } else if (!this.#decodeItem(decoder, models, base, old, from, draft, index)) return false
      if (from < known) from++
    }
    return true
  }

  #decodeItem(
    decoder: RangeDecoder,
    models: ModelTable,
    base: number,
    old: CollectionBlock,
    from: number,
    draft: CollectionBlock,
    index: number,
  ): boolean {
    const { width, plans } = this
    const isNearOld = from * width < old.length && decoder.decodeBit(models, base + BLOCK_MODELS.nearOld) === 1
    const near = isNearOld ? old.words : index === 0 ? this.items.initial : draft.words
    const at = (isNearOld ? from : Math.max(0, index - 1)) * width
    for (let n = 0; n < width; n++) {
      const plan = plans[n] as ValuePlan
      const value = decodeValue(decoder, models, plan, base + partModels(n), near[at + n] ?? 0)
      if (!inRange(plan, value)) return false
      draft.words[index * width + n] = value
    }
    return true
  }
}

export function partModels(part: number): number {
  return BLOCK_MODELS.parts[Math.min(part, PART_MODELS - 1)] ?? 0
}

/** Reads how many of the next `max` items are as before. -1: the data is invalid. */
function decodeRun(decoder: RangeDecoder, models: ModelTable, base: number, max: number): number {
  if (max === 0 || decoder.decodeBit(models, base + BLOCK_MODELS.runEnds) === 0) return max
  if (decoder.decodeBit(models, base + BLOCK_MODELS.runBegins) === 0) return 0
  const run = decoder.decodeDirect(bitsFor(max))
  return run < max ? run : -1
}

function copyItems(from: CollectionBlock, at: number, to: CollectionBlock, into: number, words: number): void {
  for (let n = 0; n < words; n++) to.words[into + n] = from.words[at + n] ?? 0
}
