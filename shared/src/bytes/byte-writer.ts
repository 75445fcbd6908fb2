/**
 * Writes numbers into the caller's bytes, least significant byte first. If the space runs out, `ok` becomes false until
 * the next `start`.
 */
export class ByteWriter {
  /** False if something did not fit. The written bytes are then not valid. */
  ok = true
  position = 0
  #bytes: Uint8Array = new Uint8Array(0)
  #limit = 0
  readonly #float = new DataView(new ArrayBuffer(8))

  /** Starts writing at `offset`, and never writes at or after `limit`. */
  start(bytes: Uint8Array, offset = 0, limit = bytes.length): this {
    this.#bytes = bytes
    this.position = offset
    this.#limit = limit < bytes.length ? limit : bytes.length
    this.ok = true
    return this
  }

  u8(value: number): void {
    if (this.position < this.#limit) this.#bytes[this.position++] = value
    else this.ok = false
  }

  u16(value: number): void {
    this.u8(value)
    this.u8(value >>> 8)
  }

  /** Writes an unsigned 32-bit number in 1 to 5 bytes, with seven bits in each. */
  varint(value: number): void {
    let rest = value >>> 0
    while (rest > 127) {
      this.u8((rest & 127) | 128)
      rest >>>= 7
    }
    this.u8(rest)
  }

  /** Writes a signed 32-bit number in 1 to 5 bytes. Numbers close to 0 are short (zigzag). */
  signedVarint(value: number): void {
    this.varint((value << 1) ^ (value >> 31))
  }

  u32(value: number): void {
    this.u16(value)
    this.u16(value >>> 16)
  }

  f64(value: number): void {
    this.#float.setFloat64(0, value, true)
    this.u32(this.#float.getUint32(0, true))
    this.u32(this.#float.getUint32(4, true))
  }

  /** Copies the bytes of `source` from `from` up to, but not including, `to`. If they do not fit, nothing is copied. */
  raw(source: Uint8Array, from = 0, to = source.length): void {
    const length = to - from
    if (length > this.#limit - this.position) {
      this.ok = false
      return
    }
    for (let i = 0; i < length; i++) this.#bytes[this.position + i] = source[from + i] ?? 0
    this.position += length
  }
}
