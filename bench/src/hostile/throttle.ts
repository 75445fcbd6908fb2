/**
 * Limits how many bytes, messages and new connections all attackers together may use per second. Without a limit they
 * would mainly take CPU time from the server, which runs on the same machine.
 */
import type { Intensity } from './messages.ts'

/** Attackers can save up unused budget, but at most what they get in this time. */
const KEPT_MS = 250

export class Throttle {
  private readonly rate: { bytes: number; messages: number; connects: number }
  private readonly left = { bytes: 0, messages: 0, connects: 1 }
  private lastMs: number

  constructor(intensity: Intensity, nowMs: number) {
    const { kiloBytes, messages, connects } = intensity
    this.rate = { bytes: kiloBytes * 1000, messages, connects }
    this.lastMs = nowMs
  }

  refill(nowMs: number): void {
    const seconds = (nowMs - this.lastMs) / 1000
    this.lastMs = nowMs
    for (const kind of ['bytes', 'messages', 'connects'] as const) {
      const max = Math.max(1, (this.rate[kind] * KEPT_MS) / 1000)
      this.left[kind] = Math.min(max, this.left[kind] + this.rate[kind] * seconds)
    }
  }

  /** The budget may become negative, because messages are always sent whole. */
  spend(bytes: number, messages: number): void {
    this.left.bytes -= bytes
    this.left.messages -= messages
  }

  get maySend(): boolean {
    return this.left.bytes > 0 && this.left.messages > 0
  }

  takeConnect(): boolean {
    if (this.left.connects < 1) return false
    this.left.connects--
    return true
  }
}
