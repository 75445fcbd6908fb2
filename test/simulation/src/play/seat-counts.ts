/**
 * What a simulated player has done in its seat, over all pages that it has loaded since it joined. A page that is
 * reloaded cannot send its last presses and messages again, so only those that the room has confirmed must count.
 */
import type { Room } from '@tickmesh/client'
import type { Sim } from '../game/schema.ts'

export class SeatCounts {
  presses = 0
  /** The presses that earlier pages have dropped. */
  dropped = 0
  /** At most this many presses may have been lost with earlier pages. */
  unconfirmed = 0
  /** The presses that the room has refused to earlier pages. */
  refused = 0
  /** The number of the last message that the player has sent. */
  sent = 0
  /** The room must get at least the messages up to this number. */
  surelySent = 0
  /** Messages from the room. It sends one for each press, once that is committed. */
  told = 0
  /** How many of the player's messages the room had applied when it sent the last of these. */
  toldSaid = 0
  /** Messages that change only an attribute. */
  waves = 0
  isReloaded = false
  /** True until a new tab has got its first message. Those that were on their way to the tab before it are lost. */
  mayHaveMissed = false
  /** True once the match has lost ticks that were final. The counts then prove nothing. */
  wasSetBack = false

  /** Returns the next message of the player. */
  say(): { readonly number: number; readonly after: number } {
    const after = this.surelySent
    this.surelySent = ++this.sent
    return { number: this.sent, after }
  }

  /** Returns the counts for a join that has got this seat by its account. `stats`: of the page before, if not yet counted. */
  forNewTab(stats: Room<Sim>['stats'] | undefined): SeatCounts {
    const next = Object.assign(new SeatCounts(), this, { mayHaveMissed: true })
    if (stats !== undefined) next.pageEnded(stats, true)
    return next
  }

  /** Call this when a page ends, and the next one will resume. `mayLose`: faults may have kept inputs from the room. */
  pageEnded({ droppedPresses, refusedPresses }: Room<Sim>['stats'], mayLose: boolean): void {
    this.isReloaded = true
    this.dropped += droppedPresses
    this.refused += refusedPresses
    if (mayLose) this.unconfirmed = Math.max(0, this.presses - this.dropped - this.told)
    this.surelySent = this.toldSaid
  }
}
