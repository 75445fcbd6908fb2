/**
 * An adaptive binary range coder, similar to that of LZMA: the more likely a bit is, the less space it takes. The
 * decoder never throws, whatever the bytes are. Numbers have at most 30 bits, so that JavaScript engines store them as
 * small integers.
 */
import { type BitSink, LEARNING_RATES, MAX_SEEN, type ModelTable } from './bit-model.ts'

const WHOLE = 0x3fff_ffff
const TOP_BYTE = 1 << 22
/** The decoder reads this many bytes before it decodes the first bit. */
const LOOKAHEAD = 4

export class RangeEncoder implements BitSink {
  /** True if there was not enough space. The written bytes are then not valid. */
  overflowed = false
  #low = 0
  #range = WHOLE
  #bytes: Uint8Array = new Uint8Array(0)
  #first = 0
  #position = 0
  #limit = 0

  /** Starts a stream at `offset` of `bytes`, and never writes at or after `limit`. */
  start(bytes: Uint8Array, offset = 0, limit = bytes.length): void {
    this.#bytes = bytes
    this.#first = offset
    this.#position = offset
    this.#limit = limit < bytes.length ? limit : bytes.length
    this.#low = 0
    this.#range = WHOLE
    this.overflowed = false
  }

  /** Number of bytes that were written so far. Ending the stream takes up to one more byte. */
  get byteLength(): number {
    return this.#position - this.#first
  }

  encodeBit(models: ModelTable, index: number, bit: number): void {
    const word = models[index] ?? 0
    const rate = LEARNING_RATES[word & 1023] ?? 0
    const counted = (word & 1023) < MAX_SEEN ? word + 1 : word
    // The range is divided by probability: its upper part, of size `share`, stands for a 1, and the rest for a 0.
    const share = Math.imul(this.#range >>> 15, (word >>> 17) | 1)
    if (bit === 0) {
      models[index] = counted - (((Math.imul(word >>> 16, rate) + 511) >> 9) << 10)
      this.#range -= share
    } else {
      models[index] = counted + ((Math.imul(65535 - (word >>> 16), rate) >> 9) << 10)
      this.#add(this.#range - share)
      this.#range = share
    }
    if (this.#range < TOP_BYTE) this.#normalise()
  }

  /** Keeps the model's two parts and the range in local variables, so that each bit waits less for the one before it. */
  encodeZeros(models: ModelTable, index: number, count: number): void {
    const rates = LEARNING_RATES
    const word = models[index] ?? 0
    let probability = word >>> 10
    let seen = word & 1023
    let range = this.#range
    for (let n = 0; n < count; n++) {
      range = (range - Math.imul(range >>> 15, (probability >>> 7) | 1)) | 0
      probability = (probability - ((Math.imul(probability >>> 6, rates[seen] ?? 0) + 511) >> 9)) & 0x3f_ffff
      if (seen < MAX_SEEN) seen++
      if (range >= TOP_BYTE) continue
      this.#range = range
      this.#normalise()
      range = this.#range
    }
    this.#range = range
    models[index] = (probability << 10) | seen
  }

  encodeOnes(models: ModelTable, first: number, count: number): void {
    const rates = LEARNING_RATES
    let range = this.#range
    // A 1 moves `low` up by as much as the range shrinks. So the steps can be added at once, before bytes are written.
    for (let index = first; index < first + count; index++) {
      const word = (models[index] ?? 0) | 0
      const seen = word & 1023
      const learned = (Math.imul(65535 - (word >>> 16), rates[seen] ?? 0) >> 9) << 10
      models[index] = word + learned + (seen < MAX_SEEN ? 1 : 0)
      range = Math.imul(range >>> 15, (word >>> 17) | 1)
      if (range >= TOP_BYTE) continue
      this.#add(this.#range - range)
      this.#range = range
      this.#normalise()
      range = this.#range
    }
    this.#add(this.#range - range)
    this.#range = range
  }

  encodeDirect(value: number, bitCount: number): void {
    for (let left = bitCount < 32 ? bitCount : 32; left > 0;) {
      const count = left > 8 ? 8 : left
      left -= count
      this.#range >>>= count
      this.#add(Math.imul(this.#range, (value >>> left) & ((1 << count) - 1)))
      if (this.#range < TOP_BYTE) this.#normalise()
    }
  }

  /** Ends the stream, and returns the offset after its last byte. Call it only once. */
  finish(): number {
    if (this.#low > 0) {
      this.#add(TOP_BYTE - 1)
      if (this.#low >= TOP_BYTE) this.#put(this.#low >>> 22)
    }
    return this.#position
  }

  /** Adds to `low`. If the sum has more than 30 bits, the carry is added to the bytes that are already written. */
  #add(amount: number): void {
    const low = this.#low + amount
    if (low > WHOLE) this.#carry()
    this.#low = low & WHOLE
  }

  #carry(): void {
    let at = this.#position - 1
    while (at > this.#first && this.#bytes[at] === 255) this.#bytes[at--] = 0
    if (at >= this.#first) this.#bytes[at] = (this.#bytes[at] ?? 0) + 1
  }

  #normalise(): void {
    while (this.#range < TOP_BYTE) {
      this.#put(this.#low >>> 22)
      this.#low = (this.#low << 8) & WHOLE
      this.#range <<= 8
    }
  }

  #put(byte: number): void {
    if (this.#position < this.#limit) this.#bytes[this.#position++] = byte
    else this.overflowed = true
  }
}

export class RangeDecoder {
  #code = 0
  #range = WHOLE
  #bytes: Uint8Array = new Uint8Array(0)
  #position = 0
  #end = 0
  #last = 0

  /** Starts reading a stream of `length` bytes at `offset`. `bytes` must not change until the last bit is decoded. */
  start(bytes: Uint8Array, offset = 0, length = bytes.length - offset): void {
    this.#bytes = bytes
    this.#position = offset
    this.#end = Math.min(offset + length, bytes.length)
    this.#range = WHOLE
    this.#code = 0
    this.#last = 0
    for (let i = 0; i < LOOKAHEAD; i++) this.#shift()
  }

  /** How many bytes were missing, and read as zeros. Up to 4 are normal. With more, the stream is damaged. */
  get overrun(): number {
    return this.#position > this.#end ? this.#position - this.#end : 0
  }

  /**
   * Check this after the last bit. False if the stream is longer or shorter than an encoder would have made it, so it
   * is damaged.
   */
  get exact(): boolean {
    const overrun = this.#position - this.#end
    return overrun === LOOKAHEAD || overrun === LOOKAHEAD - 1
  }

  decodeBit(models: ModelTable, index: number): number {
    const word = models[index] ?? 0
    const rate = LEARNING_RATES[word & 1023] ?? 0
    const counted = (word & 1023) < MAX_SEEN ? word + 1 : word
    const share = Math.imul(this.#range >>> 15, (word >>> 17) | 1)
    const rest = this.#range - share
    let bit = 0
    if (this.#code < rest) {
      models[index] = counted - (((Math.imul(word >>> 16, rate) + 511) >> 9) << 10)
      this.#range = rest
    } else {
      models[index] = counted + ((Math.imul(65535 - (word >>> 16), rate) >> 9) << 10)
      this.#code -= rest
      this.#range = share
      bit = 1
    }
    if (this.#range < TOP_BYTE) this.#normalise()
    return bit
  }

  /** The reverse of `encodeDirect`. Returns an unsigned number. */
  decodeDirect(bitCount: number): number {
    let value = 0
    for (let left = bitCount < 32 ? bitCount : 32; left > 0;) {
      const count = left > 8 ? 8 : left
      left -= count
      this.#range >>>= count
      const max = (1 << count) - 1
      const quotient = (this.#code / this.#range) | 0
      const part = quotient < max ? quotient : max
      this.#code -= Math.imul(this.#range, part)
      value = (value << count) | part
      if (this.#range < TOP_BYTE) this.#normalise()
    }
    return value >>> 0
  }

  #normalise(): void {
    while (this.#range < TOP_BYTE) {
      this.#shift()
      this.#range <<= 8
    }
  }

  /**
   * Reads the next 8 bits. `code` starts with 30 bits: 3 bytes and 6 bits of the fourth. So the next 8 bits are always
   * the last 2 bits of one byte and the first 6 of the next.
   */
  #shift(): void {
    const next = this.#position < this.#end ? (this.#bytes[this.#position] ?? 0) : 0
    this.#position++
    this.#code = ((this.#code << 8) | ((this.#last << 6) & 0xff) | (next >>> 2)) & WHOLE
    this.#last = next
  }
}
