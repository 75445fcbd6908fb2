/** Writes WebSocket frames that are valid or wrong in one way, and reads the frames that a server sends. */

export const TEXT = 1
const BINARY = 2
const CLOSE = 8
export const PING = 9

export interface FrameTricks {
  readonly opcode?: number
  readonly masked?: boolean
  /** Declares this length in the frame's header, instead of the payload's real length. */
  readonly declared?: bigint
}

const MASK = [0x5a, 0x13, 0xc4, 0x77] as const

export function frameOf(payload: Uint8Array, tricks: FrameTricks = {}): Buffer {
  const { opcode = BINARY, masked = true } = tricks
  const declared = tricks.declared ?? BigInt(payload.length)
  const lengthBytes = declared < 126n ? 0 : declared < 65_536n ? 2 : 8
  const frame = Buffer.alloc(2 + lengthBytes + (masked ? 4 : 0) + payload.length)
  frame[0] = 0x80 | opcode
  const short = lengthBytes === 0 ? Number(declared) : lengthBytes === 2 ? 126 : 127
  frame[1] = (masked ? 0x80 : 0) | short
  if (lengthBytes === 2) frame.writeUInt16BE(Number(declared), 2)
  else if (lengthBytes === 8) frame.writeBigUInt64BE(declared, 2)
  let at = 2 + lengthBytes
  if (masked) for (const byte of MASK) frame[at++] = byte
  for (let i = 0; i < payload.length; i++) frame[at + i] = (payload[i] ?? 0) ^ (masked ? (MASK[i & 3] ?? 0) : 0)
  return frame
}

export interface FrameListener {
  /** Called with the payload of each binary message. The bytes are valid only until the callback returns. */
  onMessage(bytes: Uint8Array): void
  onClose(code: number, text: string): void
}

/**
 * Splits the bytes from a server into WebSocket frames. It expects frames that are neither masked nor fragmented, as
 * servers send them.
 */
export class FrameFinder {
  private rest: Buffer = Buffer.alloc(0)
  private readonly listener: FrameListener

  constructor(listener: FrameListener) {
    this.listener = listener
  }

  read(chunk: Buffer): void {
    const bytes = this.rest.length === 0 ? chunk : Buffer.concat([this.rest, chunk])
    let at = 0
    for (;;) {
      const next = this.frame(bytes, at)
      if (next < 0) break
      at = next
    }
    this.rest = Buffer.from(bytes.subarray(at))
  }

  /** Reads the frame at offset `at`. Returns the offset after it, or -1 if it is incomplete. */
  private frame(bytes: Buffer, at: number): number {
    if (at + 2 > bytes.length) return -1
    const short = (bytes[at + 1] ?? 0) & 127
    const lengthBytes = short === 126 ? 2 : short === 127 ? 8 : 0
    const start = at + 2 + lengthBytes
    if (start > bytes.length) return -1
    const length =
      lengthBytes === 2 ? bytes.readUInt16BE(at + 2) : lengthBytes === 8 ? Number(bytes.readBigUInt64BE(at + 2)) : short
    const end = start + length
    if (end > bytes.length) return -1
    const opcode = (bytes[at] ?? 0) & 15
    const payload = bytes.subarray(start, end)
    if (opcode === BINARY) this.listener.onMessage(payload)
    else if (opcode === CLOSE)
      this.listener.onClose(length >= 2 ? payload.readUInt16BE(0) : 1005, payload.subarray(2).toString('utf8'))
    return end
  }
}
