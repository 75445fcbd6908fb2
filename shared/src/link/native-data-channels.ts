/**
 * The two data channels of a WebRTC connection in Node, with the library `node-datachannel`. Channel 0 is reliable, and
 * channel 1 carries datagrams. The library closes channels in its own threads, so sending can fail at any time. Such
 * errors are caught here. After `free`, the library is not called again, and the only event is `onFreed`.
 */
import { type ChannelPort, MAX_CHANNEL_MESSAGE_BYTES } from './data-channel-link.ts'
import type { Lane } from './link.ts'

/**
 * The library has one set of these for the whole process. The largest message must fit into a peer's buffers. An
 * acknowledgement waits long enough to share the packet of the next snapshot or input, but well below the shortest
 * retransmission timeout, which is 200 ms.
 */
export const SCTP_SETTINGS = {
  sendBufferSize: MAX_CHANNEL_MESSAGE_BYTES,
  recvBufferSize: MAX_CHANNEL_MESSAGE_BYTES,
  delayedSackTime: 80,
}

/**
 * The functions of `node-datachannel` that are used here. They are declared again, so that programs without this
 * library compile.
 */
export interface NativeChannel {
  sendMessage(text: string): boolean
  sendMessageBinary(bytes: Uint8Array): boolean
  isOpen(): boolean
  bufferedAmount(): number
  onOpen(run: () => void): void
  onClosed(run: () => void): void
  onMessage(run: (message: string | Uint8Array | ArrayBuffer) => void): void
}

export interface NativeChannelPeer {
  close(): void
  createDataChannel(
    label: string,
    config: { negotiated: boolean; id: number; unordered?: boolean; maxRetransmits?: number },
  ): NativeChannel
  onStateChange(run: (state: string) => void): void
}

export interface NativeChannelEvents {
  /** Called once, when both channels are open. */
  onOpen(): void
  /** Called for each binary message. The receiver may keep and overwrite `bytes`. */
  onBytes(lane: Lane, bytes: Uint8Array): void
  onText(lane: Lane, text: string): void
  /** Called when the network is interrupted. It may still recover. */
  onInterrupted(): void
  onRestored(): void
  /** Called when the connection or one of its channels has closed, or could not be opened. */
  onGone(): void
  /** Called once, as the last event, when `free` has closed the connection. */
  onFreed(): void
}

export class NativeChannels implements ChannelPort {
  readonly #peer: NativeChannelPeer
  readonly #events: NativeChannelEvents
  readonly #reliable: NativeChannel
  readonly #datagram: NativeChannel
  #isFreed = false
  #isOpened = false

  /** Throws if the library cannot create the channels. */
  constructor(peer: NativeChannelPeer, events: NativeChannelEvents) {
    this.#peer = peer
    this.#events = events
    this.#reliable = peer.createDataChannel('reliable', { negotiated: true, id: 0 })
    this.#datagram = peer.createDataChannel('datagram', {
      negotiated: true,
      id: 1,
      unordered: true,
      maxRetransmits: 0,
    })
    peer.onStateChange((state) => this.#onState(state))
    this.#listen(this.#reliable, 'reliable')
    this.#listen(this.#datagram, 'datagram')
  }

  /** True once both channels have been open. It stays true when they close. */
  get isOpened(): boolean {
    return this.#isOpened
  }

  get isFreed(): boolean {
    return this.#isFreed
  }

  bufferedBytes(lane: Lane): number {
    if (this.#isFreed) return 0
    try {
      return this.#channel(lane).bufferedAmount()
    } catch {
      // The library closed the channel in another thread, and will report it soon.
      return 0
    }
  }

  send(lane: Lane, bytes: Uint8Array): boolean {
    if (this.#isFreed) return false
    const channel = this.#channel(lane)
    try {
      if (!channel.isOpen()) return false
      // `sendMessageBinary` returns false if it had to queue the message. That is no error.
      channel.sendMessageBinary(bytes)
      return true
    } catch {
      // The channel was closed in another thread, or the message is too large for the peer.
      return false
    }
  }

  sendText(text: string): void {
    if (this.#isFreed) return
    try {
      if (this.#reliable.isOpen()) this.#reliable.sendMessage(text)
    } catch {
      // The channel was closed in another thread.
    }
  }

  free(): void {
    if (this.#isFreed) return
    this.#isFreed = true
    this.#peer.close()
    this.#events.onFreed()
  }

  #channel(lane: Lane): NativeChannel {
    return lane === 'reliable' ? this.#reliable : this.#datagram
  }

  #listen(channel: NativeChannel, lane: Lane): void {
    const events = this.#events
    channel.onOpen(() => {
      if (this.#isOpened || this.#isFreed || !this.#reliable.isOpen() || !this.#datagram.isOpen()) return
      this.#isOpened = true
      events.onOpen()
    })
    channel.onClosed(() => this.#onGone())
    // There is no `onError`, because a channel that fails also closes. Each callback is a handle of the event loop, which
    // scans the handles of all peers for every message.
    channel.onMessage((message) => {
      if (this.#isFreed) return
      if (typeof message === 'string') events.onText(lane, message)
      else if (message instanceof ArrayBuffer) events.onBytes(lane, new Uint8Array(message))
      // Convert a Buffer to a plain Uint8Array, because the `slice()` of a Buffer does not copy.
      else events.onBytes(lane, new Uint8Array(message.buffer, message.byteOffset, message.length))
    })
  }

  #onState(state: string): void {
    if (this.#isFreed) return
    if (state === 'connected') this.#events.onRestored()
    else if (state === 'disconnected') this.#events.onInterrupted()
    else if (state === 'failed' || state === 'closed') this.#onGone()
  }

  #onGone(): void {
    if (!this.#isFreed) this.#events.onGone()
  }
}
