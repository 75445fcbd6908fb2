/**
 * Decides who a request to the console comes from. A token comes only in the header `Authorization`, which no browser adds
 * by itself. So another site has nothing to send, whether by a form, a frame, or a name that it points at this server.
 */
import type { IncomingMessage } from 'node:http'
import { NetError } from '@tickmesh/shared'
import { IpRangeSet, originalAddress, withTrustedHeader } from '../../connections/ip-range-set.ts'
import { requestSourceOf } from '../../connections/request-ip-and-origin.ts'
import type { Log } from '../../log/log-line.ts'
import type { DashboardOptions } from '../../shard/options.ts'
import { isDirectRequest } from '../detect-proxy.ts'
import { bearerOf, type LoopbackOptions, ProtectedRoute, trustsLoopback } from '../protected-route.ts'
import { LOG_CLOCK } from '../server-log.ts'
import { BruteForceThrottle } from './brute-force-throttle.ts'
import { type ConsoleOptions, ConsoleTokens, type Operator } from './console-tokens.ts'

export interface ConsoleAuthOptions extends LoopbackOptions {
  readonly console?: ConsoleOptions
  readonly cluster?: { readonly dashboard?: DashboardOptions }
  readonly trustedProxies?: readonly string[]
  readonly trustRealIp?: boolean
  readonly isUnderDev?: boolean
}

const AUTHOR: Operator = { name: 'author', rights: ['read', 'change', 'dev'], token: '' }
/** A visitor that the option `cluster.dashboard` lets in. It sees only the cluster's tables. */
const ONLOOKER: Operator = { name: '', rights: [], token: '' }

export class ConsoleAuth {
  readonly tokens: ConsoleTokens
  /** Guards the cluster's tables. Undefined on a single server, and if `cluster.dashboard` is false. */
  readonly tables: ProtectedRoute | undefined
  readonly #isUnderDev: boolean
  readonly #proxies: IpRangeSet
  readonly #trustRealIp: boolean | undefined
  readonly #brake: BruteForceThrottle

  /** Throws BAD_ARGUMENT for a token that cannot be used. */
  constructor(options: ConsoleAuthOptions, log: Log) {
    const { dashboard = true } = options.cluster ?? { dashboard: false }
    this.tokens = new ConsoleTokens(options.console)
    if (dashboard !== false)
      this.tables = new ProtectedRoute(
        'the dashboard token',
        dashboard === true ? undefined : dashboard.token,
        trustsLoopback(options),
      )
    this.#isUnderDev = options.isUnderDev === true
    this.#proxies = new IpRangeSet(options.trustedProxies ?? [])
    this.#trustRealIp = options.trustRealIp
    this.#brake = new BruteForceThrottle(LOG_CLOCK, log)
  }

  /** Whether anybody can get more than the cluster's tables. */
  get hasOperators(): boolean {
    return this.#isUnderDev || !this.tokens.isEmpty
  }

  /** Resolves with undefined for a stranger. Rejects with TOO_FAST after many wrong tokens. */
  async admit(request: IncomingMessage): Promise<Operator | undefined> {
    if (this.#isUnderDev && isOfAuthor(request)) return AUTHOR
    const token = bearerOf(request)
    const seesTables = this.tables !== undefined && this.tables.refusal(request) === undefined
    if (token === undefined) return seesTables ? ONLOOKER : undefined
    const operator = this.tokens.operatorOf(token) ?? (seesTables && this.tables?.needsToken ? ONLOOKER : undefined)
    const { peer, forwardedFor } = withTrustedHeader(requestSourceOf(request), this.#trustRealIp)
    await this.#brake.pass(originalAddress(peer, forwardedFor, this.#proxies), operator?.name)
    return operator
  }
}

/** A form cannot send JSON, and a script of another site may not, because no answer of the console allows it. */
export function refuseOtherSites({ method, headers }: IncomingMessage): void {
  if ((headers['sec-fetch-site'] ?? 'same-origin') !== 'same-origin')
    throw new NetError('ORIGIN_REFUSED', 'the console takes no requests of other sites.', 'Open /dashboard itself.')
  if (method !== 'POST' || !/^application\/json\s*(;|$)/i.test(headers['content-type'] ?? ''))
    throw new NetError('BAD_ARGUMENT', 'this is no action.', 'Use POST, with "Content-Type: application/json".')
}

/**
 * Under `tickmesh dev`, the game's server listens on a loopback port of its own, which neither phones nor tunnels are led to.
 * Other pages in the author's browser can reach it, but not under its own name and origin.
 */
function isOfAuthor(request: IncomingMessage): boolean {
  const { host = '', origin = `http://${host}` } = request.headers
  return /^(127\.0\.0\.1|localhost):\d+$/.test(host) && origin === `http://${host}` && isDirectRequest(request)
}
