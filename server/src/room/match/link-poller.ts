/**
 * Polls the connections of a room's players before each tick, or each batch of ticks. Those that can then keep their
 * messages until the next poll: see `Link.poll`. Allocates nothing.
 */
import type { Link, PolledArrival } from '@tickmesh/shared/internal'

/** With ticks further apart, a leave or a ping would wait too long. */
const MAX_INTERVAL_MS = 100
/** Each read delays the tick by some microseconds. Further connections deliver their messages at once. */
const MAX_LINKS = 256

/** What `prefetch` has read is stored here, so that the compiler does not remove the reads. */
const sink = new Int32Array(1)

export class LinkPoller {
  /** Describes the message that is being delivered. Outside of a poll, that has arrived just now. */
  readonly arrival: PolledArrival = { waitedMs: 0, isExact: true }
  private readonly links: Link[] = []
  private readonly tickMs: number
  /** True if links may be keeping messages. */
  private isPromised = false

  constructor(tickRate: number) {
    this.tickMs = 1000 / tickRate
  }

  add(link: Link): void {
    if (link.poll !== undefined && this.links.length < MAX_LINKS) this.links.push(link)
  }

  /** Links report their end in a later turn of the event loop, so this never happens during a poll. */
  remove(link: Link): void {
    const index = this.links.indexOf(link)
    if (index >= 0) this.links.splice(index, 1)
  }

  /** The next call is due in `ticks` ticks. */
  poll(ticks: number): void {
    if (this.links.length > 0 && ticks * this.tickMs <= MAX_INTERVAL_MS) this.pollAll(true)
    else this.stop()
  }

  /** Delivers what waits. Until the next `poll`, links keep no messages. */
  stop(): void {
    if (this.isPromised) this.pollAll(false)
  }

  /** Like `stop`, for one link. */
  release(link: Link): void {
    if (!this.isPromised) return
    link.poll?.(this.arrival, false)
    this.endPoll()
  }

  private pollAll(pollsAgain: boolean): void {
    const { links, arrival } = this
    this.isPromised = pollsAgain
    for (let i = 0; i < links.length; i++) sink[0] = links[i]?.prefetch?.() ?? 0
    // A message may stop the polls, by ending the room.
    for (let i = 0; i < links.length; i++) links[i]?.poll?.(arrival, this.isPromised)
    this.endPoll()
  }

  private endPoll(): void {
    this.arrival.waitedMs = 0
    this.arrival.isExact = true
  }
}
