/**
 * Remembers used tickets until they expire, so that none is used twice. When the memory is full, new tickets are
 * refused: forgetting a used ticket would let it be used again.
 */
import { NetError } from '@tickmesh/shared'

/** While fewer tickets than this are remembered, expired ones are not removed. */
const MIN_SWEPT = 256

export class UsedTickets {
  private readonly expiry = new Map<string, number>()
  private readonly max: number
  /** No remembered ticket expires before this time. */
  private nextExpiryMs = Number.POSITIVE_INFINITY
  private sweepAt = MIN_SWEPT

  constructor(max: number) {
    this.max = max
  }

  get size(): number {
    return this.expiry.size
  }

  has(id: string): boolean {
    return this.expiry.has(id)
  }

  /** Throws TICKET_USED if the ticket was used before, and TOO_MANY_CONNECTIONS if the memory is full. */
  use(id: string, expiresMs: number, nowMs: number): void {
    if (this.expiry.has(id)) {
      throw new NetError(
        'TICKET_USED',
        'this ticket was already used.',
        'Get a new one: each ticket is valid for one join.',
      )
    }
    if (this.expiry.size >= Math.min(this.sweepAt, this.max)) this.forgetExpired(nowMs)
    if (this.expiry.size >= this.max) {
      const problem = `the server remembers ${this.max} used tickets, its maximum.`
      throw new NetError('TOO_MANY_CONNECTIONS', problem, 'Try again in a minute.')
    }
    this.expiry.set(id, expiresMs)
    this.nextExpiryMs = Math.min(this.nextExpiryMs, expiresMs)
  }

  /** Adds a ticket that was used on another shard, because the ticket's room has moved here. */
  remember(id: string, expiresMs: number, nowMs: number): void {
    if (!this.expiry.has(id) && this.expiry.size < this.max) this.use(id, expiresMs, nowMs)
  }

  /** Call this if the join has failed. The ticket may then be used again. */
  giveBack(id: string): void {
    this.expiry.delete(id)
  }

  /** Forgets expired tickets. Searches the list only if at least one ticket has expired. */
  private forgetExpired(nowMs: number): void {
    if (nowMs <= this.nextExpiryMs) return
    this.nextExpiryMs = Number.POSITIVE_INFINITY
    for (const [id, expiresMs] of this.expiry) {
      if (expiresMs < nowMs) this.expiry.delete(id)
      else this.nextExpiryMs = Math.min(this.nextExpiryMs, expiresMs)
    }
    this.sweepAt = Math.max(MIN_SWEPT, this.expiry.size * 2)
  }
}
