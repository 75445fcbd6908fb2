/**
 * Changes the learned prior of one connection without losing a snapshot. The server sends the prior, waits until it has
 * most likely arrived, and then uses it. Snapshots carry its number until the client has acknowledged one of them.
 */
import { nextPriorNumber } from '@tickmesh/shared/internal'
import type { LearnedPrior } from './compression-prior-learner.ts'

/**
 * Datagrams can overtake the prior, and the client has to drop such datagrams. So they begin to use the prior this long
 * after it was sent.
 */
const DATAGRAM_WAIT_MS = 2_000

/** The part of a `PlayerConnection` that is needed here. */
interface Connection {
  readonly link: { readonly ordered: boolean }
  sendNow(message: Uint8Array): void
}

export class CompressionPriorSwitcher {
  /** The prior with which the client's snapshots are encoded. Undefined: the game's own start values. */
  entries: Uint8Array | undefined
  private state: 'settled' | 'sent' | 'announced' = 'settled'
  private sent: LearnedPrior | undefined
  private number = 0
  private usableMs = 0
  private firstTick = 0

  /** What the head of the next snapshot says: the number of its prior, or 0 if the client knows it. */
  get announced(): number {
    return this.state === 'announced' ? this.number : 0
  }

  /**
   * Call this when the client says that it has decoded the snapshot of `tick`. The connection's `ackTick` does not prove
   * that: it also advances in idle periods, and when fragments arrive.
   */
  onDecoded(tick: number): void {
    if (this.state === 'announced' && tick >= this.firstTick) this.state = 'settled'
  }

  /** Call this before each snapshot. `newest` is the prior that the client should have. */
  update(newest: LearnedPrior | undefined, connection: Connection, ackTick: number, tick: number, nowMs: number): void {
    if (this.state === 'settled') {
      // Waiting for the first acknowledgement keeps the prior out of the way of a client that joins or comes back.
      if (newest === undefined || newest === this.sent || ackTick < 0) return
      connection.sendNow(newest.message)
      this.sent = newest
      this.number = nextPriorNumber(this.number)
      this.usableMs = nowMs + (connection.link.ordered ? 0 : DATAGRAM_WAIT_MS)
      this.state = 'sent'
    }

    if (this.state === 'sent' && nowMs >= this.usableMs) {
      this.entries = this.sent?.entries
      this.firstTick = tick
      this.state = 'announced'
    }
  }
}
