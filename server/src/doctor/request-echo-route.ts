/**
 * Tells the doctor how its request arrived at the server. The doctor sends `POST <path>/visit?tickmesh&mark=...` to the
 * public URL, so the request passes all proxies. Then it asks the server itself, with `GET` and the same mark, what
 * arrived. Only programs on this machine get an answer to that, or those that have the metrics token.
 */

import { randomBytes } from 'node:crypto'
import type { IncomingMessage } from 'node:http'
import { answerJson, type HttpRoute } from '../connections/http-route.ts'
import { IpRangeSet, originalAddress, parseAddress, withTrustedHeader } from '../connections/ip-range-set.ts'
import { requestSourceOf } from '../connections/request-ip-and-origin.ts'
import { asksFor } from '../connections/websocket-paths.ts'
import { setBounded } from '../core/bounded-map.ts'
import { ProtectedRoute } from '../operations/protected-route.ts'
import type { ServeOptions } from '../settings/serve-options.ts'

/** A request as it arrived at the server. */
export interface ReceivedProbe {
  /** The address at the other end of the connection: that of the last proxy, if there is one. */
  readonly peer: string
  /** The `X-Forwarded-For` header. Empty if only another header shows that there is a proxy. */
  readonly forwardedFor?: string | undefined
  /** Whether the server believes what this peer says about the address of its client. */
  readonly isTrusted: boolean
  /** The address for which the server counts the request. */
  readonly countedAs: string
  readonly host?: string | undefined
}

/** The answer to a marked request, and to the question how it arrived. */
export interface ProbeResponse {
  readonly tickmesh: 'visit'
  /** Differs for each process. */
  readonly server: string
  readonly visit?: ReceivedProbe | undefined
}

const MARK = /^[0-9a-f]{32}$/
const MAX_VISITS = 32

export class RequestEchoRoute {
  readonly #path: string
  readonly #trusted: IpRangeSet
  readonly #trustRealIp: boolean | undefined
  readonly #access: ProtectedRoute
  /** The newest marked requests. The oldest is forgotten first. */
  readonly #visits = new Map<string, ReceivedProbe>()
  readonly #answer: ProbeResponse = { tickmesh: 'visit', server: randomBytes(8).toString('hex') }

  /** `path` is the URL path at which clients connect. */
  constructor(
    path: string,
    { trustedProxies = [], trustRealIp, ops }: Pick<ServeOptions, 'trustedProxies' | 'trustRealIp' | 'ops'>,
  ) {
    const token = typeof ops?.metrics === 'object' ? ops.metrics.token : undefined
    this.#path = path
    this.#trusted = new IpRangeSet(trustedProxies)
    this.#trustRealIp = trustRealIp
    // An answer describes only the asker's own request, so the doctor needs no token on this machine.
    this.#access = new ProtectedRoute('ops.metrics.token', token, true)
  }

  readonly take: HttpRoute = (request, response) => {
    if (!asksFor('visit', this.#path, request)) return false

    const mark = /[?&]mark=([^&]*)/.exec(request.url ?? '')?.[1] ?? ''
    if (!MARK.test(mark)) answerJson(response, 400, { message: 'A mark has 32 hexadecimal digits.' })
    else if (request.method === 'POST') {
      this.#remember(mark, request)
      answerJson(response, 200, this.#answer)
    } else if (this.#access.refusal(request) !== undefined)
      answerJson(response, 403, { message: 'Only programs on this machine may ask, or those with the metrics token.' })
    else answerJson(response, 200, { ...this.#answer, visit: this.arrived(mark) })
    return true
  }

  /** Returns undefined if no request with this mark arrived. */
  arrived(mark: string): ReceivedProbe | undefined {
    return this.#visits.get(mark)
  }

  #remember(mark: string, request: IncomingMessage): void {
    const { peer, forwardedFor, host } = withTrustedHeader(requestSourceOf(request), this.#trustRealIp)
    const visit = {
      peer,
      forwardedFor,
      host,
      isTrusted: this.#trusted.has(parseAddress(peer) ?? []),
      countedAs: originalAddress(peer, forwardedFor, this.#trusted),
    }
    setBounded(this.#visits, mark, visit, MAX_VISITS)
  }
}
