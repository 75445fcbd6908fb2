/**
 * Remembers the latest snapshots that were sent to one client, and when. With this, the server checks which snapshots
 * the client acknowledges, and which ones the player says it saw when it shot.
 */

const CAPACITY = 128
const MASK = CAPACITY - 1
/** Each snapshot has these three numbers. They stand side by side, so that the processor fetches them together. */
const TICK = 0
const SENT_AT_MS = 1
const BASELINE = 2
const WIDTH = 3

export class SentSnapshots {
  private readonly entries = new Float64Array(CAPACITY * WIDTH).fill(-1)
  private count = 0
  /** How many snapshots were sent before the client's current connection began. */
  private linkFrom = 0
  /** The newest tick whose snapshot was sent; -1: none. */
  newest = -1
  /** The newest snapshot contains only what has changed since this tick. Below 0: it contains everything. */
  private newestBaseline = -1

  /** Adds a newer snapshot. It has the changes since `baselineTick`, or everything if that is below 0. */
  push(tick: number, sentAtMs: number, baselineTick: number): void {
    const at = offsetOf(this.count)
    this.entries[at + TICK] = tick
    this.entries[at + SENT_AT_MS] = sentAtMs
    this.entries[at + BASELINE] = baselineTick
    this.count++
    this.newest = tick
    this.newestBaseline = baselineTick
  }

  /** `sentAt` and `firstSentAfter` ignore the old connection, but its snapshots can still be acknowledged. */
  newLink(): void {
    this.linkFrom = this.count
  }

  has(tick: number): boolean {
    return tick >= 0 && (tick === this.newest || this.atOrBefore(tick) === tick)
  }

  /** When the snapshot was sent over this connection; NaN if it was not, or is not remembered. */
  sentAt(tick: number): number {
    const index = this.indexAtOrBefore(tick)
    if (index < this.linkFrom || this.tickAt(index) !== tick) return Number.NaN
    return this.entries[offsetOf(index) + SENT_AT_MS] ?? Number.NaN
  }

  /** The tick on which a snapshot builds; -1 if it was complete or is not remembered. */
  baselineOf(tick: number): number {
    if (tick === this.newest) return this.newestBaseline
    const index = this.indexAtOrBefore(tick)
    return index >= 0 && this.tickAt(index) === tick ? (this.entries[offsetOf(index) + BASELINE] ?? -1) | 0 : -1
  }

  /** True if the snapshot was certainly never sent. False if it was, or is too old to tell. */
  isInvented(tick: number): boolean {
    const oldest = this.count - CAPACITY
    return tick > this.newest || (!this.has(tick) && tick > this.tickAt(Math.max(0, oldest)))
  }

  /** When the first snapshot after `tick`, or the oldest remembered snapshot, was sent over this connection; NaN: never. */
  firstSentAfter(tick: number): number {
    if (tick >= this.newest) return Number.NaN
    const index = this.indexAtOrBefore(tick) + 1
    const oldest = Math.max(this.linkFrom, this.count - CAPACITY)
    const first = index < oldest ? oldest : index
    return first < this.count ? (this.entries[offsetOf(first) + SENT_AT_MS] ?? Number.NaN) : Number.NaN
  }

  /** How many snapshots were sent between two ticks. Too high if `from` is not remembered. */
  countBetween(from: number, to: number): number {
    return Math.max(0, this.indexAtOrBefore(to - 1) - this.indexAtOrBefore(from))
  }

  /** The newest sent tick up to `tick`, which may be fractional; -1 if none is remembered. */
  atOrBefore(tick: number): number {
    const index = this.indexAtOrBefore(tick)
    return index < 0 ? -1 : this.tickAt(index)
  }

  /** Returns the oldest sent tick after `tick`; -1 if there is none. */
  after(tick: number): number {
    if (tick >= this.newest) return -1
    const index = this.indexAtOrBefore(tick)
    const next = index < 0 ? Math.max(0, this.count - CAPACITY) : index + 1
    return next < this.count ? this.tickAt(next) : -1
  }

  private tickAt(index: number): number {
    return (this.entries[offsetOf(index) + TICK] ?? -1) | 0
  }

  /** Searches backwards, because most callers ask about recent snapshots. Returns -1 if there is none. */
  private indexAtOrBefore(tick: number): number {
    if (tick >= this.newest) return this.count - 1
    const oldest = this.count > CAPACITY ? this.count - CAPACITY : 0
    for (let index = this.count - 1; index >= oldest; index--) {
      if (this.tickAt(index) <= tick) return index
    }
    return -1
  }
}

function offsetOf(index: number): number {
  return (index & MASK) * WIDTH
}
