/**
 * One WebRTC connection of the native library, with its two data channels. Once it is created, nothing that the other
 * side does makes this class throw an error. The native object is never used after it was freed.
 */
import { ChannelLink, type ChannelLinkOptions, NativeChannels } from '@tickmesh/shared/internal'
import type { NativePeer } from './rtc-native.ts'

export interface RtcPeerEvents {
  /** Called once, when both channels are open; never after `onFreed`. */
  readonly onOpen: (link: ChannelLink) => void
  /** Called once, when the peer is gone, even if it never opened. */
  readonly onFreed: () => void
}

export class RtcPeer {
  readonly link: ChannelLink
  readonly #native: NativePeer
  readonly #channels: NativeChannels

  /**
   * `offerSdp` must come from `writeOffer`. If the native library throws, the peer is closed before this throws, too.
   */
  constructor(native: NativePeer, offerSdp: string, events: RtcPeerEvents, options: ChannelLinkOptions) {
    this.#native = native
    try {
      native.setRemoteDescription(offerSdp, 'offer')
      this.#channels = new NativeChannels(native, {
        onOpen: () => events.onOpen(this.link),
        onBytes: (lane, bytes) => this.link.onBytes(lane, bytes),
        onText: (lane, text) => this.link.onText(lane, text),
        onInterrupted: () => this.link.onInterrupted(),
        onRestored: () => this.link.onRestored(),
        onGone: () => this.link.onGone(),
        onFreed: () => events.onFreed(),
      })
      this.link = new ChannelLink(this.#channels, options)
    } catch (error) {
      native.close()
      throw error
    }
  }

  get isOpened(): boolean {
    return this.#channels.isOpened
  }

  /** Returns the answer, with all candidates found within `timeoutMs`, or undefined if the peer is gone by then. */
  async answer(timeoutMs: number): Promise<string | undefined> {
    const native = this.#native
    const { promise, resolve } = Promise.withResolvers<void>()
    const look = (state: string): void => void (state === 'complete' && resolve())
    if (native.gatheringState() !== 'complete') native.onGatheringStateChange(look)
    look(native.gatheringState())
    const timer = setTimeout(resolve, timeoutMs)
    await promise
    clearTimeout(timer)
    try {
      return this.#channels.isFreed ? undefined : native.localDescription()?.sdp
    } catch {
      // The library has closed the peer in another thread, so there is no answer.
      return undefined
    }
  }
}
