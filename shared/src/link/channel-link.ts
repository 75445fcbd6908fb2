/** The link over WebRTC data channels, for code that is not loaded on demand. */
import { fromWebSocketClose, toWebSocketClose, truncateUtf8 } from './close-codes.ts'
import { type ChannelLinkOptions, type ChannelPort, DataChannelLink } from './data-channel-link.ts'

export class ChannelLink extends DataChannelLink {
  constructor(port: ChannelPort, options: ChannelLinkOptions) {
    super(port, options, { toWebSocketClose, fromWebSocketClose, truncateUtf8 })
  }

  /** Programs recognize a client's WebRTC link by `instanceof ChannelLink`, and that link is of the base class. */
  static override readonly [Symbol.hasInstance] = isInstance
}

/** Subclasses inherit this function, and keep the usual test. */
function isInstance(this: { readonly prototype: object }, link: object): boolean {
  const { prototype } = this === ChannelLink ? DataChannelLink : this
  return Object.prototype.isPrototypeOf.call(prototype, link)
}
