/** Splits a stream from another shard into frames. A frame is a uint32 length (big-endian), then that many bytes. */
import { MAX_ENVELOPE_BYTES } from './peer-codec.ts'

export class FrameDecoder {
  #parts: Buffer[] = []
  #length = 0

  /** Calls `whole` for each frame that is now complete. Returns false if a frame is too long. */
  take(bytes: Buffer, whole: (frame: Uint8Array) => void): boolean {
    this.#parts.push(bytes)
    this.#length += bytes.length
    while (this.#length >= 4) {
      const size = this.#peek()
      if (size > MAX_ENVELOPE_BYTES) return false
      if (this.#length < 4 + size) return true
      const all = this.#joined()
      const rest = all.subarray(4 + size)
      this.#parts = rest.length > 0 ? [rest] : []
      this.#length = rest.length
      whole(all.subarray(4, 4 + size))
    }
    return true
  }

  #peek(): number {
    const [first] = this.#parts
    return first !== undefined && first.length >= 4 ? first.readUInt32BE() : this.#joined().readUInt32BE()
  }

  #joined(): Buffer {
    const [first] = this.#parts
    if (this.#parts.length === 1 && first !== undefined) return first
    const all = Buffer.concat(this.#parts)
    this.#parts = [all]
    return all
  }
}
