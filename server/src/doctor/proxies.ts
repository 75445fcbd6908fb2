/** Checks that the server trusts its proxies, and only them, and that they do not show its metrics to everybody. */
import {
  rateLimitKey as countedOf,
  IpRangeSet,
  LOOPBACK,
  PRIVATE_ADDRESSES,
  parseAddress,
  withoutPort,
} from '../connections/ip-range-set.ts'
import { trustsLoopback } from '../operations/protected-route.ts'
import type { ServeOptions } from '../settings/serve-options.ts'
import { type Finding, ok, problem, warning } from './finding.ts'
import type { ReceivedProbe } from './request-echo-route.ts'

/** Addresses that only have in common that they are on the Internet. */
const ANYWHERE = [
  ['8.8.8.8', '203.0.113.7'],
  ['2001:4860::8888', '2a00:1450::1'],
] as const

const TOGETHER =
  'All players count as one address, so the server refuses the 129th, and all of them if one sends too much.'

/**
 * `visit` is a request that came by the public URL. `isPassedOn` is true if TLS or the port shows that there is a proxy.
 * `ownAddresses` are those of this machine: some load balancers keep the address from which a request came.
 */
export function checkProxyTrust(
  visit: ReceivedProbe,
  isPassedOn: boolean,
  ownAddresses: readonly string[] = [],
): Finding {
  const { peer, forwardedFor = '', countedAs } = visit
  const proxy = bare(peer)
  const groups = parseAddress(peer) ?? []
  const isPlayer = !PRIVATE_ADDRESSES.has(groups) || (!LOOPBACK.has(groups) && ownAddresses.includes(proxy))
  if (visit.forwardedFor === undefined && (!isPassedOn || isPlayer))
    return ok('PROXY', `No proxy hides where players come from: the server counts this machine as ${countedAs}.`)
  if (forwardedFor === '')
    return problem(
      'PROXY_HIDES_PLAYERS',
      `The proxy at ${proxy} does not say for whom it sends a request: there is no X-Forwarded-For.`,
      TOGETHER,
      `Let it add this header (nginx: proxy_set_header X-Forwarded-For $proxy_add_x_forwarded_for; haproxy: option forwardfor), and set --trusted-proxies ${proxy}.`,
    )
  // The doctor sends no such header, so the first address is its own, and all others are proxies.
  const [player = '', ...proxies] = forwardedFor.split(',').map((each) => each.trim())
  if (visit.isTrusted && countedAs === counted(player))
    return ok('PROXY', `The server believes the proxy at ${proxy}, and counts players singly.`)
  const missing = [...new Set([proxy, ...proxies.reverse()])]
  return problem(
    'PROXY_NOT_TRUSTED',
    `Requests come through ${missing.length === 1 ? 'the proxy' : 'the proxies'} ${missing.join(', ')}, but the server counts them as ${countedAs}, not as the player's address ${player}.`,
    TOGETHER,
    `Set --trusted-proxies ${missing.join(',')}. Names such as "private" and ranges such as 10.0.0.0/8 work, too.`,
  )
}

/** `isDirect`: undefined if it is not known whether players come without a proxy. */
export function checkTrustedRanges(trusted: readonly string[], isDirect: boolean | undefined): Finding | undefined {
  const set = new IpRangeSet(trusted)
  const hasAll = ANYWHERE.some((addresses) => addresses.every((address) => set.has(parseAddress(address) ?? [])))
  if (!hasAll) return undefined
  const message = `--trusted-proxies ${trusted.join(',')} lets everybody on the Internet say who they are.`
  const remedy = 'Name only the addresses of your own proxies, such as --trusted-proxies 10.0.0.9.'
  const effect = 'One player can pretend to be many, so no limit and no ban for an address works.'
  if (isDirect === true)
    return problem('TRUSTS_EVERYBODY', `${message} Players reach this server directly.`, effect, remedy)
  return warning(
    'TRUSTS_EVERYBODY',
    message,
    `${effect} To prevent that, use a firewall that admits only the proxy.`,
    remedy,
  )
}

function bare(address: string): string {
  return address.replace(/^::ffff:/, '')
}

/** The address in the form that the server uses for limits. */
function counted(player: string): string | undefined {
  const groups = parseAddress(withoutPort(player))
  return groups && countedOf(groups)
}

export function checkMetrics(
  options: Pick<ServeOptions, 'ops' | 'development'>,
  hasProxy: boolean,
): Finding | undefined {
  const { metrics = true } = options.ops ?? {}
  if (metrics === false) return undefined
  if (metrics !== true && metrics.token !== undefined)
    return ok('METRICS', 'Only programs with the token can read /metrics.')
  if (trustsLoopback(options))
    return hasProxy
      ? warning(
          'TRUSTS_LOOPBACK',
          'The server has a proxy, but trusts loopback, by --trust-loopback or as a development server.',
          'If the proxy runs on this machine, others may read /metrics and the addresses of shards.',
          'Set --no-trust-loopback and --metrics-token-file.',
        )
      : ok('METRICS', 'Programs on this machine can read /metrics without a token.')
  if (!hasProxy) return ok('METRICS', '/metrics is closed, until you set --metrics-token-file.')
  return warning(
    'METRICS_CLOSED',
    '/metrics is closed, because it has no token.',
    'None, but Prometheus gets an error, so you get no alerts.',
    'Set --metrics-token-file, and give Prometheus the token.',
  )
}
