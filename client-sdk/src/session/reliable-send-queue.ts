/**
 * The game's messages to the server. They are kept until the server confirms them; over a new link the missing ones are
 * sent again, in order. Only some are sent before the server confirms earlier ones, so that inputs never wait behind
 * many messages.
 */
import { NetError } from '@tickmesh/shared'

/** At most this many messages are kept, of `MAX_KEPT_BYTES` in total. Beyond that, `keep` throws. */
const MAX_KEPT = 16_384
const MAX_KEPT_BYTES = 4_194_304
/** At most this many bytes are sent before the server confirms them, or one message. */
const AHEAD_BYTES = 12_288

export class ReliableSendQueue {
  /** How many messages the player had sent with the newest one, also from earlier pages. Only requests need it. */
  count = 0
  /** The messages that the server has not confirmed yet. `#confirmed` counts the earlier ones. */
  readonly #kept: Uint8Array[] = []
  #keptBytes = 0
  #confirmed: number
  /** How many of the kept messages were sent over the current link, and their size. */
  #sent = 0
  #sentBytes = 0
  #ahead: number

  /** The server has applied `confirmed` messages of this client, and lets it send `ahead` before it confirms them. */
  constructor(confirmed = 0, ahead = 0) {
    this.#confirmed = confirmed
    this.#ahead = ahead
  }

  /** Queues an encoded message. Throws TOO_FAST if too many wait already. */
  keep(bytes: Uint8Array): void {
    const { length } = this.#kept
    if (length >= MAX_KEPT || this.#keptBytes + bytes.length > MAX_KEPT_BYTES)
      throw new NetError('TOO_FAST', `${length} messages wait for the server already.`, 'Send less.')
    this.#kept.push(bytes)
    this.#keptBytes += bytes.length
    this.count = this.#confirmed + length + 1
  }

  /** Call this when the server has confirmed this client's first `count` messages. They are never sent again. */
  got(count: number): void {
    const confirmed = this.#kept.splice(0, Math.max(0, count - this.#confirmed))
    const bytes = sizeOf(confirmed)
    this.#confirmed += confirmed.length
    this.#keptBytes -= bytes
    this.#sent = Math.max(0, this.#sent - confirmed.length)
    this.#sentBytes = Math.max(0, this.#sentBytes - bytes)
  }

  /**
   * Continues on a new link. `count` is how many messages from this client the server has applied. The client keeps its
   * messages until `got` is called, because another server may take over and need them.
   */
  resume(count = 0, ahead = 0): void {
    this.#ahead = ahead
    this.#confirmed = Math.min(this.#confirmed, count)
    this.#sent = Math.min(this.#kept.length, count - this.#confirmed)
    this.#sentBytes = sizeOf(this.#kept.slice(0, this.#sent))
  }

  /** True if the server may lack messages: those not sent yet and, without a link, all that it has not confirmed. */
  isOwing(isLinked: boolean): boolean {
    return this.#kept.length > (isLinked ? this.#sent : 0)
  }

  /** True if the server has confirmed all messages. */
  get isEmpty(): boolean {
    return this.#kept.length === 0
  }

  /** Returns the messages to send now. */
  take(): readonly Uint8Array[] {
    const from = this.#sent
    while (this.#sent < this.#ahead) {
      const next = this.#kept[this.#sent]
      if (next === undefined || (this.#sent > 0 && this.#sentBytes + next.length > AHEAD_BYTES)) break
      this.#sent++
      this.#sentBytes += next.length
    }
    return this.#kept.slice(from, this.#sent)
  }

  /** Returns all messages that were not sent yet. Use this when the page ends, because there is no time to wait. */
  takeAll(): readonly Uint8Array[] {
    const rest = this.#kept.slice(this.#sent)
    this.#sent = this.#kept.length
    return rest
  }
}

function sizeOf(messages: readonly Uint8Array[]): number {
  return messages.reduce((sum, { length }) => sum + length, 0)
}
