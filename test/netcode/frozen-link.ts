/**
 * A link that can stop sending for a while, for tests of stalls. When it thaws, it sends the queued messages in order.
 * With `losesDatagrams` it drops unreliable ones instead.
 */
import type { Lane, Link } from '@tickmesh/shared/internal'

export class FrozenLink {
  private frozen = false
  private held: { readonly lane: Lane; readonly bytes: Uint8Array }[] = []
  private link: Link | undefined
  private readonly losesDatagrams: boolean

  constructor(losesDatagrams: boolean) {
    this.losesDatagrams = losesDatagrams
  }

  readonly tap = (link: Link): Link => {
    this.link = link
    const send = (lane: Lane, bytes: Uint8Array): void => {
      if (!this.frozen) link.send(lane, bytes)
      else if (lane === 'reliable' || !this.losesDatagrams) this.held.push({ lane, bytes: bytes.slice() })
    }
    return {
      ordered: link.ordered,
      get bufferedBytes() {
        return link.bufferedBytes
      },
      attach: (receiver) => link.attach(receiver),
      send,
      close: (reason) => link.close(reason),
    }
  }

  freeze(): void {
    this.frozen = true
  }

  /** Sends only the oldest queued messages. */
  pass(count: number): void {
    for (const { lane, bytes } of this.held.splice(0, count)) this.link?.send(lane, bytes)
  }

  thaw(): void {
    this.frozen = false
    for (const { lane, bytes } of this.held) this.link?.send(lane, bytes)
    this.held = []
  }
}
