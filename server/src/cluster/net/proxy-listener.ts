/**
 * Other shards pass players on to this shard's cluster port, and this file accepts them. These players get the same limits
 * and links as those who connect directly. Other shards also ask here for files of the game's page.
 */
import { createServer, type IncomingMessage } from 'node:http'
import type { Duplex } from 'node:stream'
import type { CloseReason } from '@tickmesh/shared'
import type { Link } from '@tickmesh/shared/internal'
import type { ConnectionAttempt, Entry, RequestSource } from '../../connections/connection-guard.ts'
import type { Limits } from '../../connections/limits.ts'
import { requestSourceOf } from '../../connections/request-ip-and-origin.ts'
import { packToClient } from '../../room/connection/player-connection.ts'
import { type RequestHandler, VOUCHER_HEADER } from '../../transport/listener.ts'
import { WsTransport } from '../../transport/ws-transport.ts'
import type { ClientIpSigner } from './client-ip-signer.ts'

export interface ProxyListenerOptions {
  readonly limits: Pick<Limits, 'maxMessageBytes' | 'maxBufferedBytes'>
  readonly addresses: Pick<ClientIpSigner, 'renewed'>
  readonly knock: (visit: RequestSource) => ConnectionAttempt
  /** The callback must call `link.attach` before it returns. */
  readonly accept: (link: Link, entry: Entry) => void
  /** Receives errors that a link's receiver threw in `onMessage`. */
  readonly onDefect: (error: unknown) => void
  /** Answers another shard that asks for a file of the game's page. */
  readonly sendFile: RequestHandler
}

/** How long another shard may take to send its handshake. */
const HANDSHAKE_MS = 3_000

export class ProxyListener {
  readonly #options: ProxyListenerOptions
  readonly #transport: WsTransport
  /** Reads the WebSocket handshakes. It does not listen: the cluster port has accepted the connections. */
  readonly #http = createServer()
  /** For each connection without a handshake, a function that ends its time limit. */
  readonly #handshakes = new WeakMap<Duplex, () => void>()

  constructor(options: ProxyListenerOptions) {
    this.#options = options
    this.#transport = new WsTransport({ ...options.limits, onDefect: options.onDefect })
    this.#http.on('upgrade', (request, socket, head) => this.#upgrade(request, socket, head))
    this.#http.on('request', (request, response) => {
      this.#handshakes.get(request.socket)?.()
      options.sendFile(request, response)
    })
  }

  take(socket: Duplex): void {
    const deadline = setTimeout(() => socket.destroy(), HANDSHAKE_MS)
    const done = (): void => clearTimeout(deadline)
    socket.once('close', done)
    this.#handshakes.set(socket, done)
    this.#http.emit('connection', socket)
  }

  #upgrade(request: IncomingMessage, socket: Duplex, head: Buffer): void {
    const { addresses, knock, accept } = this.#options
    this.#handshakes.get(socket)?.()
    socket.on('error', () => socket.destroy())
    const voucher = addresses.renewed(String(request.headers[VOUCHER_HEADER]))
    const attempt = knock({ ...requestSourceOf(request), voucher })
    if (attempt.ok) socket.once('close', () => attempt.entry.left())
    this.#transport.handleUpgrade(request, socket, head, (link) => {
      if (attempt.ok) accept(link, { ...attempt.entry, carried: true })
      else refuse(link, attempt)
    })
  }
}

/** The other shard passes this message on to the player, who would not see an HTTP answer. */
function refuse(link: Link, { code, message }: CloseReason): void {
  link.attach({ onMessage: () => {}, onClose: () => {} })
  link.send('reliable', packToClient({ t: 'refused', code, message }))
  link.close({ code, message })
}
