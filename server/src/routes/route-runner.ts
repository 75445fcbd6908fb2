/**
 * Runs a game's HTTP routes. A request that its route cannot finish gets the status 503, after which the senders of
 * webhooks try again.
 */
import type { IncomingMessage, ServerResponse } from 'node:http'
import { createRequestListener } from '@remix-run/node-fetch-server'
import type { HttpRoute } from '../connections/http-route.ts'
import { callGuarded } from '../log/catch-game-errors.ts'
import { failureLine } from '../log/game-error-log-line.ts'
import type { Log } from '../log/log-line.ts'
import { CUT_AFTER_MS } from '../transport/listener.ts'
import { type FoundRoute, type RequestLine, RouteTable } from './route-table.ts'

type Handler<Server> = (
  request: Request,
  context: { readonly server: Server; readonly params: FoundRoute<never>['params'] },
) => Response | Promise<Response>

/** With more unfinished bodies, the oldest is refused. So slow senders cannot keep a webhook out. */
const MAX_UPLOADS = 128
/** With more running handlers, new requests are refused. */
const MAX_RUNNING = 1_024
/** From the arrival of a request until its handler has returned. */
const TIMEOUT_MS = 30_000

/** Answers a request with 503. `why` ends a sentence of the log. */
type Refuse = (why: string) => void

export class RouteRunner<Server> {
  readonly #table: RouteTable<Handler<Server>>
  readonly #log: Log
  /** Requests whose body is arriving, the oldest first. */
  readonly #uploads = new Set<Refuse>()
  /** All requests without an answer. */
  readonly #unanswered = new Map<Refuse, Promise<Response>>()
  #state: { readonly is: 'starting' | 'stopping' } | { readonly is: 'serving'; readonly server: Server } = {
    is: 'starting',
  }

  /** Throws BAD_ARGUMENT for a malformed route, or one that covers a path of the server. */
  constructor(routes: Readonly<Record<string, Handler<Server>>>, path: string, log: Log) {
    this.#table = new RouteTable(routes, path)
    this.#log = log
  }

  readonly has = (request: RequestLine): boolean => this.#table.find(request) !== undefined

  readonly take: HttpRoute = (request, response) => {
    const route = this.#table.find(request)
    if (route !== undefined) this.#adapt(route, request, response)
    return route !== undefined
  }

  open(server: Server): void {
    if (this.#state.is === 'starting') this.#state = { is: 'serving', server }
  }

  /** Refuses new requests. Resolves when all others have an answer. */
  async close(): Promise<void> {
    this.#state = { is: 'stopping' }
    const cut = setTimeout(() => {
      for (const refuse of this.#unanswered.keys()) refuse('the server has stopped before it was answered')
    }, CUT_AFTER_MS)
    await Promise.allSettled(this.#unanswered.values())
    clearTimeout(cut)
  }

  #adapt(route: FoundRoute<Handler<Server>>, incoming: IncomingMessage, response: ServerResponse): void {
    let isWellFormed = false
    const answer = (request: Request): Promise<Response> => {
      isWellFormed = true
      return this.#answer(route, request)
    }
    const onError = (error: unknown): Response => {
      if (!isWellFormed) return plainly(400, 'This request is malformed. Check its path and headers.')
      // The route's name stands for the URL, which may have a secret.
      this.#log(failureLine('request-failed', `the route "${route.name}" failed. Fix it. The cause`, error, {}))
      return plainly(500, 'The server failed to answer this request. Its log says why.')
    }
    callGuarded(
      () => createRequestListener(answer, { onError })(incoming, response),
      () => response.destroy(),
    )
  }

  async #answer(route: FoundRoute<Handler<Server>>, request: Request): Promise<Response> {
    const state = this.#state
    if (state.is !== 'serving') return this.#refusal(route, `the server is ${state.is}`)
    if (this.#unanswered.size - this.#uploads.size >= MAX_RUNNING)
      return this.#refusal(route, `${MAX_RUNNING} other requests are running`)
    const [oldest] = this.#uploads
    if (this.#uploads.size >= MAX_UPLOADS) oldest?.(`its body was the slowest of ${MAX_UPLOADS}`)

    const { promise: refused, resolve } = Promise.withResolvers<Response>()
    const refuse: Refuse = (why) => {
      if (forget()) resolve(this.#refusal(route, why))
    }
    const timeout = setTimeout(refuse, TIMEOUT_MS, `it has taken ${TIMEOUT_MS / 1000} s`)
    const forget = (): boolean => {
      clearTimeout(timeout)
      this.#uploads.delete(refuse)
      return this.#unanswered.delete(refuse)
    }
    const run = async (): Promise<Response> => {
      // A handler gets a whole body or is not called, so it never acts on a part of one.
      const whole = await withWholeBody(request)
      if (!this.#uploads.delete(refuse) || whole === undefined) return plainly(400, 'The request is incomplete.')
      const response = await route.handler(whole, { server: state.server, params: route.params })
      // Hono replaces the global Response, so `instanceof Response` would refuse a result of `fetch`.
      if (!(response?.headers instanceof Headers)) throw new Error("it must return a Response: new Response('ok').")
      return response
    }
    this.#uploads.add(refuse)
    const answer = Promise.race([refused, run().finally(forget)])
    this.#unanswered.set(refuse, answer)
    return answer
  }

  #refusal({ name }: FoundRoute<Handler<Server>>, why: string): Response {
    const message = `a request for the route "${name}" got the status 503, because ${why}.`
    this.#log({ level: 'warn', event: 'request-refused', message })
    return plainly(503, 'The server cannot answer now. Try again in a second.', {
      'Retry-After': '1',
      Connection: 'close',
    })
  }
}

/** Returns undefined if the body breaks off, or if the web's `Request` forbids the method, such as TRACE. */
async function withWholeBody(request: Request): Promise<Request | undefined> {
  try {
    const { url, method, headers, signal } = request
    const body = method === 'GET' || method === 'HEAD' ? null : await request.arrayBuffer()
    return new Request(url, { method, headers, signal, body })
  } catch {
    return undefined
  }
}

function plainly(status: number, text: string, headers?: Record<string, string>): Response {
  return new Response(`${text}\n`, { status, headers: { 'Content-Type': 'text/plain; charset=utf-8', ...headers } })
}
