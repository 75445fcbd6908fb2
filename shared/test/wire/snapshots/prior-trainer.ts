/** Finds the start values of bit models that make example frames smallest. */

import type { BitSink, ModelTable } from '../../../src/bytes/bit-model.ts'
import { assert, NetError } from '../../../src/errors/error.ts'
import {
  CONFIDENCES,
  EVEN_LEVEL,
  FRESH_CODE,
  levelProbability,
  makePrior,
  type Prior,
} from '../../../src/wire/snapshots/compression-prior.ts'

const MAX_MODELS = 65_536

/**
 * Computes a prior from example frames. Encode them with this object instead of a `RangeEncoder`, and call `endFrame`
 * after each.
 */
export class PriorTrainer implements BitSink {
  readonly #watched: ModelTable
  readonly #zeros: Uint32Array
  readonly #ones: Uint32Array
  /** For each bit model, the number of zeros and of ones in each frame that used it: zeros, ones, zeros, ones... */
  readonly #frames: number[][]

  constructor(models: ModelTable) {
    if (models.length > MAX_MODELS) {
      throw new NetError(
        'BAD_ARGUMENT',
        `there are ${models.length} models to train, but ${MAX_MODELS} are the most.`,
        'Give the game fewer fields, events or inputs.',
      )
    }
    this.#watched = models
    this.#zeros = new Uint32Array(models.length)
    this.#ones = new Uint32Array(models.length)
    this.#frames = Array.from({ length: models.length }, () => [])
  }

  /** Only counts the bit. The bit models stay unchanged. */
  encodeBit(models: ModelTable, index: number, bit: number): void {
    if (models !== this.#watched) return
    assert(index >= 0 && index < models.length, `a bit uses model ${index}, but there are ${models.length}`)
    const counts = bit === 0 ? this.#zeros : this.#ones
    counts[index] = (counts[index] ?? 0) + 1
  }

  encodeZeros(models: ModelTable, index: number, count: number): void {
    for (let n = 0; n < count; n++) this.encodeBit(models, index, 0)
  }

  encodeOnes(models: ModelTable, first: number, count: number): void {
    for (let n = 0; n < count; n++) this.encodeBit(models, first + n, 1)
  }

  encodeDirect(): void {
    // Nothing to learn: these bits are not compressed.
  }

  endFrame(): void {
    for (let i = 0; i < this.#frames.length; i++) {
      const zeros = this.#zeros[i] ?? 0
      const ones = this.#ones[i] ?? 0
      if (zeros + ones > 0) this.#frames[i]?.push(zeros, ones)
    }
    this.#zeros.fill(0)
    this.#ones.fill(0)
  }

  build(): Prior {
    const codes = new Uint16Array(this.#frames.length)
    for (let i = 0; i < codes.length; i++) codes[i] = bestCode(this.#frames[i] ?? [])
    return makePrior(codes)
  }
}

/**
 * Finds the best start value of one bit model. `counts` has the number of zeros and of ones in each frame that used it.
 */
function bestCode(counts: readonly number[]): number {
  let zeros = 0
  let ones = 0
  for (let i = 0; i < counts.length; i += 2) {
    zeros += counts[i] ?? 0
    ones += counts[i + 1] ?? 0
  }
  if (zeros + ones === 0) return FRESH_CODE
  const level = nearestLevel((ones + 0.4) / (zeros + ones + 0.8))
  const probability = levelProbability(level)
  let best = 0
  let bestBits = Number.POSITIVE_INFINITY
  for (let code = 0; code < CONFIDENCES.length; code++) {
    const confidence = CONFIDENCES[code] ?? 0
    // A bit model that was trained with few bits must still adapt quickly.
    if (confidence > zeros + ones) break
    const bits = codedBits(counts, probability, confidence)
    if (bits < bestBits) {
      bestBits = bits
      best = code
    }
  }
  return (level << 4) | best
}

function codedBits(counts: readonly number[], probability: number, confidence: number): number {
  const weight = confidence + 0.5
  let bits = 0
  for (let i = 0; i < counts.length; i += 2) {
    const zeros = counts[i] ?? 0
    const ones = counts[i + 1] ?? 0
    for (let k = 0; k < zeros; k++) bits -= Math.log2(((1 - probability) * weight + k) / (weight + k))
    for (let k = 0; k < ones; k++) bits -= Math.log2((probability * weight + k) / (weight + zeros + k))
  }
  return bits
}

function nearestLevel(probability: number): number {
  const level = Math.round(Math.log2(probability / (1 - probability)) * 8) + EVEN_LEVEL
  return Math.min(255, Math.max(0, level))
}
