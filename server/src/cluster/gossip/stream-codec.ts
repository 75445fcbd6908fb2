/**
 * Encodes and decodes memberlist's messages over TCP, without encryption. A message does not say how long it is. So the
 * reader gets all bytes received so far, and returns `more` until the message is complete.
 *
 * Each message begins with its type byte:
 *
 *     push/pull   06, map { Join, Nodes, UserStateLen }, Nodes maps of members, UserStateLen bytes
 *     user        08, map { UserMsgLen }, UserMsgLen bytes
 *     compressed  09, map { Algo: 0, Buf: LZW of one of these }
 *     ping, ack   00 or 02, map
 *     error       0d, map { Error }
 */

import { decompress } from './lzw.ts'
import { fieldsOf, fieldsOfState, readMessage, readState, TYPE } from './message-codec.ts'
import { MessageFieldReader } from './message-field-reader.ts'
import type { NodeState, StreamMessage } from './messages.ts'
import { type LegacyLimits, SerfMsgpackReader, writeSerfMsgpack } from './msgpack-serf.ts'

export interface StreamLimits {
  readonly maxNodes: number
  /**
   * The most bytes that a stream may have. A compressed stream must also keep to this limit after it was decompressed.
   */
  readonly maxBytes: number
}

const STREAM_LIMITS: StreamLimits = { maxNodes: 16_384, maxBytes: 8 * 1024 * 1024 }
const MAX_ERROR_BYTES = 1024
/** The most keys and values of a member in a list. Members have fewer today, but later versions may add fields. */
const ITEMS_PER_NODE = 64

/** `more`: the message is not complete yet. */
export type StreamRead =
  | { readonly kind: 'message'; readonly message: StreamMessage }
  | { readonly kind: 'more' }
  | { readonly kind: 'refused'; readonly reason: string }

type Refused = (reason: string) => void
const MORE: StreamRead = { kind: 'more' }

function no(reason: string): StreamRead {
  return { kind: 'refused', reason }
}

export class StreamCodec {
  readonly #limits: StreamLimits
  readonly #items: LegacyLimits

  constructor(limits = STREAM_LIMITS) {
    this.#limits = limits
    this.#items = { maxDepth: 4, maxItems: limits.maxNodes * ITEMS_PER_NODE, maxRawBytes: limits.maxBytes }
  }

  encode(message: StreamMessage): Uint8Array {
    const out: number[] = [TYPE[message.kind]]
    let tail: Uint8Array | undefined
    switch (message.kind) {
      case 'ping':
      case 'ack':
        writeSerfMsgpack(out, fieldsOf(message))
        break
      case 'user':
        tail = message.bytes
        writeSerfMsgpack(out, { UserMsgLen: tail.length })
        break
      case 'error':
        writeSerfMsgpack(out, { Error: message.error })
        break
      case 'pushPull':
        tail = message.userState
        writeSerfMsgpack(out, { Join: message.join, Nodes: message.nodes.length, UserStateLen: tail.length })
        for (const node of message.nodes) writeSerfMsgpack(out, fieldsOfState(node))
        break
    }
    const bytes = new Uint8Array(out.length + (tail?.length ?? 0))
    bytes.set(out)
    if (tail !== undefined) bytes.set(tail, out.length)
    return bytes
  }

  /** `bytes` has all that was received so far. `refused` gets the reason for each entry of a list that is left out. */
  read(bytes: Uint8Array, refused: Refused = () => {}): StreamRead {
    if (bytes.length > this.#limits.maxBytes) return no('size')
    if (bytes[0] !== TYPE.compress) return this.#message(bytes, refused)
    const reader = new SerfMsgpackReader(bytes, 1, this.#items)
    const text = decompress(reader.map(), this.#limits.maxBytes)
    if (typeof text === 'string') return reader.problem === 'more' ? MORE : no(text)
    const read = this.#message(text, refused)
    // A compressed message arrives as a whole. If its content ends too early, the rest will never come.
    return read.kind === 'more' ? no('truncated') : read
  }

  #message(bytes: Uint8Array, refused: Refused): StreamRead {
    const type = bytes[0]
    if (type === undefined) return MORE
    if (type === TYPE.label) return no('label')
    if (type !== TYPE.ping && type !== TYPE.ack && type !== TYPE.pushPull && type !== TYPE.user && type !== TYPE.error)
      return no('type')
    const reader = new SerfMsgpackReader(bytes, 1, this.#items)
    const map = reader.map()
    if (map === undefined) return reader.problem === 'more' ? MORE : no('malformed')
    if (type === TYPE.pushPull) return this.#pushPull(reader, new MessageFieldReader(map), refused)
    if (type === TYPE.user) return this.#user(reader, new MessageFieldReader(map))
    if (type === TYPE.error) {
      const fields = new MessageFieldReader(map)
      const error = fields.text('Error', MAX_ERROR_BYTES)
      return fields.sound ? { kind: 'message', message: { kind: 'error', error } } : no('malformed')
    }
    const message = readMessage(type, map)
    if (typeof message === 'string') return no(message)
    return message.kind === 'ping' || message.kind === 'ack' ? { kind: 'message', message } : no('type')
  }

  #pushPull(reader: SerfMsgpackReader, head: MessageFieldReader, refused: Refused): StreamRead {
    const join = head.flag('Join')
    const count = head.uint('Nodes')
    const stateBytes = head.uint('UserStateLen')
    if (!head.sound) return no('malformed')
    if (count > this.#limits.maxNodes) return no('count')
    if (stateBytes > this.#limits.maxBytes) return no('size')
    const nodes: NodeState[] = []
    for (let i = 0; i < count; i++) {
      const map = reader.map()
      if (map === undefined) return reader.problem === 'more' ? MORE : no('malformed')
      const node = readState(map)
      if (typeof node === 'string') refused(node)
      else nodes.push(node)
    }
    const userState = reader.take(stateBytes)?.slice()
    if (userState === undefined) return MORE
    return { kind: 'message', message: { kind: 'pushPull', join, nodes, userState } }
  }

  #user(reader: SerfMsgpackReader, head: MessageFieldReader): StreamRead {
    const length = head.uint('UserMsgLen')
    if (!head.sound) return no('malformed')
    if (length > this.#limits.maxBytes) return no('size')
    const bytes = reader.take(length)?.slice()
    return bytes === undefined ? MORE : { kind: 'message', message: { kind: 'user', bytes } }
  }
}
