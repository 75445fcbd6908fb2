/**
 * One link to a room's server. Sends the first message (hello), waits until the server accepts the client (welcome),
 * and then passes messages to its owner. Reports the link's end once, and nothing after `drop`.
 */
import type { CloseReason } from '@tickmesh/shared'
import {
  epochTag,
  FRAGMENT_ACK,
  FULL_TEXTS,
  type Lane,
  type Link,
  type LinkReceiver,
  NO_TAG,
  PROVISIONAL_SNAPSHOT,
  packControl,
  type Scheduler,
  type ServerMessage,
  SNAPSHOT,
  SNAPSHOT_FRAGMENT,
  SnapshotReassembler,
  TAGGED_SNAPSHOT,
} from '@tickmesh/shared/internal'
import { readServerMessage } from '../connection/read-server-message.ts'
import { type CarrierKind, kindOf } from '../connection/swappable-link.ts'
import type { ClientHost } from '../platform/client-host.ts'
import type { RoomFailoverAddresses } from './room-failover-addresses.ts'

/** True for the first byte of a snapshot message. */
export function isSnapshot(kind: number | undefined): boolean {
  return kind === SNAPSHOT || kind === TAGGED_SNAPSHOT || kind === PROVISIONAL_SNAPSHOT
}

export type Welcome = Extract<ServerMessage, { t: 'welcome' }>

/** Why a link has ended. A busy server also says after how many ms to try again. */
export type Refusal = CloseReason & { readonly retryAfterMs?: number | undefined; readonly region?: string | undefined }

export interface HandshakeOwner {
  /** The server accepted the client. The handler may set another owner, which then gets all later messages. */
  onWelcome?(welcome: Welcome, handshake: Handshake): void
  /** The server asks the client to keep this guest secret. */
  onGuest?(secret: string): void
  /** A message after the welcome. `bytes` is valid only during the call. */
  onBytes?(bytes: Uint8Array): void
  /** This server is ready, and the room will move to it. The welcome follows when it has arrived. */
  onReady?(link: Link): void
  /** The server refused the client or did not answer in time, or the link broke. The link is closed now. */
  onEnd(reason: Refusal): void
}

export interface LinkOptions {
  readonly where: RoomFailoverAddresses
  readonly wrapLink?: (link: Link, scheduler: Scheduler) => Link
}

export class Handshake implements LinkReceiver {
  owner: HandshakeOwner
  readonly link: Link
  /** The kind of the dialled link, before the page's `wrapLink` has wrapped it. */
  readonly kind: CarrierKind
  readonly url: string
  sentMs = 0
  /** True if the server has said that this link's hello has got no seat. */
  isTurnedAway = false
  readonly #host: ClientHost
  readonly #cancel: () => void
  readonly #where: RoomFailoverAddresses
  readonly #pieces = new SnapshotReassembler()
  #welcomed = false
  /** Snapshots carry the tag of their room's server. Snapshots with another tag than this are dropped. */
  #tag = NO_TAG
  #ended = false

  /** Attaches to the link. Ends with TIMED_OUT if the server sends neither `welcome` nor `ready` within `timeoutMs`. */
  constructor(
    dialled: Link,
    host: ClientHost,
    owner: HandshakeOwner,
    options: LinkOptions,
    url: string,
    timeoutMs: number,
  ) {
    this.link = options.wrapLink?.(dialled, host) ?? dialled
    this.kind = kindOf(dialled)
    this.url = url
    this.#host = host
    this.owner = owner
    this.#where = options.where
    this.#cancel = host.at(host.now() + timeoutMs, () =>
      this.#end({
        code: 'TIMED_OUT',
        message: `the server did not answer within ${Math.round(timeoutMs)} ms. Check your network and try again.`,
      }),
    )
    this.link.attach(this)
  }

  /** Sends the hello. Throws TOO_LARGE or BAD_ARGUMENT if it cannot be encoded. */
  greet(hello: object): void {
    const bytes = packControl(hello)
    this.sentMs = this.#host.now()
    this.link.send('reliable', bytes)
  }

  onMessage(lane: Lane, bytes: Uint8Array): void {
    if (this.#ended) return
    const kind = bytes[0]
    const isFrame = isSnapshot(kind)
    // Drop snapshots that arrive before the welcome, and those from a server that does not run the room (see `#tag`).
    if (isFrame && (!this.#welcomed || this.#tag !== (kind === SNAPSHOT ? NO_TAG : bytes[1]))) return
    if (this.#welcomed) {
      // The owner gets each piece, too, because it shows that the link works.
      this.owner.onBytes?.(bytes)
      if (kind !== SNAPSHOT_FRAGMENT) return
      if ((bytes[1] ?? 0) & FRAGMENT_ACK) this.link.send('reliable', packControl({ t: 'took' }))
      const frame = this.#pieces.add(bytes)
      return frame && this.onMessage(lane, frame)
    }
    const message = readServerMessage(bytes)
    if (message === undefined) {
      const problem = `${this.url || 'the server'} does not answer like a Tickmesh server`
      this.#end({ code: 'MALFORMED', message: `${problem}. Check the URL.` })
    } else if (message.t === 'refused' || message.t === 'bye') {
      this.isTurnedAway = message.t === 'refused'
      this.#where.travel ??= message.to
      this.#end(message)
    } else if (message.t === 'moved') {
      this.isTurnedAway = !message.mayBeSeated
      const code = this.#where.follow(this.url, message) ? 'MOVED' : 'CONNECT_FAILED'
      const why = FULL_TEXTS
        ? 'there were too many redirects, or this one leads from wss: to ws:'
        : 'the client may not follow'
      this.#end({
        code,
        message: `the room is at ${message.url}${code === 'MOVED' ? '. Connect there' : `, but ${why}. Check the URLs of the servers`}.`,
      })
    } else if (message.t === 'welcome') {
      if (!this.#where.arrive(this.url, message))
        return this.#end({
          code: 'STALE_EPOCH',
          message: 'another server runs this room. Connect again.',
        })
      this.#welcomed = true
      this.#tag = epochTag(message.epoch)
      this.#cancel()
      this.owner.onWelcome?.(message, this)
    } else if (message.t === 'guest') {
      this.owner.onGuest?.(message.secret)
    } else if (message.t === 'ready') {
      this.#cancel()
      this.owner.onReady?.(this.link)
    }
  }

  onClose(reason: CloseReason): void {
    this.#end(reason)
  }

  #end({ code, message, retryAfterMs, region, mayReturn }: Refusal): void {
    if (this.#ended) return
    const reason = {
      code,
      message,
      ...(retryAfterMs && { retryAfterMs }),
      ...(region && { region }),
      ...(mayReturn && { mayReturn }),
    }
    this.drop(reason)
    this.owner.onEnd(reason)
  }

  /** Closes the link. The owner gets no further calls. */
  drop(reason: CloseReason): void {
    if (this.#ended) return
    this.#ended = true
    this.#cancel()
    this.link.close(reason)
  }
}
