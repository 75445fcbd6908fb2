/**
 * Reads what ByteWriter wrote, including invalid bytes from the network. It never throws: reading past the end gives 0
 * and sets `ok` to false, so the caller can read everything first and check `ok` once.
 */
const EMPTY: Uint8Array = new Uint8Array(0)

export class ByteReader {
  /** False after reading past the end, or a number in an invalid form. */
  ok = true
  position = 0
  #bytes: Uint8Array = EMPTY
  #end = 0
  readonly #float = new DataView(new ArrayBuffer(8))

  /** Starts reading at `offset`. `bytes` must not change until everything is read. */
  start(bytes: Uint8Array, offset = 0, length = bytes.length - offset): this {
    this.#bytes = bytes
    this.position = offset
    this.#end = Math.min(offset + length, bytes.length)
    this.ok = true
    return this
  }

  get left(): number {
    return this.position < this.#end ? this.#end - this.position : 0
  }

  u8(): number {
    if (this.position < this.#end) return this.#bytes[this.position++] ?? 0
    this.ok = false
    return 0
  }

  u16(): number {
    if (!this.#has(2)) return 0
    const low = this.u8()
    return low | (this.u8() << 8)
  }

  u32(): number {
    if (!this.#has(4)) return 0
    const low = this.u16()
    return (low | (this.u16() << 16)) >>> 0
  }

  /**
   * Reads an unsigned 32-bit number of 1 to 5 bytes. Each number has only one valid form: if it is too long or exceeds
   * 32 bits, `ok` becomes false.
   */
  varint(): number {
    let value = 0
    for (let shift = 0; shift < 35; shift += 7) {
      const byte = this.u8()
      value |= (byte & 127) << shift
      if (byte < 128) {
        if (this.ok && !(byte === 0 && shift > 0) && !(shift === 28 && byte > 15)) return value >>> 0
        break
      }
    }
    this.ok = false
    return 0
  }

  signedVarint(): number {
    const zigzag = this.varint()
    return (zigzag >>> 1) ^ -(zigzag & 1)
  }

  /** Checks that `length` bytes are left. If not, no further read succeeds. */
  #has(length: number): boolean {
    if (length >= 0 && length <= this.#end - this.position) return true
    this.ok = false
    this.position = this.#end
    return false
  }

  /** The result can be NaN or infinite. */
  f64(): number {
    if (!this.#has(8)) return 0
    this.#float.setUint32(0, this.u32(), true)
    this.#float.setUint32(4, this.u32(), true)
    return this.#float.getFloat64(0, true)
  }

  /** Returns a view of the next `length` bytes, not a copy. Empty if there are fewer. */
  raw(length: number): Uint8Array {
    if (!this.#has(length)) return EMPTY
    this.position += length
    return this.#bytes.subarray(this.position - length, this.position)
  }
}
