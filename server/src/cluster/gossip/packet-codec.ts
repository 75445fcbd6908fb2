/**
 * Encodes and decodes memberlist's UDP packets, without encryption. A packet has one message, or several in a
 * `compound`. This content can be compressed, and a checksum (CRC) can be put before it. Decoding never throws, and
 * yields at most 64 kB of decompressed bytes and 255 messages per packet.
 *
 * Each part begins with its type byte. All numbers are big-endian.
 *
 *     compound    07, count u8, count lengths u16, messages
 *     compressed  09, map { Algo: 0, Buf: LZW of the content }
 *     CRC         0c, CRC-32 u32, the rest of the packet
 *     user        08, raw bytes
 *     others      type, map
 */
import { assert, crc32 } from '@tickmesh/shared/internal'
import { decompress } from './lzw.ts'
import { fieldsOf, readMessage, TYPE } from './message-codec.ts'
import type { Message } from './messages.ts'
import { PACKET_LIMITS, SerfMsgpackReader, writeSerfMsgpack } from './msgpack-serf.ts'

const MAX_DECOMPRESSED_BYTES = 65_536
const MAX_MESSAGES = 255
/**
 * How deep messages may be nested. Other members use two levels: a compressed message that contains several messages.
 */
const MAX_NESTING = 4
/** The most messages in one packet. Older versions of memberlist misread packets with more. */
const MAX_PARTS = 127
const CRC_BYTES = 5

type Refused = (reason: string) => void

export class PacketCodec {
  /** How many bytes a packet needs for each message, in addition to the message itself. */
  readonly perMessageBytes = 2
  /** Bytes for the header and the checksum of a packet. */
  readonly perPacketBytes = 2 + CRC_BYTES
  /** How many more decompressed bytes the current packet may have. */
  #budget = 0

  /** Returns all valid messages of a packet. Calls `refused` with a reason for each part that is left out. */
  read(packet: Uint8Array, refused: Refused): readonly Message[] {
    const messages: Message[] = []
    this.#budget = MAX_DECOMPRESSED_BYTES
    let body = packet
    if (packet[0] === TYPE.crc) {
      const said = packet.length > CRC_BYTES ? viewOf(packet).getUint32(1) : -1
      if (said !== crc32(packet, CRC_BYTES, packet.length)) {
        refused('crc')
        return messages
      }
      body = packet.subarray(CRC_BYTES)
    }
    this.#part(body, 0, messages, refused)
    return messages
  }

  #part(part: Uint8Array, nesting: number, into: Message[], refused: Refused): void {
    const type = part[0]
    if (type === undefined) return refused('empty')
    if (into.length >= MAX_MESSAGES) return refused('count')
    if (type === TYPE.compound || type === TYPE.compress) {
      if (nesting >= MAX_NESTING) return refused('nesting')
      if (type === TYPE.compound) return this.#compound(part, nesting, into, refused)
      const text = decompress(new SerfMsgpackReader(part, 1, PACKET_LIMITS).map(), this.#budget)
      if (typeof text === 'string') return refused(text)
      this.#budget -= text.length
      return this.#part(text, nesting + 1, into, refused)
    }
    if (type === TYPE.user) {
      into.push({ kind: 'user', bytes: part.slice(1) })
      return
    }
    if (type === TYPE.label) return refused('label')
    if (type > TYPE.dead && type !== TYPE.nack) return refused('type')
    const map = new SerfMsgpackReader(part, 1, PACKET_LIMITS).map()
    const message = map === undefined ? 'malformed' : readMessage(type, map)
    if (typeof message === 'string') return refused(message)
    into.push(message)
  }

  #compound(part: Uint8Array, nesting: number, into: Message[], refused: Refused): void {
    const count = part[1] ?? 0
    let at = 2 + count * 2
    if (at > part.length) return refused('truncated')
    for (let i = 0; i < count; i++) {
      const length = ((part[2 + i * 2] ?? 0) << 8) | (part[3 + i * 2] ?? 0)
      if (at + length > part.length) return refused('truncated')
      this.#part(part.subarray(at, at + length), nesting + 1, into, refused)
      at += length
    }
  }

  /** Encodes one message with its type byte, ready for `pack`. */
  encode(message: Message): Uint8Array {
    if (message.kind === 'user') {
      const bytes = new Uint8Array(message.bytes.length + 1)
      bytes[0] = TYPE.user
      bytes.set(message.bytes, 1)
      return bytes
    }
    const out: number[] = [TYPE[message.kind]]
    writeSerfMsgpack(out, fieldsOf(message))
    return Uint8Array.from(out)
  }

  /** Builds a packet from 1 to 127 encoded messages. Set `crc` only if the receiver understands checksums. */
  pack(messages: readonly Uint8Array[], crc: boolean): Uint8Array {
    assert(messages.length > 0 && messages.length <= MAX_PARTS, 'a packet holds 1 to 127 messages')
    const start = crc ? CRC_BYTES : 0
    const [only] = messages
    const head = messages.length === 1 ? 0 : 2 + messages.length * 2
    let length = start + head
    for (const message of messages) {
      // An empty message crashes older peers.
      assert(message.length > 0 && message.length <= 65_535, 'a message in a packet has 1 to 65535 bytes')
      length += message.length
    }
    const packet = new Uint8Array(length)
    let at = start + head
    if (only !== undefined && messages.length === 1) packet.set(only, at)
    else {
      packet[start] = TYPE.compound
      packet[start + 1] = messages.length
      for (const [index, message] of messages.entries()) {
        packet[start + 2 + index * 2] = message.length >> 8
        packet[start + 3 + index * 2] = message.length & 255
        packet.set(message, at)
        at += message.length
      }
    }
    if (crc) {
      packet[0] = TYPE.crc
      viewOf(packet).setUint32(1, crc32(packet, CRC_BYTES, packet.length))
    }
    return packet
  }
}

function viewOf(bytes: Uint8Array): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
}
