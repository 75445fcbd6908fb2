/**
 * Encodes how a list differs from an older one: runs of old items, jumps to other old items, and new items. So changing,
 * adding or removing an item anywhere takes a few bytes. Section 19 of PROTOCOL.md has the format.
 */

import { BLOCK_MODELS } from '../../blocks/block-entropy-models.ts'
import type { CollectionBlock } from '../../blocks/collection-block.ts'
import type { BitSink, ModelTable } from '../../bytes/bit-model.ts'
import { encodeNonZero, encodeResidual } from '../../bytes/residual-coder.ts'
import { encodeValue, residualOf } from '../snapshots/field-residuals.ts'
import { bitsFor, type ValuePlan } from '../snapshots/snapshot-layout.ts'
import { type ListBlockType, partModels } from './list-block-type.ts'

/** A jump must lead to this many equal items, or it would often cost more than a new item. */
const ITEMS_FOR_JUMP = 3
/** The whole old list is searched at most this often. That bounds the time for a list in which all is new. */
const FULL_SEARCHES = 4

export function encodeList(
  sink: BitSink,
  models: ModelTable,
  base: number,
  old: CollectionBlock,
  next: CollectionBlock,
): void {
  const { width } = next.type as ListBlockType
  const count = next.length / width
  const known = old.length / width
  encodeResidual(sink, models, base + BLOCK_MODELS.length, count - known)
  let searches = FULL_SEARCHES
  for (let index = 0, from = 0; index < count; index++) {
    const max = Math.min(count - index, known - from)
    const run = equalItems(old, from, next, index, max)
    encodeRun(sink, models, base, run, max)
    index += run
    from += run
    if (index === count) return
    let found = findNear(old, from, next, index)
    if (found < 0 && searches-- > 0) found = findAnywhere(old, next, index)
    if (known > 0) sink.encodeBit(models, base + BLOCK_MODELS.jumps, found < 0 ? 0 : 1)
    if (found < 0) encodeItem(sink, models, base, old, from, next, index)
    else {
      encodeNonZero(sink, models, base + BLOCK_MODELS.distance, found - from)
      from = found
    }
    if (from < known) from++
  }
}

function encodeRun(sink: BitSink, models: ModelTable, base: number, run: number, max: number): void {
  if (max === 0) return
  sink.encodeBit(models, base + BLOCK_MODELS.runEnds, run < max ? 1 : 0)
  if (run === max) return
  sink.encodeBit(models, base + BLOCK_MODELS.runBegins, run > 0 ? 1 : 0)
  if (run > 0) sink.encodeDirect(run, bitsFor(max))
}

/** How many of the next `max` items are equal in both lists. */
function equalItems(old: CollectionBlock, from: number, next: CollectionBlock, index: number, max: number): number {
  const { width } = next.type as ListBlockType
  let words = 0
  while (words < max * width && old.words[from * width + words] === next.words[index * width + words]) words++
  return (words - (words % width)) / width
}

/**
 * Returns the index in `old` of the item that `next` has at `index`, or -1. It tries three likely places: the same
 * distance from the list's end, one after `from`, and one before `from`.
 */
function findNear(old: CollectionBlock, from: number, next: CollectionBlock, index: number): number {
  const { width } = next.type as ListBlockType
  const left = next.length / width - index
  const known = old.length / width
  for (let n = 0; n < 3; n++) {
    const at = n === 0 ? known - left : n === 1 ? from + 1 : from - 1
    const wanted = Math.min(ITEMS_FOR_JUMP, left, known - at)
    if (at >= 0 && wanted > 0 && equalItems(old, at, next, index, wanted) === wanted) return at
  }
  return -1
}

function findAnywhere(old: CollectionBlock, next: CollectionBlock, index: number): number {
  const { width } = next.type as ListBlockType
  if (next.length / width - index < ITEMS_FOR_JUMP) return -1
  for (let at = 0; at + ITEMS_FOR_JUMP <= old.length / width; at++)
    if (equalItems(old, at, next, index, ITEMS_FOR_JUMP) === ITEMS_FOR_JUMP) return at
  return -1
}

/** Encodes an item by its difference from the old item in its place, or from the item before it. */
function encodeItem(
  sink: BitSink,
  models: ModelTable,
  base: number,
  old: CollectionBlock,
  from: number,
  next: CollectionBlock,
  index: number,
): void {
  const { width, plans, items } = next.type as ListBlockType
  let near = index === 0 ? items.initial : next.words
  let at = Math.max(0, index - 1) * width
  if (from * width < old.length) {
    const isNearOld = distance(next, index, old.words, from * width) <= distance(next, index, near, at)
    sink.encodeBit(models, base + BLOCK_MODELS.nearOld, isNearOld ? 1 : 0)
    if (isNearOld) near = old.words
    if (isNearOld) at = from * width
  }
  for (let n = 0; n < width; n++) {
    const value = next.words[index * width + n] ?? 0
    encodeValue(sink, models, plans[n] as ValuePlan, base + partModels(n), value, near[at + n] ?? 0)
  }
}

/** About how many bits an item takes as a difference from the item at `near[at]`. */
function distance(next: CollectionBlock, index: number, near: Int32Array, at: number): number {
  const { width, plans } = next.type as ListBlockType
  let bits = 0
  for (let n = 0; n < width; n++) {
    const residual = residualOf(plans[n] as ValuePlan, next.words[index * width + n] ?? 0, near[at + n] ?? 0)
    bits += 32 - Math.clz32(residual < 0 ? -residual : residual)
  }
  return bits
}
