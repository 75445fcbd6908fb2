/** Gossip over TCP: one request and one answer per connection. Anyone can send a request, so it must be shorter. */
import { connect, type Socket } from 'node:net'
import { ENCRYPTED_STREAM, type Keyring, STREAM_HEADER_BYTES } from './keyring.ts'

/** Enough for a list of about 5,000 members. */
const MAX_REQUEST_BYTES = 2 * 1024 * 1024
const MAX_ANSWER_BYTES = 20 * 1024 * 1024

export type StreamFailure = 'undecryptable' | 'limited'
/** `closed`: there was no connection. `silent`: the time was over. `failed`: the connection ended before. */
type Answer = Uint8Array | StreamFailure | 'closed' | 'silent' | 'failed'

/** Collects and decrypts the data of one connection. */
export class GossipStream {
  readonly #keyring: Keyring
  readonly #maxBytes: number
  #bytes: Buffer = Buffer.alloc(0)
  #length = 0

  constructor(keyring: Keyring, maxBytes = MAX_REQUEST_BYTES) {
    this.#keyring = keyring
    this.#maxBytes = maxBytes
  }

  /**
   * Adds data, and returns the decrypted message, or `more` if it is not complete yet. Unencrypted messages do not say
   * how long they are. So without a key, each call returns all data that has arrived so far.
   */
  take(bytes: Uint8Array): Uint8Array | 'more' | StreamFailure {
    if (this.#length + bytes.length > this.#maxBytes) return 'limited'
    this.#append(bytes)
    const all = this.#bytes.subarray(0, this.#length)
    if (!this.#keyring.encrypts) return all
    if (all[0] !== ENCRYPTED_STREAM) return 'undecryptable'
    if (all.length < STREAM_HEADER_BYTES) return 'more'
    const end = STREAM_HEADER_BYTES + all.readUInt32BE(1)
    if (end > this.#maxBytes) return 'limited'
    if (all.length < end) return 'more'
    return this.#keyring.openStream(all.subarray(0, end)) ?? 'undecryptable'
  }

  #append(bytes: Uint8Array): void {
    const length = this.#length + bytes.length
    if (length > this.#bytes.length) {
      const grown = Buffer.alloc(Math.max(length, this.#bytes.length * 2, 4096))
      grown.set(this.#bytes.subarray(0, this.#length))
      this.#bytes = grown
    }
    this.#bytes.set(bytes, this.#length)
    this.#length = length
  }
}

/**
 * Sends a request, and passes the whole answer to `done`, or why there is none, with the error of the connection. `done`
 * is called once, and never before this function has returned.
 */
export function exchangeGossip(
  to: { readonly host: string; readonly port: number },
  request: Uint8Array,
  keyring: Keyring,
  timeoutMs: number,
  done: (answer: Answer, error: string | undefined) => void,
): Socket {
  const stream = new GossipStream(keyring, MAX_ANSWER_BYTES)
  const socket = connect({ host: to.host, port: to.port, noDelay: true })
  let result: Answer = 'closed'
  let reason: string | undefined
  const deadline = setTimeout(() => {
    if (result === 'failed') result = 'silent'
    socket.destroy()
  }, timeoutMs)
  socket.on('error', (error) => {
    reason = error.message
    // Without encryption, an answer is complete only if the other side closes the connection without an error.
    if (!keyring.encrypts && result !== 'closed') result = 'failed'
  })
  socket.on('connect', () => {
    result = 'failed'
    socket.write(keyring.sealStream(request))
  })
  socket.on('data', (bytes: Buffer) => {
    const read = stream.take(bytes)
    if (read === 'more') return
    result = read
    // An encrypted message says how long it is, so it is complete now.
    if (keyring.encrypts || typeof read === 'string') socket.destroy()
  })
  socket.on('close', () => {
    clearTimeout(deadline)
    done(result, reason)
  })
  return socket
}
