/**
 * Splits large datagrams into parts that every network path can carry, and joins them again. The receiver joins only
 * the newest message, because newer game state replaces older.
 *
 * Each part begins with four bytes:
 * - a marker (u8). A small message that begins with the same byte is sent as a part, too.
 * - the number of the message (u16, little-endian)
 * - a u8 with the index of the last part (high four bits) and of this part (low four bits)
 *
 * All parts but the last have the full size.
 */

/**
 * The largest datagram that is sent in one piece. With the headers of SCTP, DTLS, UDP and IPv6, it stays below 1,280
 * bytes, which every network path can carry.
 */
export const MAX_DATAGRAM_BYTES = 1_150

/** First byte of a part. No kind of message starts with it. */
const PART_MARKER = 0xff

const HEADER_BYTES = 4
const PART_BYTES = MAX_DATAGRAM_BYTES - HEADER_BYTES
const MAX_PARTS = 16
const GROUPS = 0x1_00_00

export const MAX_SPLIT_BYTES = MAX_PARTS * PART_BYTES

export class DatagramFragmenter {
  /** Called with each datagram to send. `bytes` are only valid during the call. */
  readonly #emit: (bytes: Uint8Array) => void
  readonly #part = new Uint8Array(MAX_DATAGRAM_BYTES)
  #group = GROUPS - 1

  constructor(emit: (bytes: Uint8Array) => void) {
    this.#emit = emit
  }

  /** Returns false and sends nothing if the message is too large. Send it on the reliable lane then. */
  send(bytes: Uint8Array): boolean {
    const length = bytes.length
    if (length <= MAX_DATAGRAM_BYTES && bytes[0] !== PART_MARKER) {
      this.#emit(bytes)
      return true
    }
    if (length > MAX_SPLIT_BYTES) return false
    this.#group = (this.#group + 1) % GROUPS
    const last = Math.ceil(length / PART_BYTES) - 1
    const part = this.#part
    part[0] = PART_MARKER
    part[1] = this.#group & 0xff
    part[2] = this.#group >> 8
    for (let index = 0; index <= last; index++) {
      const from = index * PART_BYTES
      const taken = Math.min(PART_BYTES, length - from)
      part[3] = (last << 4) | index
      part.set(bytes.subarray(from, from + taken), HEADER_BYTES)
      this.#emit(part.subarray(0, HEADER_BYTES + taken))
    }
    return true
  }
}

/**
 * Result of receiving a datagram. `message`: a message is complete and was delivered. `partial`: other parts of the
 * message are still missing, or this part is not needed any more. `malformed`: the datagram is invalid.
 */
export type ReassemblyResult = 'message' | 'partial' | 'malformed'

export class DatagramReassembler {
  /** Receives one whole message. `bytes` may be overwritten after the call. */
  readonly #deliver: (bytes: Uint8Array) => void
  /** Allocated when the first part arrives, because most links never receive a part. */
  #buffer: Uint8Array | undefined
  #group = -1
  #last = 0
  #lastLength = 0
  /** One bit for each part that has arrived. */
  #seen = 0
  #isDone = true

  constructor(deliver: (bytes: Uint8Array) => void) {
    this.#deliver = deliver
  }

  /** Handles one datagram. `datagram` is not used after the call. */
  receive(datagram: Uint8Array): ReassemblyResult {
    if (datagram[0] !== PART_MARKER) {
      this.#deliver(datagram)
      return 'message'
    }
    const length = datagram.length - HEADER_BYTES
    const place = datagram[3] ?? 0
    const last = place >> 4
    const index = place & 0x0f
    const isLast = index === last
    if (index > last || length <= 0 || length > PART_BYTES || (!isLast && length < PART_BYTES)) return 'malformed'
    const group = (datagram[1] ?? 0) | ((datagram[2] ?? 0) << 8)
    if (group !== this.#group) {
      const ahead = (group - this.#group + GROUPS) % GROUPS
      if (this.#group >= 0 && ahead >= GROUPS / 2) return 'partial'
      this.#begin(group, last)
    }
    const bit = 1 << index
    if (this.#isDone || (this.#seen & bit) !== 0) return 'partial'
    if (last !== this.#last) return 'malformed'
    return this.#keep(datagram, index, length)
  }

  #begin(group: number, last: number): void {
    this.#group = group
    this.#last = last
    this.#seen = 0
    this.#isDone = false
  }

  #keep(datagram: Uint8Array, index: number, length: number): ReassemblyResult {
    this.#buffer ??= new Uint8Array(MAX_SPLIT_BYTES)
    this.#buffer.set(datagram.subarray(HEADER_BYTES), index * PART_BYTES)
    this.#seen |= 1 << index
    if (index === this.#last) this.#lastLength = length
    if (this.#seen !== 2 ** (this.#last + 1) - 1) return 'partial'
    this.#isDone = true
    this.#deliver(this.#buffer.subarray(0, this.#last * PART_BYTES + this.#lastLength))
    return 'message'
  }
}
