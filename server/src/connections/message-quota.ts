/** What one connection may do with the game's messages: how many may wait, and how fast they are applied. */
import type { MessageQuota } from '../room/messages/message-inbox.ts'
import type { Limits } from './limits.ts'
import type { PerIpLimits } from './per-ip-limits.ts'
import { MessageTokenBuckets } from './token-bucket.ts'

export class ConnectionMessageQuota implements MessageQuota {
  readonly maxMessages: number
  readonly maxBytes: number
  private readonly budget: PerIpLimits | undefined
  private readonly pace: MessageTokenBuckets

  constructor(limits: Limits, budget: PerIpLimits | undefined, nowMs: number) {
    this.maxMessages = limits.maxWaitingMessages
    this.maxBytes = limits.maxWaitingBytes
    this.budget = budget
    // As many as may wait are applied without a break, so that a level or a drawing arrives soon.
    const { messagesPerSecond, bytesPerSecond } = limits
    const bursts = { messageBurst: this.maxMessages, byteBurst: this.maxBytes }
    this.pace = new MessageTokenBuckets({ messagesPerSecond, bytesPerSecond, ...bursts }, 1, nowMs)
  }

  keep(byteLength: number): boolean {
    return this.budget?.waiting.add(byteLength) !== false
  }

  release(byteLength: number): void {
    this.budget?.waiting.remove(byteLength)
  }

  apply(byteLength: number, nowMs: number): boolean {
    const { pace, budget } = this
    if (pace.isEmpty(nowMs) || budget?.pace.isEmpty(nowMs) === true) return false
    pace.spend(byteLength)
    budget?.pace.spend(byteLength)
    return true
  }
}
