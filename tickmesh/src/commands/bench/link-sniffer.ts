/** Wraps a link to observe its messages without changing them. */
import type { CloseReason } from '@tickmesh/shared'
import type { Lane, Link, LinkReceiver } from '@tickmesh/shared/internal'

/** Callbacks that observe the messages of a link. The bytes are valid only until the callback returns. */
export interface Tap {
  /** Called before a message is sent. */
  onSend?(bytes: Uint8Array): void
  /** Called before the receiver handles a message. */
  onArrive?(bytes: Uint8Array): void
  /** Called after the receiver has handled a message. */
  afterArrive?(bytes: Uint8Array): void
}

export class LinkSniffer implements Link {
  readonly #link: Link
  readonly #tap: Tap

  constructor(link: Link, tap: Tap) {
    this.#link = link
    this.#tap = tap
  }

  get ordered(): boolean {
    return this.#link.ordered
  }

  get bufferedBytes(): number {
    return this.#link.bufferedBytes
  }

  attach(receiver: LinkReceiver): void {
    this.#link.attach({
      onMessage: (lane, bytes) => {
        this.#tap.onArrive?.(bytes)
        receiver.onMessage(lane, bytes)
        this.#tap.afterArrive?.(bytes)
      },
      onClose: (reason) => receiver.onClose(reason),
    })
  }

  send(lane: Lane, bytes: Uint8Array): void {
    this.#tap.onSend?.(bytes)
    this.#link.send(lane, bytes)
  }

  close(reason: CloseReason): void {
    this.#link.close(reason)
  }
}
