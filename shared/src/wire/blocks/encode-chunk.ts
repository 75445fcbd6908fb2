/**
 * Encodes how a chunk differs from an older one: as single cells, or as a picture of the changes, in which only the
 * corners and slopes of areas take space. Section 19 of PROTOCOL.md has the format.
 */

import { BLOCK_MODELS } from '../../blocks/block-entropy-models.ts'
import type { CollectionBlock } from '../../blocks/collection-block.ts'
import type { BitSink, ModelTable } from '../../bytes/bit-model.ts'
import { encodeResidual } from '../../bytes/residual-coder.ts'
import { UNCHANGED } from './grid-cell-predictor.ts'
import type { GridChunkType } from './grid-chunk-type.ts'

/** So few changed cells are never smaller as a picture. */
const FEW_CELLS = 4
/** About how many bits a single cell takes, and a cell of a picture that was predicted wrongly. */
const CELL_BITS = 13
const MISS_BITS = 10

/** The indexes of the changed cells. */
const changed = new Uint16Array(64 * 64)

/** The two chunks must differ. */
export function encodeChanges(
  sink: BitSink,
  models: ModelTable,
  base: number,
  old: CollectionBlock,
  next: CollectionBlock,
): void {
  const type = next.type as GridChunkType
  const count = findChanges(type, old.words, next.words)
  const isPicture = count > FEW_CELLS && drawPicture(type, next.words, count) * MISS_BITS < count * CELL_BITS
  type.guesses.last = UNCHANGED
  sink.encodeBit(models, base + BLOCK_MODELS.isPicture, isPicture ? 1 : 0)
  if (isPicture) return encodePicture(sink, models, base, type)
  for (let n = 0; n < count; n++) {
    const index = changed[n] ?? 0
    sink.encodeDirect(index, 2 * type.shift)
    type.guesses.forCell(next.words, old.words, index)
    encodeValue(sink, models, base + BLOCK_MODELS.cellGuesses, type, type.read(next.words, index))
    sink.encodeBit(models, base + BLOCK_MODELS.moreCells, n + 1 < count ? 1 : 0)
  }
}

/** Fills `changed`, and returns how many cells have changed. */
function findChanges(type: GridChunkType, old: Int32Array, next: Int32Array): number {
  const { wordShift } = type
  const words = type.blank.length
  let count = 0
  for (let at = 0; at < words; at++) {
    if (old[at] === next[at]) continue
    for (let index = at << wordShift; index < (at + 1) << wordShift; index++)
      if (type.read(old, index) !== type.read(next, index)) changed[count++] = index
  }
  return count
}

/** Fills the picture of the changes, and returns how many of its cells are predicted wrongly. */
function drawPicture(type: GridChunkType, next: Int32Array, count: number): number {
  const { guesses } = type
  const { changes } = guesses
  changes.fill(UNCHANGED)
  for (let n = 0; n < count; n++) changes[changed[n] ?? 0] = type.read(next, changed[n] ?? 0)
  let misses = 0
  for (let index = changed[0] ?? 0; index < type.cells; index++) if (changes[index] !== guesses.predict(index)) misses++
  return misses
}

function encodePicture(sink: BitSink, models: ModelTable, base: number, type: GridChunkType): void {
  const { guesses } = type
  const { changes } = guesses
  let last = -1
  for (let index = changed[0] ?? 0; index < type.cells; index++) {
    if (changes[index] === guesses.predict(index)) continue
    encodeResidual(sink, models, base + BLOCK_MODELS.missGap, index - last)
    guesses.forMiss(index)
    encodeValue(sink, models, base + BLOCK_MODELS.missGuesses, type, changes[index] ?? 0)
    last = index
  }
  encodeResidual(sink, models, base + BLOCK_MODELS.missGap, 0)
}

function encodeValue(sink: BitSink, models: ModelTable, first: number, type: GridChunkType, value: number): void {
  const { guesses } = type
  for (let n = 0; n < guesses.count; n++) {
    const isRight = guesses.values[n] === value
    sink.encodeBit(models, first + n, isRight ? 1 : 0)
    if (isRight) return
  }
  sink.encodeDirect(value, type.bits)
  guesses.last = value
}
