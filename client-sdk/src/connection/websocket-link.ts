/**
 * The client's link over a WebSocket. Reliable messages and datagrams share its one ordered stream. An open link never
 * throws: every failure ends it with a reason.
 */

import type { CloseReason } from '@tickmesh/shared'
import { NetError } from '@tickmesh/shared'
import type { Lane, Link, LinkReceiver, Scheduler } from '@tickmesh/shared/internal'
import { FULL_TEXTS, fromWebSocketClose, messageOf, POISON, toWebSocketClose } from '@tickmesh/shared/internal'
import { openWebSocket } from '#websocket'
import { atOrAbort } from '../platform/abortable-timer.ts'
import { remedyFor } from './connect-error-hints.ts'
import { withDefaultPath } from './default-path.ts'
import { joinCancelled } from './join-cancelled.ts'
import type { WebSocketLike } from './websocket-like.ts'

/** @internal */
export interface ConnectOptions {
  readonly scheduler: Scheduler
  /** Time limit in ms, after which connecting fails with CONNECT_FAILED; 10,000 by default. */
  readonly timeoutMs?: number
  /** Cancels connecting, which then rejects with LEFT. */
  readonly signal?: AbortSignal
  /** A larger message from the server ends the link with TOO_LARGE; 1 MiB by default. */
  readonly maxMessageBytes?: number
  /** Limit for the bytes that are waiting to be sent; 1 MiB by default. Above it, the link closes with TOO_SLOW. */
  readonly maxBufferedBytes?: number
}

const MEBIBYTE = 1_048_576
/** At most this many messages are kept until `attach` is called. */
const MAX_EARLY = 16

/**
 * Resolves once the WebSocket is open. If nothing answers at a URL without a path, this also tries `/tickmesh`. Call the
 * link's `attach` before your next `await`, because only a few messages are kept until then. Rejects with a NetError:
 * CONNECT_FAILED, LEFT if cancelled, or BAD_ARGUMENT if `url` is not valid.
 * @internal
 */
export function connectWebSocket(url: string, options: ConnectOptions): Promise<WebSocketLink> {
  const { scheduler, signal, timeoutMs = 10_000 } = options
  return new Promise((resolve, reject) => {
    if (signal?.aborted) return reject(joinCancelled())
    let tried = url
    let socket: WebSocketLike
    let cause = ''
    const fail = (problem: string): void => {
      const remedy = remedyFor(
        url,
        'Check that the server runs and that the URL is right. Its path is usually /tickmesh.',
      )
      const text = `${url} ${problem}${tried === url ? '' : `, nor could ${tried}`}.`
      reject(new NetError('CONNECT_FAILED', text, FULL_TEXTS ? remedy + cause : remedy))
    }
    const connect = (): void => {
      socket = open(tried)
      // Node says why, such as a certificate that it does not trust. Browsers do not, so built pages leave this out.
      if (FULL_TEXTS)
        socket.onerror = ({ message }) => {
          if (message) cause = ` The cause: ${message}`
        }
      socket.onopen = () => {
        stopWaiting()
        resolve(new WebSocketLink(socket, options))
      }
      socket.onclose = () => {
        if (tried === withDefaultPath(url)) {
          stopWaiting()
          return fail('could not be reached')
        }
        tried = withDefaultPath(url)
        connect()
      }
    }
    connect()
    const stopWaiting = atOrAbort(scheduler, scheduler.now() + timeoutMs, signal, () => {
      if (signal?.aborted) reject(joinCancelled())
      else fail(`did not answer within ${Math.round(timeoutMs)} ms`)
      socket.onopen = null
      socket.onclose = null
      socket.close()
    })
  })
}

function open(url: string): WebSocketLike {
  try {
    const socket = openWebSocket(url)
    // Chromium then neither throws nor calls `onclose`.
    if (socket.readyState > 1) throw new Error("the page's content security policy forbids it: see page.allow")
    return socket
  } catch (error) {
    throw new NetError(
      'BAD_ARGUMENT',
      `cannot open ${url} (${messageOf(error)}).`,
      remedyFor(url, FULL_TEXTS ? 'A WebSocket URL looks like ws://localhost:8080 or wss://play.example.com.' : ''),
    )
  }
}

export class WebSocketLink implements Link {
  readonly kind = 'websocket'
  readonly ordered = true
  readonly #socket: WebSocketLike
  readonly #maxMessageBytes: number
  readonly #maxBufferedBytes: number
  #receiver: LinkReceiver | undefined
  #ended: CloseReason | undefined
  #closedByOwner = false
  /** Messages that arrived before `attach`, in order; undefined once they are delivered. */
  #early: Uint8Array[] | undefined = []

  constructor(socket: WebSocketLike, options: ConnectOptions) {
    this.#socket = socket
    this.#maxMessageBytes = options.maxMessageBytes ?? MEBIBYTE
    this.#maxBufferedBytes = options.maxBufferedBytes ?? MEBIBYTE
    socket.onmessage = ({ data }) => this.#onData(data as ArrayBuffer | string)
    socket.onclose = ({ code, reason }) => this.#end(fromWebSocketClose(code, reason))
  }

  get bufferedBytes(): number {
    return this.#socket.bufferedAmount
  }

  attach(receiver: LinkReceiver): void {
    this.#receiver = receiver
    queueMicrotask(() => this.#handOnEarly())
  }

  send(_lane: Lane, bytes: Uint8Array): void {
    if (this.#ended !== undefined) return
    this.#socket.send(bytes)
    if (this.#socket.bufferedAmount > this.#maxBufferedBytes) {
      this.close({
        code: 'TOO_SLOW',
        message: `${this.#socket.bufferedAmount} bytes wait to be sent; the limit is ${this.#maxBufferedBytes}. The network is too slow; connect again.`,
      })
    }
  }

  close(reason: CloseReason): void {
    if (this.#ended !== undefined) return
    this.#closedByOwner = true
    this.#end(reason)
    const { code, text } = toWebSocketClose(reason)
    this.#socket.close(code, text)
  }

  #onData(data: ArrayBuffer | string): void {
    if (this.#ended !== undefined) return
    if (typeof data === 'string') {
      this.close({
        code: 'MALFORMED',
        message: 'the server sent text, but Tickmesh servers send only binary messages. Check the URL.',
      })
      return
    }
    if (data.byteLength > this.#maxMessageBytes) {
      this.close({
        code: 'TOO_LARGE',
        message: `the server sent a message of ${data.byteLength} bytes; the limit is ${this.#maxMessageBytes}. Update Tickmesh on the server.`,
      })
      return
    }
    const bytes = new Uint8Array(data)
    if (this.#early === undefined) this.#deliver(bytes)
    else if (this.#early.length < MAX_EARLY) this.#early.push(bytes)
    else
      this.close({
        code: 'BAD_STATE',
        message: FULL_TEXTS
          ? `more than ${MAX_EARLY} messages arrived before attach() was called. Call it before the next await.`
          : 'attach() came too late.',
      })
  }

  #deliver(bytes: Uint8Array): void {
    try {
      this.#receiver?.onMessage('reliable', bytes)
    } finally {
      // This makes a receiver fail that keeps the bytes. Built pages leave it out.
      if (FULL_TEXTS) bytes.fill(POISON)
    }
  }

  #handOnEarly(): void {
    const early = this.#early
    const endedEarly = early && this.#ended
    this.#early = undefined
    for (const bytes of early ?? []) if (!this.#closedByOwner) this.#deliver(bytes)
    if (endedEarly) this.#receiver?.onClose(endedEarly)
  }

  #end(reason: CloseReason): void {
    if (this.#ended !== undefined) return
    this.#ended = reason
    // Tell the owner a moment later, because this may run while the owner calls a method of this link. If messages
    // still wait for `attach`, deliver them first.
    if (this.#early === undefined) queueMicrotask(() => this.#receiver?.onClose(reason))
  }
}
