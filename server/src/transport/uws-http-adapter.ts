/**
 * Answers plain HTTP requests on the port of uWebSockets.js with a Node request handler. Each request goes through an
 * in-memory stream into a Node HTTP server that does not listen, so a game's handler gets the usual `IncomingMessage`
 * and `ServerResponse`. This is slower than Node alone, but players' messages do not come this way.
 *
 * At most 1,024 requests run at a time. If there are more, or if too much unread data waits, the oldest are cut. Each
 * connection serves one request, because uWebSockets.js offers no way to close idle connections.
 */
import {
  request as askNode,
  type ClientRequest,
  createServer,
  type IncomingMessage,
  type OutgoingHttpHeaders,
} from 'node:http'
import { type Duplex, duplexPair } from 'node:stream'
import { forwardedForOf } from '../connections/local-client-detector.ts'
import {
  BODY_TOO_LONG,
  CUT_AFTER_MS,
  type ListenerOptions,
  MAX_BODY_BYTES,
  MAX_HEADER_BYTES,
  refusalOf,
  refusedBody,
  TOO_MANY_WAIT,
} from './listener.ts'
import type { UwsRequest, UwsResponse } from './uws-module.ts'
import { refuse, UwsResponseWriter } from './uws-response-writer.ts'

const MAX_REQUESTS = 1_024
/** Limit for the bytes that are waiting for clients that read slowly. Above it, some answers are cut. */
const MAX_BUFFERED_BYTES = 67_108_864
/** Headers that belong to the connection and not to the request. */
const HOP_BY_HOP = new Set(['connection', 'keep-alive', 'proxy-connection', 'te', 'trailer', 'upgrade', 'expect'])

/** The parts of a request that are needed later. uWebSockets.js discards the request when its callback returns. */
interface Asked {
  readonly peer: string
  readonly method: string
  readonly path: string
  readonly headers: OutgoingHttpHeaders
}

/** Writes the request's body into `to`: first the part that has arrived, then the rest as it arrives. */
type Body = (to: ClientRequest) => void

/** The request gets some more headers on its way to Node, and the answers of a game may have long ones, too. */
const HEADER_SIZE = { maxHeaderSize: 2 * MAX_HEADER_BYTES }

type UwsHttpOptions = Pick<ListenerOptions, 'handleRequest' | 'ask' | 'whenTime' | 'tls'>

export class UwsHttpAdapter {
  /** The port at which the requests arrive. It is known only when the server listens. */
  port = 0
  readonly #server
  readonly #options: UwsHttpOptions
  readonly #answers = new Set<UwsResponseWriter>()
  #idle: PromiseWithResolvers<void> | undefined
  #bufferedBytes = 0
  #isCutting = false

  constructor(options: UwsHttpOptions) {
    this.#server = createServer(HEADER_SIZE, options.handleRequest)
    this.#options = options
  }

  /** Answers one HTTP request. */
  take(response: UwsResponse, request: UwsRequest): void {
    const peer = remoteAddressOf(response)
    const forwardedFor = forwardedForOf((name) => joined(request, name))
    const asking = this.#options.ask({ peer, forwardedFor, realIp: joined(request, 'x-real-ip') }, request.getUrl())
    if (!asking.ok) return refuse(response, refusalOf(asking))
    const refusal = refusedBody(request.getHeader('content-length'))
    if (refusal !== undefined) return refuse(response, refusal)
    const asked = read(request, peer)
    let way: readonly Duplex[] = []
    const onOver = (): void => {
      this.#answers.delete(answer)
      for (const end of way) end.destroy()
      if (this.#answers.size === 0) this.#idle?.resolve()
    }
    const answer = new UwsResponseWriter(response, asked.method === 'HEAD', onOver, (change) => this.#buffered(change))
    this.#answers.add(answer)
    if (this.#bufferedBytes > MAX_BUFFERED_BYTES || this.#answers.size > MAX_REQUESTS) this.#cut()
    const body = bodyOf(response, () => answer.refuse(BODY_TOO_LONG))
    const go = (): void => {
      if (answer.isOver) return
      const [ours, servers] = duplexPair()
      way = [ours, servers]
      this.#ask(asked, body, ours, servers, answer)
    }
    if (asking.address === undefined) go()
    else if (!this.#options.whenTime(asking.address, go)) answer.refuse(TOO_MANY_WAIT)
  }

  /** Resolves when all running requests have ended. After 2 s it cuts the rest. */
  close(): Promise<void> {
    if (this.#answers.size === 0) return Promise.resolve()
    const cut = setTimeout(() => {
      for (const answer of [...this.#answers]) answer.fail()
    }, CUT_AFTER_MS)
    this.#idle = Promise.withResolvers()
    return this.#idle.promise.finally(() => clearTimeout(cut))
  }

  /**
   * Counts the bytes that wait for slow readers. If there are too many, cuts some answers, but only in the next turn of
   * the event loop, because uWebSockets.js may be in the middle of sending one of them.
   */
  #buffered(change: number): void {
    this.#bufferedBytes += change
    if (this.#isCutting || this.#bufferedBytes <= MAX_BUFFERED_BYTES) return
    this.#isCutting = true
    setImmediate(() => {
      this.#isCutting = false
      this.#cut()
    })
  }

  #cut(): void {
    for (const answer of [...this.#answers]) {
      const isFull = this.#bufferedBytes > MAX_BUFFERED_BYTES
      if (this.#answers.size > MAX_REQUESTS || (isFull && answer.bufferedBytes > 0)) answer.fail()
      else if (!isFull) return
    }
  }

  #ask(
    { peer, method, path, headers }: Asked,
    body: Body,
    ours: Duplex,
    servers: Duplex,
    answer: UwsResponseWriter,
  ): void {
    dressAsSocket(servers, peer, this.port, this.#options.tls !== undefined)
    ours.on('error', () => answer.fail())
    servers.on('error', () => {})
    this.#server.emit('connection', servers)
    try {
      const asking = askNode({ ...HEADER_SIZE, method, path, headers, setHost: false, createConnection: () => ours })
      asking.on('response', (incoming: IncomingMessage) => answer.begin(incoming))
      asking.on('error', () => answer.fail())
      body(asking)
    } catch {
      // Node refuses some header names, values and paths that uWebSockets.js accepts.
      answer.refuse({ status: 400, text: 'This request is malformed. Check its path and headers.' })
    }
  }
}

function bodyOf(response: UwsResponse, onTooLong: () => void): Body {
  const kept: Buffer[] = []
  let byteLength = 0
  let isWhole = false
  let to: ClientRequest | undefined
  const bring = (): void => {
    for (const part of kept.splice(0)) to?.write(part)
    if (isWhole) to?.end()
  }
  response.onData((chunk, isLast) => {
    const wasShort = byteLength <= MAX_BODY_BYTES
    byteLength += chunk.byteLength
    if (byteLength > MAX_BODY_BYTES) {
      if (wasShort) onTooLong()
      return
    }
    // Copy the bytes: uWebSockets.js reuses them when the handler returns.
    if (chunk.byteLength > 0) kept.push(Buffer.from(chunk.slice(0)))
    isWhole = isLast
    if (to !== undefined) bring()
  })
  return (request) => {
    to = request
    bring()
  }
}

/** Returns all values of a header in order, joined by commas. */
export function joined(request: UwsRequest, header: string): string | undefined {
  const lines: string[] = []
  request.forEach((name, value) => {
    if (name === header) lines.push(value)
  })
  return lines.length === 0 ? undefined : lines.join(',')
}

function read(request: UwsRequest, peer: string): Asked {
  const headers: Record<string, string[]> = {}
  request.forEach((name, value) => {
    if (HOP_BY_HOP.has(name)) return
    const values = Object.hasOwn(headers, name) ? headers[name] : undefined
    if (values === undefined) headers[name] = [value]
    else values.push(value)
  })
  const query = request.getQuery()
  return {
    peer,
    method: request.getCaseSensitiveMethod().toUpperCase(),
    path: query === undefined || query === '' ? request.getUrl() : `${request.getUrl()}?${query}`,
    // Private pages know some proxies only by `Connection: upgrade`. Without the header `Upgrade`, Node ignores it.
    headers: {
      ...headers,
      connection: /\bupgrade\b/i.test(request.getHeader('connection')) ? 'close, upgrade' : 'close',
    },
  }
}

/** Adds to a stream the properties of a socket that request handlers use. */
function dressAsSocket(stream: Duplex, remoteAddress: string, localPort: number, encrypted: boolean): void {
  const same = (): Duplex => stream
  Object.assign(stream, {
    remoteAddress,
    localPort,
    encrypted,
    setTimeout: same,
    setNoDelay: same,
    setKeepAlive: same,
    ref: same,
    unref: same,
  })
}

/** The client's address as Node writes it: `127.0.0.1`, `::1`, `::ffff:127.0.0.1`. */
export function remoteAddressOf(response: UwsResponse): string {
  const bytes = new Uint8Array(response.getRemoteAddress())
  if (bytes.length === 4) return bytes.join('.')
  if (bytes.length !== 16) return ''
  if (bytes.subarray(0, 10).every((byte) => byte === 0) && bytes[10] === 255 && bytes[11] === 255)
    return `::ffff:${bytes.subarray(12).join('.')}`
  const groups = new DataView(bytes.buffer)
  const text = Array.from({ length: 8 }, (_, n) => groups.getUint16(2 * n).toString(16)).join(':')
  return new URL(`http://[${text}]`).hostname.slice(1, -1)
}
