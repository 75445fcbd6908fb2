/**
 * Allows an average rate, and a burst on top. Hot path: called several times per message. It counts thousandths of tokens
 * and whole milliseconds, because V8 stores small integers without allocating memory.
 */
export class TokenBucket {
  private thousandths = 0
  private perMs: number
  private readonly full: number
  /** When tokens were last added. */
  lastMs: number

  constructor(perSecond: number, burst: number, nowMs: number) {
    // `perMs` is in thousandths of a token, so it is the same number as the tokens per second.
    this.perMs = perSecond
    this.full = burst * 1000
    this.thousandths = this.full
    this.lastMs = Math.floor(nowMs)
  }

  /** Takes tokens. If there are too few, takes none and returns false. */
  take(amount: number, nowMs: number): boolean {
    this.fill(nowMs)
    const left = this.thousandths - amount * 1000
    if (left < 0) return false
    this.thousandths = left
    return true
  }

  /** True if there is nothing left to take. */
  isEmpty(nowMs: number): boolean {
    this.fill(nowMs)
    return this.thousandths <= 0
  }

  /** After how many ms `take` will succeed. */
  waitMs(amount: number, nowMs: number): number {
    this.fill(nowMs)
    return Math.max(0, (amount * 1000 - this.thousandths) / this.perMs)
  }

  /** Takes tokens even if there are too few. The bucket then stays empty for longer. */
  spend(amount: number): void {
    this.thousandths -= amount * 1000
  }

  setRate(perSecond: number, nowMs: number): void {
    this.fill(nowMs)
    this.perMs = perSecond
  }

  isFull(nowMs: number): boolean {
    this.fill(nowMs)
    return this.thousandths === this.full
  }

  private fill(nowMs: number): void {
    const now = Math.floor(nowMs)
    const elapsedMs = now - this.lastMs
    if (elapsedMs <= 0) return
    this.lastMs = now
    const filled = this.thousandths + elapsedMs * this.perMs
    this.thousandths = filled < this.full ? filled : this.full
  }
}

export interface MessageRates {
  readonly messagesPerSecond: number
  readonly messageBurst: number
  readonly bytesPerSecond: number
  readonly byteBurst: number
}

/** Allows a number and a size of messages per second, for one connection or one address. Hot path. */
export class MessageTokenBuckets {
  private readonly messages: TokenBucket
  private readonly bytes: TokenBucket

  /** Allows `times` as much as the rates say. */
  constructor(rates: MessageRates, times: number, nowMs: number) {
    this.messages = new TokenBucket(rates.messagesPerSecond * times, rates.messageBurst * times, nowMs)
    this.bytes = new TokenBucket(rates.bytesPerSecond * times, rates.byteBurst * times, nowMs)
  }

  /** Counts one message. Returns false if that is too much. */
  take(byteLength: number, nowMs: number): boolean {
    return this.messages.take(1, nowMs) && this.bytes.take(byteLength, nowMs)
  }

  /** True if the next message has to wait. */
  isEmpty(nowMs: number): boolean {
    return this.messages.isEmpty(nowMs) || this.bytes.isEmpty(nowMs)
  }

  /** Counts one message, also if it is larger than what is left. */
  spend(byteLength: number): void {
    this.messages.spend(1)
    this.bytes.spend(byteLength)
  }

  isFull(nowMs: number): boolean {
    return this.messages.isFull(nowMs) && this.bytes.isFull(nowMs)
  }
}
