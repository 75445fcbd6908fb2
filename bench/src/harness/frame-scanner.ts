/**
 * Splits a server's WebSocket stream into messages. It handles only unfragmented binary frames below 64 KiB, pings and
 * closes, which is all that the benches need. Complete frames are read without copying.
 */

const BINARY_FINAL = 0x82
const CLOSE_FINAL = 0x88
const PING_FINAL = 0x89
const LENGTH_16 = 126
const LENGTH_64 = 127

export interface ScannerHost {
  /**
   * Called with each message, which consists of `bytes[from]` to `bytes[to - 1]`. The bytes are valid only until the
   * callback returns.
   */
  onMessage(bytes: Uint8Array, from: number, to: number): void
  /** Called when the server closed the connection, or sent a frame that the scanner cannot read. */
  onEnd(why: string): void
}

export class FrameScanner {
  private rest = new Uint8Array(0)
  private readonly host: ScannerHost

  constructor(host: ScannerHost) {
    this.host = host
  }

  read(chunk: Uint8Array): void {
    let bytes = chunk
    if (this.rest.length > 0) {
      bytes = new Uint8Array(this.rest.length + chunk.length)
      bytes.set(this.rest)
      bytes.set(chunk, this.rest.length)
      this.rest = new Uint8Array(0)
    }
    let at = 0
    while (at < bytes.length) {
      const next = this.frame(bytes, at)
      if (next < 0) {
        this.rest = bytes.slice(at)
        return
      }
      at = next
    }
  }

  /** Reads the frame at offset `at`. Returns the offset after it, or -1 if it is incomplete. */
  private frame(bytes: Uint8Array, at: number): number {
    if (at + 2 > bytes.length) return -1
    const kind = bytes[at] ?? 0
    let length = (bytes[at + 1] ?? 0) & 127
    let start = at + 2
    if (length === LENGTH_16) {
      if (at + 4 > bytes.length) return -1
      length = ((bytes[at + 2] ?? 0) << 8) | (bytes[at + 3] ?? 0)
      start = at + 4
    } else if (length === LENGTH_64) {
      this.host.onEnd(
        'the server sent a frame of 64 KiB or more, which this scanner cannot read. Keep the messages of the benched game smaller.',
      )
      return bytes.length
    }
    const end = start + length
    if (end > bytes.length) return -1
    if (kind === BINARY_FINAL) this.host.onMessage(bytes, start, end)
    else if (kind === CLOSE_FINAL)
      this.host.onEnd(`closed: ${Buffer.from(bytes.slice(start, end)).toString('latin1').slice(2)}`)
    else if (kind !== PING_FINAL)
      this.host.onEnd(
        `the server sent a frame that starts with byte ${kind}, but the benches read only unfragmented binary frames, pings and closes.`,
      )
    return end
  }
}
