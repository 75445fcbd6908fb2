/**
 * Accepts WebSocket connections with the package `ws`, for an HTTP server that the caller owns. Sets the limits for
 * messages and fragments, and turns compression off. A malformed handshake is answered with an HTTP error.
 */
import type { IncomingMessage } from 'node:http'
import type { Duplex } from 'node:stream'
import type { Link } from '@tickmesh/shared/internal'
import { WebSocketServer } from 'ws'
import { SharedReadBuffer } from './shared-read-buffer.ts'
import { SHORT_HEADER_BYTES } from './ws-frame-reader.ts'
import { WsFrameWriter } from './ws-frame-writer.ts'
import { WsLink, type WsLinkOptions } from './ws-link.ts'

export interface WsTransportOptions {
  /**
   * The largest message that a client may send, in bytes; 65,536 by default and at most. A larger one closes the
   * connection with TOO_LARGE.
   */
  readonly maxMessageBytes?: number
  /**
   * How many unsent bytes may wait for one client; 1 MiB by default. Above that the client is dropped with TOO_SLOW.
   * The megabytes that the operating system buffers do not count.
   */
  readonly maxBufferedBytes?: number
  /** How long a client may take to answer a close, in ms; 2,000 by default. After that it is cut off. */
  readonly closeTimeoutMs?: number
  /** Receives errors that a link's receiver threw in `onMessage`. */
  readonly onDefect?: (error: unknown) => void
}

const MAX_MESSAGE_BYTES = 65_536

export class WsTransport {
  readonly #server: WebSocketServer
  readonly #writer = new WsFrameWriter()
  readonly #options: WsLinkOptions

  constructor(options: WsTransportOptions = {}) {
    this.#options = {
      maxMessageBytes: Math.min(options.maxMessageBytes ?? MAX_MESSAGE_BYTES, MAX_MESSAGE_BYTES),
      maxBufferedBytes: options.maxBufferedBytes ?? 1_048_576,
      closeTimeoutMs: options.closeTimeoutMs ?? 2_000,
      onDefect: options.onDefect ?? (() => {}),
      reading: new SharedReadBuffer(SHORT_HEADER_BYTES),
    }
    this.#server = new WebSocketServer({
      noServer: true,
      clientTracking: false,
      perMessageDeflate: false,
      maxPayload: this.#options.maxMessageBytes,
      maxFragments: 64,
      maxBufferedChunks: 256,
    })
  }

  /**
   * Completes the handshake of an 'upgrade' event, if it is sound. `accept` must call `link.attach` before it returns.
   */
  handleUpgrade(request: IncomingMessage, socket: Duplex, head: Buffer, accept: (link: Link) => void): void {
    this.#server.handleUpgrade(request, socket, head, (ws) => {
      accept(new WsLink(ws, socket, this.#writer, this.#options))
    })
  }
}
