/** A connection between two peers, over a WebSocket, over WebRTC or in memory. */
import type { NetErrorCode } from '../errors/error.ts'

/**
 * Messages on `reliable` arrive in order, and none is lost. Those on `datagram` can be lost, reordered or duplicated. A
 * WebSocket sends both in one ordered stream.
 */
export type Lane = 'reliable' | 'datagram'

/**
 * Why a connection ended. Branch on `code`; `message` is for display. A WebSocket sends the peer at most 120 bytes of
 * both together.
 */
export interface CloseReason {
  readonly code: NetErrorCode
  readonly message: string
  /** Set after a kick that lets the player join this room again. */
  readonly mayReturn?: boolean
}

/**
 * Functions that a link calls when something happens. It never calls them while its owner is calling `attach`, `send`
 * or `close`. To keep `bytes` after the call, copy them. After the owner has called `close`, the link calls only
 * `onClose`.
 */
export interface LinkReceiver {
  onMessage(lane: Lane, bytes: Uint8Array): void
  /**
   * Called exactly once, and after all other calls. If the owner called `close`, this follows soon, without waiting for
   * the peer. `isCut` is true if a WebSocket ended without one of our close codes: the connection broke, or the program at
   * its other end stopped.
   */
  onClose(reason: CloseReason, isCut?: boolean): void
  /** The peer has answered `ping`. */
  onPong?(): void
  /** See `Link.prefetch`. */
  prefetch?(): number
}

/** When the messages arrived that `Link.poll` delivers. It is an object, because a fraction as an argument would allocate. */
export interface PolledArrival {
  /** For how long they have waited. */
  waitedMs: number
  /** False if some may have waited longer. */
  isExact: boolean
}

export interface Link {
  /** True if both lanes share one ordered stream, as in a WebSocket. Then every message arrives, once and in order. */
  readonly ordered: boolean
  /** Bytes that were passed to `send`, but have not left this machine yet. */
  readonly bufferedBytes: number
  /**
   * Sets who receives messages. Call it once, as soon as you get the link: messages that arrive earlier can be lost.
   */
  attach(receiver: LinkReceiver): void
  /**
   * Sends a message. It never throws, and does nothing after the link has ended. `bytes` can be reused after the call.
   */
  send(lane: Lane, bytes: Uint8Array): void
  /**
   * Asks the peer to answer, which shows that it is still connected. Browsers answer by themselves, even while the page is
   * hidden or frozen. Undefined if this kind of link cannot ask.
   */
  ping?(): void
  /**
   * Delivers the messages that wait, after it has described them in `arrival`. With `pollsAgain`, the owner promises
   * another call within a short time. The link may keep messages until then, which saves the process its wake-ups.
   * Undefined if this kind of link always delivers at once.
   */
  poll?(arrival: PolledArrival, pollsAgain: boolean): void
  /**
   * Returns any small integer, computed from the objects that `poll` and `send` use. If the owner first calls this for all
   * its links, the processor fetches their memory side by side. It changes nothing.
   */
  prefetch?(): number
  /** Sends the reason to the peer, and ends the link. Further calls do nothing. */
  close(reason: CloseReason): void
}
