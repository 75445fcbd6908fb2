/**
 * A fast path for the WebSocket frames that games send most: whole, binary, unfragmented and masked. Such frames are
 * unmasked in place and delivered at once. Everything else, such as fragments, control frames and malformed bytes, goes
 * to the parser of `ws`. That parser then gets all bytes until its message is complete. Hot path: runs once per
 * received chunk.
 */

import type { SharedReadBuffer } from './shared-read-buffer.ts'

/** Length of the header of a masked frame with up to 125 payload bytes. */
export const SHORT_HEADER_BYTES = 6

const FINAL = 0x80
const FINAL_BINARY = 0x82
const MASKED = 0x80
const LENGTH_16 = 126
const LENGTH_64 = 127

/** Returns where the binary frame with a short header ends that begins at `at`, or -1 if there is no such header. */
export function shortFrameEnd(chunk: Buffer, at: number): number {
  const payload = (chunk[at + 1] ?? 0) - MASKED
  return chunk[at] === FINAL_BINARY && payload >= 0 && payload < LENGTH_16 ? at + SHORT_HEADER_BYTES + payload : -1
}

export interface FrameReceiver {
  /** `bytes` is only valid during the call. Returns false if the rest of the chunk must go to `ws`. */
  takeMessage(bytes: Uint8Array): boolean
  /** Gets the bytes for the parser of `ws`. They are only valid during the call. */
  passOn(chunk: Buffer): void
}

export class WsFrameReader {
  readonly #maxPayload: number
  readonly #receiver: FrameReceiver
  readonly #memory: SharedReadBuffer

  // The fields below track how far the parser of `ws` has read:
  /** Payload bytes of the parser's current frame that have not arrived yet. */
  #payloadLeft = 0
  /** The header of the parser's current frame, of which `#headerSeen` bytes have arrived. */
  readonly #header = new Uint8Array(14)
  #headerSeen = 0
  #inFragments = false

  /** `memory` is the read buffer that all sockets share. It also keeps reusable views of its bytes. */
  constructor(maxPayload: number, memory: SharedReadBuffer, receiver: FrameReceiver) {
    this.#memory = memory
    this.#maxPayload = maxPayload
    this.#receiver = receiver
  }

  get isBetweenMessages(): boolean {
    return this.#payloadLeft === 0 && this.#headerSeen === 0 && !this.#inFragments
  }

  read(chunk: Buffer, length = chunk.length): void {
    this.#memory.isInUse = true
    const at = this.isBetweenMessages ? this.#readWhole(chunk, length) : 0
    if (at < length) {
      const rest = chunk.subarray(at, length)
      this.#follow(rest)
      this.#receiver.passOn(rest)
    }
    this.#memory.isInUse = false
  }

  /** Delivers the frames at the start of the chunk that need no help from `ws`. Returns how many bytes they took. */
  #readWhole(chunk: Buffer, end: number): number {
    let at = 0
    while (end - at >= SHORT_HEADER_BYTES && chunk[at] === FINAL_BINARY) {
      const second = chunk[at + 1] ?? 0
      let length = second & ~MASKED
      if (second < MASKED || length === LENGTH_64) break
      let mask = at + 2
      if (length === LENGTH_16) {
        length = ((chunk[at + 2] ?? 0) << 8) | (chunk[at + 3] ?? 0)
        mask = at + 4
      }
      const start = mask + 4
      const next = start + length
      if (next > end || length > this.#maxPayload) break
      for (let i = 0; i < length; i++) chunk[start + i] = (chunk[start + i] ?? 0) ^ (chunk[mask + (i & 3)] ?? 0)
      at = next
      if (!this.#receiver.takeMessage(this.#memory.view(chunk, start, length))) break
    }
    return at
  }

  /** Tracks where frames end in the bytes that `ws` gets. After malformed bytes this is wrong, but `ws` closes then. */
  #follow(chunk: Buffer): void {
    const end = chunk.length
    let at = 0
    while (at < end) {
      if (this.#payloadLeft > 0) {
        const taken = Math.min(this.#payloadLeft, end - at)
        this.#payloadLeft -= taken
        at += taken
      } else {
        this.#followHeader(chunk[at] ?? 0)
        at++
      }
    }
  }

  #followHeader(byte: number): void {
    const header = this.#header
    header[this.#headerSeen++] = byte
    const second = header[1] ?? 0
    const short = second & ~MASKED
    const lengthBytes = short === LENGTH_16 ? 2 : short === LENGTH_64 ? 8 : 0
    if (this.#headerSeen < 2 || this.#headerSeen < 2 + lengthBytes + (second >= MASKED ? 4 : 0)) return
    this.#headerSeen = 0
    this.#payloadLeft = lengthBytes === 0 ? short : 0
    for (let at = 2; at < 2 + lengthBytes; at++) this.#payloadLeft = this.#payloadLeft * 256 + (header[at] ?? 0)
    const first = header[0] ?? 0
    const isData = (first & 0x0f) < 8
    if (isData) this.#inFragments = first < FINAL
  }
}
