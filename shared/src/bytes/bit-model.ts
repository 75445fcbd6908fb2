/**
 * A bit model estimates how likely the next bit is a 1. The range coder compresses snapshots with many of them, and
 * corrects a model after each bit. A model is a 32-bit word: the probability in the high 22 bits, and in the low 10 a
 * count of the bits that were coded with it.
 */
import { FULL_TEXTS } from '#texts'
import { usageError } from '../errors/usage-error.ts'

/** Bit models. Reset them before each snapshot. */
export type ModelTable = Uint32Array

/** The count in a bit model stops here. With a higher count, the model would adapt too slowly. */
export const MAX_SEEN = 255

/**
 * A new bit model: 0 and 1 are equally likely. Its count starts at 1 instead of 0, because this makes snapshots
 * smaller.
 */
export const FRESH_MODEL = 0x8000_0001

/**
 * How much one bit changes a bit model, in 1/32768. The index is the number of bits that the model has already seen.
 */
export const LEARNING_RATES: Int32Array = Int32Array.from({ length: 1024 }, (_, seen) =>
  Math.round(32768 / (Math.min(seen, MAX_SEEN) + 1.5)),
)

/** `probability` is that of a 1. The higher `seen` is (0 to MAX_SEEN), the less new bits change the model. */
export function modelWord(probability: number, seen: number): number {
  // A client has the same bit models as its server, which checks them.
  if (FULL_TEXTS && !(probability > 0 && probability < 1 && Number.isInteger(seen) && seen >= 0 && seen <= MAX_SEEN)) {
    throw usageError('OUT_OF_RANGE', 'a bit model', [
      `a model cannot have the probability ${probability} and the count ${seen}.`,
      `Use a probability above 0 and below 1, and a whole count from 0 to ${MAX_SEEN}.`,
    ])
  }
  const scaled = Math.min(0x3f_ffff, Math.max(1, Math.floor(probability * 0x40_0000)))
  return scaled * 1024 + seen
}

export function modelProbability(word: number): number {
  return (word >>> 10) / 0x40_0000
}

export function freshModels(count: number): ModelTable {
  return new Uint32Array(count).fill(FRESH_MODEL)
}

export interface BitSink {
  /**
   * Encodes a bit, and adapts the bit model `models[index]` to it. A 0 takes slightly less space, so use it for the
   * more likely case.
   */
  encodeBit(models: ModelTable, index: number, bit: number): void
  /** Does the same as `count` calls of `encodeBit` with a 0. */
  encodeZeros(models: ModelTable, index: number, count: number): void
  /** Does the same as `encodeBit` with a 1 for each of the `count` bit models from `first` on. */
  encodeOnes(models: ModelTable, first: number, count: number): void
  /** Writes the low `bitCount` bits (0 to 32) of `value` without compression. */
  encodeDirect(value: number, bitCount: number): void
}
