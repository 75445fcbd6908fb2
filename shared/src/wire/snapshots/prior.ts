/**
 * Priors: trained start values for the bit models (probabilities) with which snapshots are compressed. A game's
 * definition contains its prior as a text. Reading it uses only + - * / and square roots, so that every engine gets the
 * same values.
 */
import { FULL_TEXTS } from '#texts'
import { assert, NetError } from '../../error.ts'
import { wrong } from '../../game/checks.ts'
import { type BitSink, MAX_SEEN, type ModelTable, modelWord } from '../bytes/bit-model.ts'
import { hashText } from '../bytes/hash.ts'

/** Raise this when priors from older versions cannot be used any more. */
const PRIOR_VERSION = 1

export interface Prior {
  /** Start values of the bit models. Each frame works on a copy. */
  readonly models: ModelTable
  /** A 32-bit hash of the prior, which must be the same on client and server. */
  readonly hash: number
  readonly text: string
}

const DIGITS = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_'
/**
 * At first, a bit model adapts as if it had already seen this many bits: the more, the slower. A prior stores an index
 * in this list.
 */
const CONFIDENCES = [0, 1, 2, 3, 4, 6, 9, 14, 20, 30, 45, 70, 100, 140, 190, MAX_SEEN] as const
/** A prior stores each probability as a number from 0 to 255. This one stands for 1/2. */
const EVEN_LEVEL = 128
/** For bit models that did not occur in training: the probability 1/2, and fast adaptation. */
const FRESH_CODE = EVEN_LEVEL * 16 + 1
const MAX_MODELS = 65_536
const REMEDY = 'Train the prior again for this game, and commit its text unchanged.'

function levelProbability(level: number): number {
  const eighth = Math.sqrt(Math.sqrt(Math.sqrt(2)))
  let odds = 1
  for (let i = EVEN_LEVEL; i < level; i++) odds *= eighth
  for (let i = EVEN_LEVEL; i > level; i--) odds /= eighth
  return odds / (1 + odds)
}

function nearestLevel(probability: number): number {
  const level = Math.round(Math.log2(probability / (1 - probability)) * 8) + EVEN_LEVEL
  return Math.min(255, Math.max(0, level))
}

function makePrior(codes: Uint16Array): Prior {
  const models = new Uint32Array(codes.length)
  let body = ''
  for (let i = 0; i < codes.length; i++) {
    const code = codes[i] ?? 0
    models[i] = modelWord(levelProbability(code >>> 4), CONFIDENCES[code & 15] ?? 0)
    body += (DIGITS[code >>> 6] ?? '') + (DIGITS[code & 63] ?? '')
  }
  const hash = hashText(`${PRIOR_VERSION}.${body}`)
  return { models, hash, text: `${PRIOR_VERSION}.${hash.toString(16).padStart(8, '0')}.${body}` }
}

/** A prior as it is without any training: for each bit, 0 and 1 are equally likely. */
export function blankPrior(modelCount: number): Prior {
  return makePrior(new Uint16Array(modelCount).fill(FRESH_CODE))
}

/**
 * Reads the text of a prior. Throws BAD_DEFINITION if it is damaged, has another version, or does not contain
 * `modelCount` bit models. Then it was usually trained for another game definition.
 */
export function parsePrior(text: string, modelCount: number): Prior {
  const [version, hash, body] = text.split('.')
  if (version !== String(PRIOR_VERSION)) {
    throw wrong(
      FULL_TEXTS && [
        `the prior has version ${version?.slice(0, 8)}, but this build reads version ${PRIOR_VERSION}.`,
        REMEDY,
      ],
    )
  }
  const length = body === undefined ? 0 : body.length
  if (body === undefined || length !== modelCount * 2) {
    throw wrong(FULL_TEXTS && [`the prior has ${length / 2} models, but the game needs ${modelCount}.`, REMEDY])
  }
  const codes = new Uint16Array(modelCount)
  for (let i = 0; i < modelCount; i++) {
    const high = DIGITS.indexOf(body.charAt(2 * i))
    const low = DIGITS.indexOf(body.charAt(2 * i + 1))
    if (high < 0 || low < 0) throw wrong(FULL_TEXTS && [`the prior has an invalid character in model ${i}.`, REMEDY])
    codes[i] = high * 64 + low
  }
  const prior = makePrior(codes)
  if (prior.text !== text) {
    throw wrong(
      FULL_TEXTS && [
        `the prior is damaged: its hash is ${prior.hash.toString(16)}, but its text says ${hash?.slice(0, 8)}.`,
        REMEDY,
      ],
    )
  }
  return prior
}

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
