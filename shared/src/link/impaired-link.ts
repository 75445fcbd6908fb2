/**
 * Adds a simulated bad network to a real link. One model delays what is sent, and another one delays what arrives. If
 * too many bytes are on their way, the link ends with TOO_SLOW.
 */
import type { Scheduler } from '../time/scheduler.ts'
import { DelayLine } from './delay-line.ts'
import type { Impairment } from './impairment.ts'
import type { CloseReason, Lane, Link, LinkReceiver } from './link.ts'

export interface LinkImpairments {
  readonly out: Impairment
  readonly in: Impairment
}

/** If more bytes than this are on their way, the link ends. */
const MAX_BUFFERED_BYTES = 8_388_608

/**
 * Adds a simulated bad network to `link`, and returns the link to use instead. Call this before `attach`. The settings
 * in `models` can be changed at any time.
 */
export function impairLink(link: Link, scheduler: Scheduler, models: LinkImpairments): Link {
  return new ImpairedLink(link, scheduler, models)
}

class ImpairedLink implements Link {
  readonly ordered: boolean
  readonly #link: Link
  readonly #scheduler: Scheduler
  readonly #out: DelayLine
  readonly #in: DelayLine
  #receiver: LinkReceiver | undefined
  /** True as soon as the link is closing. From then on, the receiver gets only `onClose`. */
  #ended = false

  constructor(link: Link, scheduler: Scheduler, models: LinkImpairments) {
    const { ordered } = link
    this.ordered = ordered
    this.#link = link
    this.#scheduler = scheduler
    this.#out = new DelayLine(scheduler, models.out, { ordered, deliver: (lane, bytes) => link.send(lane, bytes) })
    this.#in = new DelayLine(scheduler, models.in, {
      ordered,
      deliver: (lane, bytes) => this.#receiver?.onMessage(lane, bytes),
    })
  }

  get bufferedBytes(): number {
    return this.#out.queuedBytes + this.#link.bufferedBytes
  }

  attach(receiver: LinkReceiver): void {
    this.#receiver = receiver
    this.#link.attach({
      onMessage: (lane, bytes) => this.#arrive(lane, bytes),
      onPong: () => this.#in.after(() => receiver.onPong?.()),
      onClose: (reason) => this.#in.after(() => this.#end(reason)),
    })
  }

  send(lane: Lane, bytes: Uint8Array): void {
    if (this.#ended) return
    this.#out.send(lane, bytes)
    this.#bound(this.#out)
  }

  ping(): void {
    if (!this.#ended) this.#out.after(() => this.#link.ping?.())
  }

  close(reason: CloseReason): void {
    if (this.#ended) return
    this.#ended = true
    this.#in.discard()
    this.#out.after(() => this.#link.close(reason))
    this.#scheduler.at(this.#scheduler.now(), () => this.#receiver?.onClose(reason))
  }

  #arrive(lane: Lane, bytes: Uint8Array): void {
    if (this.#ended) return
    this.#in.send(lane, bytes)
    this.#bound(this.#in)
  }

  /** Do not call this while the owner is calling the link, because it calls `onClose`. */
  #end(reason: CloseReason): void {
    this.#ended = true
    this.#in.discard()
    this.#out.discard()
    this.#receiver?.onClose(reason)
  }

  #bound(line: DelayLine): void {
    if (line.heldBytes <= MAX_BUFFERED_BYTES) return
    this.close({
      code: 'TOO_SLOW',
      message: `more than ${MAX_BUFFERED_BYTES} bytes wait in the simulated network. Raise its bandwidth.`,
    })
  }
}
