/**
 * The link that a room sends into. The session replaces the real link behind it, while the rest of the client keeps
 * this object. Without a real link, messages are dropped; the room sends important ones again later.
 */
import type { Lane, Link } from '@tickmesh/shared/internal'

export type LinkSender = Pick<Link, 'ordered' | 'send'> & {
  readonly movingMs?: number | undefined
  readonly also?: Link | undefined
}

/** A room's transport. `other` is a custom one, as in a test or a tool. */
export type CarrierKind = 'websocket' | 'webrtc' | 'other'

export function kindOf(link: (Link & { readonly kind?: CarrierKind }) | undefined): CarrierKind {
  return link?.kind ?? 'other'
}

export class SwappableLink implements LinkSender {
  ordered: boolean
  kind: CarrierKind
  #link: Link | undefined
  /** The link that will replace this one, after a move or a switch of transports. It gets the inputs as well. */
  also: Link | undefined
  /** True if `also` leads to the same server, over the other transport. */
  #isSwitching = false
  /** Local time at which the server last announced a move of the room. */
  movingMs: number | undefined

  constructor(link: Link, kind: CarrierKind) {
    this.#link = link
    this.kind = kind
    this.ordered = link.ordered
  }

  use(link: Link, kind: CarrierKind): void {
    this.#link = link
    this.kind = kind
    this.ordered = link.ordered
    if (link === this.also) this.also = undefined
  }

  /**
   * The client has said hello on `link`, and the server stops reading the old link when that arrives. So input messages
   * repeat earlier inputs from now on, and their copies must not overtake the hello.
   */
  switchTo(link: Link): void {
    this.also = link
    this.#isSwitching = true
    this.ordered = false
  }

  dropSecond(): void {
    this.also = undefined
    this.#isSwitching = false
    this.ordered = this.#link?.ordered ?? this.ordered
  }

  /** The link has ended, and there is no other one yet. */
  drop(): void {
    this.#link = undefined
  }

  send(lane: Lane, bytes: Uint8Array): void {
    this.#link?.send(lane, bytes)
    if (lane === 'datagram') this.also?.send(this.#isSwitching ? 'reliable' : lane, bytes)
  }
}
