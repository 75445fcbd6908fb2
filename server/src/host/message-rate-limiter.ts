/** Limits how much one connection sends. The game's own messages have limits of their own: see `ConnectionMessageQuota`. */
import { INPUT } from '@tickmesh/shared/internal'
import type { Limits } from '../connections/limits.ts'
import type { PerIpLimits } from '../connections/per-ip-limits.ts'
import { TokenBucket } from '../connections/token-bucket.ts'

/** How many inputs may be ignored at once, as a share of `messageBurst`. */
const SURPLUS_SHARE = 4

export class MessageRateLimiter {
  private readonly limits: Limits
  private readonly budget: PerIpLimits | undefined
  private readonly messages: TokenBucket
  private readonly bytes: TokenBucket
  /** Inputs that come too fast are ignored, up to this limit. */
  private readonly surplusInputs: TokenBucket

  constructor(limits: Limits, budget: PerIpLimits | undefined, nowMs: number) {
    this.limits = limits
    this.budget = budget
    this.messages = new TokenBucket(limits.messagesPerSecond, limits.messageBurst, nowMs)
    this.bytes = new TokenBucket(limits.bytesPerSecond, limits.byteBurst, nowMs)
    this.surplusInputs = new TokenBucket(limits.messagesPerSecond, limits.messageBurst * SURPLUS_SHARE, nowMs)
  }

  /** Touches the memory that `count` needs, so that the processor fetches it early. */
  prefetch(): boolean {
    return this.messages.lastMs === this.bytes.lastMs
  }

  /** Returns whether to handle a message, or else the text with which to drop its client. Hot path. */
  count(message: Uint8Array, wholeMs: number): boolean | string {
    const { limits } = this
    if (!this.messages.take(1, wholeMs)) {
      // After a stall of the network, many inputs arrive at once. They are too late to be used.
      if (message[0] === INPUT && this.surplusInputs.take(1, wholeMs)) return false
      return `you sent too much. Send at most ${limits.messagesPerSecond} messages per second.`
    }
    if (!this.bytes.take(message.length, wholeMs))
      return `you sent too much. Send at most ${limits.bytesPerSecond} bytes per second.`
    if (this.budget?.take(message.length, wholeMs) !== false) return true
    return `all connections from your address together send more than ${Math.max(1, limits.connectionsPerAddress * limits.addressShare)} connections may. Send less, or raise limits.addressShare of the server.`
  }
}
