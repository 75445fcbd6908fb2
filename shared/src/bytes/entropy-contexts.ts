/**
 * Lists the bit models with which snapshots are compressed (see bit-model.ts), with start values for games that have no
 * trained `prior`.
 */
import { modelWord } from './bit-model.ts'
import { RESIDUAL_CONTEXTS, symbolContexts } from './residual-coder.ts'

/**
 * The start values are only guesses. So bit models begin as if they had seen only this many bits, and adapt quickly.
 */
const GUESS_SEEN = 2

export class EntropyContexts {
  readonly words: number[] = []

  get length(): number {
    return this.words.length
  }

  /** Adds a bit model for a bit that is 1 with about this probability. Returns its index. */
  flag(probability: number): number {
    return this.flags(1, probability)
  }

  /** Adds `count` bit models for bits that are 1 with about this probability. Returns the index of the first. */
  flags(count: number, probability: number): number {
    const first = this.words.length
    const word = modelWord(Math.min(0.99, probability), GUESS_SEEN)
    for (let n = 0; n < count; n++) this.words.push(word)
    return first
  }

  /**
   * Adds the bit models for a number that is usually 0 or small (see `encodeResidual`). `probability` is how often it
   * is not 0. Returns the index of the first.
   */
  residual(probability: number): number {
    const first = this.flag(probability)
    this.flags(RESIDUAL_CONTEXTS - 1, 0.5)
    return first
  }

  /** Adds the bit models for a number that always has `bits` bits. Returns the index of the first. */
  symbol(bits: number): number {
    return this.flags(symbolContexts(bits), 0.5)
  }
}
