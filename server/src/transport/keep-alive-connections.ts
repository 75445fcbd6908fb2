/**
 * Decides which connections of an HTTP server stay open for another request. Load balancers use their connections again
 * for up to 15 minutes. If the server closes a connection at the moment when a request arrives, the visitor gets the
 * error 502.
 */
import type { Server, ServerResponse } from 'node:http'
import type { Socket } from 'node:net'

/** How long a connection may wait for its next request, in ms. */
export const KEEP_ALIVE_MS = 920_000
/** With more open connections than this, each is closed after its answer. Connections of players do not count. */
const MAX_KEPT = 1_024

export class KeepAliveConnections {
  /**
   * All open connections, also those in a TLS handshake. Node's server waits for them when it closes, but has no list.
   */
  readonly sockets = new Set<Socket>()
  readonly #maxKept: number
  #players = 0

  constructor(http: Server, maxKept = MAX_KEPT) {
    this.#maxKept = maxKept
    http.on('connection', (socket: Socket) => {
      this.sockets.add(socket)
      socket.once('close', () => this.sockets.delete(socket))
    })
    http.on('upgrade', (_request, socket) => {
      this.#players++
      socket.once('close', () => this.#players--)
    })
  }

  /** Call this before a request is answered. */
  answering(response: ServerResponse): void {
    if (this.sockets.size - this.#players > this.#maxKept) response.shouldKeepAlive = false
  }
}
