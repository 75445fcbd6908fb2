/** Limits the game's messages that wait to be applied: those of one address, or of all together. */

/** At most this many messages of all clients together may wait. */
const MAX_MESSAGES = 524_288
/** At most this many bytes of messages of all clients together may wait. */
const MAX_BYTES = 134_217_728

export class MessageBacklogLimit {
  private readonly maxMessages: number
  private readonly maxBytes: number
  /** The count of all addresses, if this is the count of a single address. */
  private readonly all: MessageBacklogLimit | undefined
  private messages = 0
  private bytes = 0

  constructor(maxMessages = MAX_MESSAGES, maxBytes = MAX_BYTES, all?: MessageBacklogLimit) {
    this.maxMessages = maxMessages
    this.maxBytes = maxBytes
    this.all = all
  }

  get isEmpty(): boolean {
    return this.messages === 0
  }

  /** Counts a message. Returns false if too many wait already. */
  add(byteLength: number): boolean {
    if (this.messages >= this.maxMessages || this.bytes + byteLength > this.maxBytes) return false
    if (this.all?.add(byteLength) === false) return false
    this.messages++
    this.bytes += byteLength
    return true
  }

  remove(byteLength: number): void {
    this.all?.remove(byteLength)
    this.messages--
    this.bytes -= byteLength
  }
}
