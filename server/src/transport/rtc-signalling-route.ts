/**
 * WebRTC signalling on the players' port: `POST <path>/rtc` with `{"sdp": offer}` is answered by `{"sdp": answer}`,
 * which contains all candidates. The connection guard checks each request, as it does for WebSockets. If WebRTC is off,
 * the answer says so, and clients use a WebSocket.
 */
import type { IncomingMessage, ServerResponse } from 'node:http'
import type { NetErrorCode } from '@tickmesh/shared'
import { isRecord, type Link, parseJson } from '@tickmesh/shared/internal'
import type { ConnectionGuard, Entry } from '../connections/connection-guard.ts'
import { requestSourceOf } from '../connections/request-ip-and-origin.ts'
import { asksFor } from '../connections/websocket-paths.ts'
import { playerAddress } from './rtc-reachability.ts'
import type { RtcTransport } from './rtc-transport.ts'

export interface RtcRouteOptions {
  /** The URL path at which clients connect; signalling is at `<path>/rtc`. */
  readonly path: string
  /** How long a request's body may take to arrive, in ms. */
  readonly bodyTimeoutMs: number
  readonly doorkeeper: Pick<ConnectionGuard, 'knock' | 'originProblem'>
  /** Undefined if WebRTC is off. */
  readonly transport: RtcTransport | undefined
  /** If WebRTC is unavailable, answers as if it were off. Browsers would print an error status in their console. */
  readonly isOptional?: boolean
  /** Calls `go` in a gap between ticks, because creating a peer may take long. Returns false if too many requests wait. */
  readonly whenTime: (address: string, go: () => void) => boolean
  /** Receives each open link. The callback must call `link.attach` before it returns, so that no message is lost. */
  readonly accept: (link: Link, entry: Entry) => void
}

const MAX_BODY_BYTES = 16_384

export class RtcSignallingRoute {
  readonly #options: RtcRouteOptions

  constructor(options: RtcRouteOptions) {
    this.#options = options
  }

  /** Number of peers, including those that are opening or closing. */
  get peerCount(): number {
    return this.#options.transport?.peerCount ?? 0
  }

  /** Closes all peers, after a moment in which they can receive their last messages. */
  async close(): Promise<void> {
    await this.#options.transport?.close()
  }

  readonly take = (request: IncomingMessage, response: ServerResponse): boolean => {
    if (!asksFor('rtc', this.#options.path, request)) return false
    const { origin } = request.headers
    response.setHeader('Vary', 'Origin')
    response.setHeader('Cache-Control', 'no-store')
    // Pages that may connect by WebSocket may read the answer, such as pages of other shards.
    if (origin !== undefined && this.#options.doorkeeper.originProblem(requestSourceOf(request)) === undefined) {
      response.setHeader('Access-Control-Allow-Origin', origin)
      response.setHeader('Access-Control-Allow-Methods', 'POST')
      response.setHeader('Access-Control-Allow-Headers', 'Content-Type')
      response.setHeader('Access-Control-Max-Age', '600')
    }
    response.on('error', () => response.destroy())
    if (request.method === 'OPTIONS') {
      request.resume()
      response.writeHead(204).end()
    } else if (this.#options.transport === undefined) {
      request.resume()
      answer(response, 200, { webrtc: false })
    } else if (request.method !== 'POST') {
      request.resume()
      refuse(response, 405, 'MALFORMED', 'send a POST request with {"sdp": offer} to start WebRTC.')
    } else {
      void this.#signal(request, response, this.#options.transport)
    }
    return true
  }

  #whenTime(address: string): Promise<boolean> {
    return new Promise((resolve) => {
      if (!this.#options.whenTime(address, () => resolve(true))) resolve(false)
    })
  }

  async #signal(request: IncomingMessage, response: ServerResponse, transport: RtcTransport): Promise<void> {
    const { doorkeeper: guard, bodyTimeoutMs, accept } = this.#options
    const visitor = requestSourceOf(request)
    const knock = guard.knock(visitor, performance.now())
    if (!knock.ok) {
      request.resume()
      return refuse(response, knock.status, knock.code, knock.message)
    }
    const { entry } = knock
    const decline = (status: number, code: NetErrorCode, message: string): void => {
      if (status === 503 && this.#options.isOptional) answer(response, 200, { webrtc: false })
      else refuse(response, status, code, message)
    }
    const leave = (status: number, code: NetErrorCode, message: string): void => {
      entry.left()
      decline(status, code, message)
    }
    const sdp = offerIn(await readBody(request, bodyTimeoutMs))
    if (sdp === undefined || response.destroyed) {
      const problem = `the request must contain {"sdp": offer} and have at most ${MAX_BODY_BYTES} bytes`
      return leave(400, 'MALFORMED', `${problem}. Send it again, or connect by WebSocket.`)
    }
    // First, because a player may reach a TURN server that was not known before.
    await transport.refreshIceServers()
    if (!transport.isOpenTo(playerAddress(visitor)))
      return leave(503, 'NOT_READY', 'the server has no address for WebRTC that you can reach. Connect by WebSocket.')
    if (!(await this.#whenTime(entry.address)) || response.destroyed) {
      const problem = 'too many WebRTC connections are being made. Connect by WebSocket instead.'
      return leave(503, 'TOO_MANY_CONNECTIONS', problem)
    }
    const result = await transport.answer(
      sdp,
      (link) => accept(link, entry),
      () => entry.left(),
    )
    if (result.ok) answer(response, 200, { sdp: result.answer })
    else decline(result.status, result.code, result.message)
  }
}

/** Returns undefined if the body is too long, too slow or incomplete. */
function readBody(request: IncomingMessage, timeoutMs: number): Promise<string | undefined> {
  return new Promise((resolve) => {
    const chunks: Buffer[] = []
    let byteLength = 0
    const end = (): void => {
      clearTimeout(timer)
      resolve(request.complete && byteLength <= MAX_BODY_BYTES ? Buffer.concat(chunks).toString() : undefined)
    }
    const timer = setTimeout(end, timeoutMs)
    request.on('data', (chunk: Buffer) => {
      byteLength += chunk.length
      if (byteLength <= MAX_BODY_BYTES) chunks.push(chunk)
      else end()
    })
    for (const event of ['end', 'error', 'close']) request.on(event, end)
  })
}

function offerIn(body = ''): string | undefined {
  const read = parseJson(body)
  return isRecord(read) && typeof read.sdp === 'string' ? read.sdp : undefined
}

function refuse(response: ServerResponse, status: number, code: string, message: string): void {
  if (response.headersSent) return
  // The rest of a refused request is never read, so this connection cannot be used for another request.
  response.setHeader('Connection', 'close')
  answer(response, status, { code, message })
}

function answer(response: ServerResponse, status: number, body: Readonly<Record<string, unknown>>): void {
  if (response.destroyed || response.headersSent) return
  response.writeHead(status, { 'Content-Type': 'application/json' }).end(JSON.stringify(body))
}
