/** What browsers and `node-datachannel` both provide. Importing `#webrtc` loads the platform's own. */
import type { ChannelPort, IceServers, NativeChannelEvents } from '@tickmesh/shared/internal'

/** Callbacks of a peer. The peer never calls them from inside one of its own methods, nor after `free`. */
export type PeerEvents = Omit<NativeChannelEvents, 'onFreed'>

/** A peer with the two negotiated channels of a link: 0 is reliable, 1 is for datagrams. */
export interface PeerLike extends ChannelPort {
  /** The offer, with the ICE candidates that are found within 100 ms. Call it once. */
  offer(): Promise<string>
  /** Rejects if the answer is not valid. */
  accept(answer: string): Promise<void>
}

/** Rejects if WebRTC is not available. */
export type OpenPeer = (iceServers: IceServers, events: PeerEvents) => Promise<PeerLike>
