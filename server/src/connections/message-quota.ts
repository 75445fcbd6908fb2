/** What one connection may do with the game's messages: how many may wait, and how fast they are applied. */
import type { MessageQuota } from '../room/messages/message-inbox.ts'
import type { AddressLimits } from './address-limits.ts'
import type { Limits } from './limits.ts'
import { MessageBuckets } from './token-bucket.ts'

export class ConnectionMessageQuota implements MessageQuota {
  readonly maxMessages: number
  readonly maxBytes: number
  private readonly budget: AddressLimits | undefined
  private readonly pace: MessageBuckets

  constructor(limits: Limits, budget: AddressLimits | undefined, nowMs: number) {
    this.maxMessages = limits.maxWaitingMessages
    this.maxBytes = limits.maxWaitingBytes
    this.budget = budget
    // As many as may wait are applied without a break, so that a level or a drawing arrives soon.
    const { messagesPerSecond, bytesPerSecond } = limits
    const bursts = { messageBurst: this.maxMessages, byteBurst: this.maxBytes }
    this.pace = new MessageBuckets({ messagesPerSecond, bytesPerSecond, ...bursts }, 1, nowMs)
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
