/**
 * Tells a page why it could not connect: `POST <path>/origin`, because browsers hide the answer to a refused handshake.
 * Pages of all origins may read it: it says nothing that the refusal does not show, too.
 */
import type { IncomingMessage, ServerResponse } from 'node:http'
import type { ConnectionGuard } from './connection-guard.ts'
import type { HttpRoute } from './http-route.ts'
import { asksFor } from './player-paths.ts'
import { visitorOf } from './visitor.ts'

export class OriginRoute implements HttpRoute {
  readonly #path: string
  readonly #guard: Pick<ConnectionGuard, 'whyRefused'>

  /** `path` is the URL path at which clients connect. */
  constructor(path: string, guard: Pick<ConnectionGuard, 'whyRefused'>) {
    this.#path = path
    this.#guard = guard
  }

  take(request: IncomingMessage, response: ServerResponse): boolean {
    if (!asksFor('origin', this.#path, request)) return false
    request.resume()
    response.on('error', () => response.destroy())
    const refusal = this.#guard.whyRefused(visitorOf(request), performance.now())
    response.writeHead(200, {
      'Content-Type': 'application/json',
      'Access-Control-Allow-Origin': '*',
      'Cache-Control': 'no-store',
    })
    response.end(JSON.stringify(refusal === undefined ? {} : { code: refusal.code, message: refusal.message }))
    return true
  }
}
