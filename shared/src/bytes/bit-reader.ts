/**
 * Reads what BitWriter wrote. It never throws: reading past the end gives zeros, and sets `ok` of the ByteReader to
 * false.
 */
import { ByteReader } from './byte-reader.ts'

export class BitReader {
  #reader = new ByteReader()
  #bits = 0
  #count = 0

  start(reader: ByteReader): void {
    this.#reader = reader
    this.#bits = 0
    this.#count = 0
  }

  /** Returns the next `width` bits (0 to 32) as an unsigned number. */
  read(width: number): number {
    if (width <= 16) return this.#pull(width)
    const low = this.#pull(16)
    return (low | (this.#pull(width - 16) << 16)) >>> 0
  }

  /** Reads a last bit that writers leave out if it is 0. */
  readOptional(): boolean {
    return (this.#count > 0 || this.#reader.left > 0) && this.#pull(1) === 1
  }

  /** Returns whether the unused bits of the last byte are 0, as they must be. */
  finish(): boolean {
    return this.#bits === 0
  }

  #pull(width: number): number {
    while (this.#count < width) {
      this.#bits |= this.#reader.u8() << this.#count
      this.#count += 8
    }
    const value = this.#bits & ((1 << width) - 1)
    this.#bits >>>= width
    this.#count -= width
    return value
  }
}
