/**
 * Writes messages as WebSocket frames directly to the socket, which is faster than the general code of `ws`. Each
 * message is copied, so the caller can reuse its bytes at once. Hot path: runs once per sent message.
 */
import type { Duplex } from 'node:stream'
import { writeAtOnce } from './direct-socket-write.ts'

const FINAL_BINARY = 0x82
const LENGTH_16 = 126
const LENGTH_64 = 127
/** If a frame up to this size has to go through the socket's stream, it goes as a string, which needs no new buffer. */
const MAX_STRING_BYTES = 16_000

export class WsFrameWriter {
  readonly #scratch = Buffer.allocUnsafeSlow(MAX_STRING_BYTES + 4)

  /**
   * `descriptor` is that of `descriptorOf(socket)`. Returns false if the socket has more unsent bytes than its high-water
   * mark.
   */
  write(socket: Duplex, descriptor: number, bytes: Uint8Array): boolean {
    const { length } = bytes
    const isString = length <= MAX_STRING_BYTES
    const frame = isString ? this.#scratch : Buffer.allocUnsafeSlow(length + 10)
    const start = writeHead(frame, length)
    const end = start + length
    frame.set(bytes, start)
    const sent = writeAtOnce(socket, descriptor, frame, end)
    if (sent === end) return true
    return isString
      ? socket.write(frame.toString('latin1', sent, end), 'latin1')
      : socket.write(frame.subarray(sent, end))
  }
}

/** Returns the length of the head. */
function writeHead(frame: Buffer, length: number): number {
  frame[0] = FINAL_BINARY
  if (length < LENGTH_16) {
    frame[1] = length
    return 2
  }
  if (length <= 0xffff) {
    frame[1] = LENGTH_16
    frame[2] = length >> 8
    frame[3] = length & 0xff
    return 4
  }
  frame[1] = LENGTH_64
  frame.writeBigUInt64BE(BigInt(length), 2)
  return 10
}
