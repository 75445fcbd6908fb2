/**
 * Random numbers that are the same on every machine: a hash, and a sequence from a seed. Do not use them for secrets.
 */

import { hashFinishSigned, hashStep } from '../bytes/hash.ts'
import { NetError } from '../errors/error.ts'

const TWO_32 = 4294967296

/**
 * Mixes four 32-bit integers into one unsigned 32-bit integer. Fractions are cut off, and larger numbers are taken
 * modulo 2^32. This is Austin Appleby's MurmurHash3_x86_32 of the 16 bytes of the integers, little-endian, with seed 0.
 * @internal
 */
export function hash32(a: number, b: number, c: number, d: number): number {
  return hashFinishSigned(hashStep(hashStep(hashStep(hashStep(0, a), b), c), d), 16) >>> 0
}

/**
 * A random number from 0 up to, but not including, 1. It depends only on the arguments: the public seed, the tick, the
 * id of the entity, and how many numbers that entity has drawn in this tick.
 * @internal
 */
export function hashRandom(seed: number, tick: number, entity: number, count: number): number {
  return hash32(seed, tick, entity, count) / TWO_32
}

/** The position in a sequence of random numbers: four 32-bit words. */
export type RandomState = readonly [number, number, number, number]

/**
 * A sequence of random numbers from a seed. Source: sfc32 by Chris Doty-Humphrey (PractRand), seeded with `hash32`. It
 * repeats after 2^32 numbers at the earliest.
 */
export class SeededRandom {
  #a = 0
  #b = 0
  #c = 0
  #counter = 1

  /** `seed` is taken modulo 2^32. */
  constructor(seed: number) {
    this.#a = hash32(seed, 0, 0, 0) | 0
    this.#b = hash32(seed, 1, 0, 0) | 0
    this.#c = hash32(seed, 2, 0, 0) | 0
    for (let i = 0; i < 12; i++) this.uint32()
  }

  /** The next whole number, from 0 to 2^32 - 1. */
  uint32(): number {
    const sum = (this.#a + this.#b + this.#counter) | 0
    this.#counter = (this.#counter + 1) | 0
    this.#a = this.#b ^ (this.#b >>> 9)
    this.#b = (this.#c + (this.#c << 3)) | 0
    this.#c = (((this.#c << 21) | (this.#c >>> 11)) + sum) | 0
    return sum >>> 0
  }

  /** The next number, from 0 up to, but not including, 1. */
  next(): number {
    return this.uint32() / TWO_32
  }

  /** The next whole number from `min` to `max`, both included. */
  int(min: number, max: number): number {
    const range = max - min + 1
    if (!Number.isSafeInteger(min) || !Number.isSafeInteger(max) || range < 1 || range > TWO_32) {
      throw new NetError(
        'BAD_ARGUMENT',
        `int(${min}, ${max}) needs whole numbers, min <= max, and at most 2^32 values.`,
        'Correct the range.',
      )
    }
    return min + Math.floor(this.next() * range)
  }

  /** The current position in the sequence. Pass it to `restore` to draw the same numbers again. */
  state(): RandomState {
    return [this.#a, this.#b, this.#c, this.#counter]
  }

  restore(state: RandomState): void {
    this.#a = state[0] | 0
    this.#b = state[1] | 0
    this.#c = state[2] | 0
    this.#counter = state[3] | 0
  }
}
