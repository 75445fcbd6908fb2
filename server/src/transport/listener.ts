/**
 * The interface of the code that listens on the players' port. It accepts WebSockets on one path, after asking the
 * connection guard, and passes other HTTP requests to a Node request handler. There are two implementations, one with
 * `ws` and one with uWebSockets.js; to a game they behave the same.
 */
import type { IncomingMessage, OutgoingHttpHeaders, ServerResponse } from 'node:http'
import { NetError } from '@tickmesh/shared'
import type { Link } from '@tickmesh/shared/internal'
import type { Asking, ConnectionAttempt, Entry, RequestSource } from '../connections/connection-guard.ts'

/** The server's own certificate and key, as PEM files. */
export interface TlsFiles {
  readonly certFile: string
  readonly keyFile: string
}

/** The contents of `TlsFiles`. */
export interface TlsPair {
  readonly cert: string
  readonly key: string
}

export type RequestHandler = (request: IncomingMessage, response: ServerResponse) => unknown

/**
 * Answers requests for the game's page, and calls `next` if it has no such file. A shard then looks for the file on the
 * other shards, which may have another build of the page. Express and most other HTTP libraries call `next`
 * automatically.
 */
export interface PageHandler {
  (request: IncomingMessage, response: ServerResponse, next?: (error?: unknown) => void): unknown
  /** Whether a file of the page has this name, without its folder. `servePage` has it. */
  readonly hasFile?: (name: string) => boolean
}

export interface ListenerOptions {
  /** 0 takes any free port. */
  readonly port: number
  readonly host: string | undefined
  readonly path: string
  readonly tls: TlsFiles | undefined
  readonly maxMessageBytes: number
  readonly maxBufferedBytes: number
  /**
   * The server disconnects clients that are silent for this many ms. The WebSocket library must wait longer, because it
   * gives no reason.
   */
  readonly idleMs: number
  /** Called before each WebSocket handshake; decides whether to accept it. */
  readonly knock: (visit: RequestSource) => ConnectionAttempt
  /**
   * Called before every HTTP request that is not a WebSocket handshake, with its path; decides whether to answer it.
   */
  readonly ask: (visit: Pick<RequestSource, 'peer' | 'forwardedFor' | 'realIp'>, path: string) => Asking
  /** Calls `go` in a gap between ticks, because an answer may take long. Returns false if too many requests wait. */
  readonly whenTime: (address: string, go: () => void) => boolean
  /**
   * Receives each new connection. The callback must call `link.attach` before it returns. When the connection ends, the
   * transport itself calls `entry.left`.
   */
  readonly accept: (link: Link, entry: Entry) => void
  readonly handleRequest: RequestHandler
  /** Whether one of the game's `routes` answers this request. The server of an app then passes it on, too. */
  readonly hasRoute?: ((request: Pick<IncomingMessage, 'method' | 'url'>) => boolean) | undefined
  /** Receives errors that a link's receiver threw in `onMessage`. */
  readonly onDefect: (error: unknown) => void
}

export type FrontName = 'ws' | 'uWebSockets.js'

export interface Listener {
  readonly name: FrontName
  readonly port: number
  /** With `tls`: new connections get this pair, which the files have now. If this throws, the previous pair stays. */
  useCertificate?(pair: TlsPair): void
  /** Stops listening, and lets running HTTP requests finish for up to 2 s. Close all WebSocket connections before. */
  close(): Promise<void>
}

/** A shard that forwards a connection to another shard sends the client's address, signed, in this HTTP header. */
export const VOUCHER_HEADER = 'x-tickmesh-voucher'
/** When the server closes, running HTTP requests may take this many ms to finish. Then they are cut. */
export const CUT_AFTER_MS = 2_000
/** The largest request body that is accepted, in bytes. */
export const MAX_BODY_BYTES = 1_048_576
/** The most bytes of headers that a request may have. Load balancers pass on up to 64 kB, most of it cookies. */
export const MAX_HEADER_BYTES = 65_536

/** An HTTP answer that refuses a request. `text` is shown to the user. */
export interface Refusal {
  readonly status: number
  readonly text: string
}

/** Returns what the client gets if the connection guard does not let it in. */
export function refusalOf({ status, code, message }: Extract<Asking, { ok: false }>): Refusal {
  return { status, text: `${code}: ${message}` }
}

/** Answers with one line of text. */
export function answerPlainly(
  response: ServerResponse,
  { status, text }: Refusal,
  headers?: OutgoingHttpHeaders,
): void {
  const body = `${text}\n`
  const length = Buffer.byteLength(body)
  response.writeHead(status, { 'Content-Type': 'text/plain; charset=utf-8', 'Content-Length': length, ...headers })
  response.end(body)
}

/** Returns undefined if the length is accepted. For a body in chunks it is unknown, so each front counts its bytes. */
export function refusedBody(length: string | undefined): Refusal | undefined {
  if (Number(length ?? 0) <= MAX_BODY_BYTES) return undefined
  return { status: 413, text: `The request body has ${length} bytes. Send at most ${MAX_BODY_BYTES}.` }
}

/** The answer to a request whose body in chunks becomes too long. */
export const BODY_TOO_LONG: Refusal = {
  status: 413,
  text: `The request body is too long. Send at most ${MAX_BODY_BYTES} bytes.`,
}

/** The answer to an HTTP request when too many others already wait for a gap between ticks. */
export const TOO_MANY_WAIT: Refusal = {
  status: 503,
  text: 'TOO_MANY_CONNECTIONS: too many HTTP requests are waiting for an answer. Try again in a second.',
}

/** Some proxies ask for `http://game.example/page` instead of `/page`. Returns the path and the query. */
export function withoutOrigin(url = ''): string {
  const path = url.replace(/^https?:\/\/[^/?]*/i, '')
  return path.startsWith('/') || path === url ? path : `/${path}`
}

export function wrongPath(path: string): Refusal {
  return { status: 404, text: `This path takes no WebSockets. Clients connect at ${path}.` }
}

export function portInUse(port: number, detail: string): NetError {
  return new NetError(
    'PORT_IN_USE',
    `port ${port} ${detail}.`,
    'Stop the other program, or choose another port; 0 takes any free port.',
  )
}
