/**
 * Finds a client's IP address, and groups addresses for limits: IPv6 addresses by their /64 network, because one
 * household has such a network.
 */

import { NetError } from '@tickmesh/shared'
import ipaddr from 'ipaddr.js'
import { parseIpv4, parseIpv6, unmapped } from '../platform/ip-address.ts'
import { accountOf } from '../store/account.ts'

/** 16 bytes. An IPv4 address is stored as ::ffff:a.b.c.d. */
type Ip = ArrayLike<number>

/** Used for peers without an IP address, such as on a Unix socket. They all count as one address. */
const UNKNOWN_ADDRESS = 'unknown'

const IPV4_PREFIX = [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 255, 255]
const MAX_TEXT = 64

/** Parses an address. Returns undefined if the text is not an address. Ignores a zone, as in `fe80::1%eth0`. */
export function parseAddress(text: string): Ip | undefined {
  if (text.length === 0 || text.length > MAX_TEXT) return undefined
  const bare = (text.split('%', 1)[0] ?? '').trim()
  if (bare.includes(':')) return parseIpv6(bare)
  // Parts may be padded with zeros, as in 010.000.000.001. They are still decimal.
  const ipv4 = parseIpv4(bare.replace(/\b0\d\d?\b/g, (part) => String(Number(part))))
  return ipv4 && Uint8Array.of(...IPV4_PREFIX, ...ipv4)
}

/** Returns an address in the form that limits use: `203.0.113.7`, or `2001:db8:1:2::/64`. */
export function rateLimitKey(ip: Ip): string {
  const bytes = unmapped(Uint8Array.from(ip))
  if (bytes.length === 4) return bytes.join('.')
  const prefix = [0, 2, 4, 6].map((at) => (((ip[at] ?? 0) << 8) | (ip[at + 1] ?? 0)).toString(16))
  return `${prefix.join(':')}::/64`
}

const NAMED: Readonly<Record<string, readonly string[]>> = {
  loopback: ['127.0.0.0/8', '::1/128'],
  linklocal: ['169.254.0.0/16', 'fe80::/10'],
  private: ['10.0.0.0/8', '172.16.0.0/12', '192.168.0.0/16', 'fc00::/7'],
}

/** An address, and how many of its 128 bits must match, from the left. */
type Range = [ipaddr.IPv6, number]

/** Addresses, ranges such as `10.0.0.0/8`, and the names in `NAMED`. Throws BAD_ARGUMENT for anything else. */
export class IpRangeSet {
  private readonly ranges: readonly Range[]

  constructor(texts: readonly string[]) {
    this.ranges = texts.flatMap((text) => NAMED[text] ?? [text]).map(parseRange)
  }

  has(ip: Ip): boolean {
    const address = toIpv6(ip)
    return this.ranges.some((range) => address.match(range))
  }
}

function parseRange(text: string): Range {
  const [address = '', length, ...rest] = text.split('/')
  const ip = parseAddress(address)
  const isShort = !address.includes(':')
  const max = isShort ? 32 : 128
  const bits = length === undefined ? max : /^\d{1,3}$/.test(length) ? Number(length) : Number.NaN
  if (ip === undefined || rest.length > 0 || !(bits >= 0 && bits <= max)) {
    const remedy = 'Give addresses, ranges such as "10.0.0.0/8", or "loopback", "linklocal", "private".'
    throw new NetError('BAD_ARGUMENT', `"${text}" is not an IP address or a range of addresses.`, remedy)
  }
  return [toIpv6(ip), isShort ? 96 + bits : bits]
}

/** An empty `ip` counts as `::`. */
function toIpv6(ip: Ip): ipaddr.IPv6 {
  return new ipaddr.IPv6(Array.from({ length: 16 }, (_, at) => ip[at] ?? 0))
}

/**
 * Returns the client's address: that of the peer, or, behind trusted proxies, the one in the `X-Forwarded-For` header.
 *
 * Each proxy adds the address of its own peer at the end. So the first address from the end that is no trusted proxy is
 * the client's, who can have forged everything before it. If there is no address in that place, the peer's counts.
 */
export function originalAddress(peer: string, forwardedFor: string | undefined, trusted: IpRangeSet): string {
  const own = parseAddress(peer)
  if (own === undefined) return UNKNOWN_ADDRESS
  let current = own
  let end = forwardedFor?.length ?? 0
  while (forwardedFor !== undefined && end > 0 && trusted.has(current)) {
    const comma = forwardedFor.lastIndexOf(',', end - 1)
    const hop = parseAddress(withoutPort(forwardedFor.slice(comma + 1, end).trim()))
    if (hop === undefined) return rateLimitKey(own)
    current = hop
    end = comma
  }
  return rateLimitKey(current)
}

interface ProxyHeaders {
  readonly forwardedFor: string | undefined
  readonly realIp?: string | undefined
}

/** With `trustRealIp`, the last `X-Real-IP` takes the place of `X-Forwarded-For`, which then never counts. */
export function withTrustedHeader<Visit extends ProxyHeaders>(visit: Visit, trustRealIp: boolean | undefined): Visit {
  if (trustRealIp !== true || visit.forwardedFor === undefined) return visit
  return { ...visit, forwardedFor: visit.realIp?.split(',').at(-1) ?? '' }
}

/** Removes the port that some proxies add, as in `203.0.113.7:4711` or `[2001:db8::1]:4711`. */
export function withoutPort(text: string): string {
  const bracketed = /^\[([^\]]*)\](?::\d{1,5})?$/.exec(text)
  if (bracketed !== null) return bracketed[1] ?? ''
  return /^[\d.]+:\d{1,5}$/.test(text) ? text.slice(0, text.indexOf(':')) : text
}

/** Addresses that players elsewhere cannot reach: of this machine, and of private networks. */
export const PRIVATE_ADDRESSES = new IpRangeSet(['loopback', 'linklocal', 'private'])
export const LOOPBACK = new IpRangeSet(['loopback'])

/**
 * Returns the text under which a ban of `who` is stored: an account or an IP address, or '' if `who` has neither. An
 * IPv6 address stands for its /64 network.
 */
export function subjectOf(who: unknown): string {
  const subject = accountOf(who) ?? ''
  const ip = parseAddress(subject.replace(/\/64$/, ''))
  return ip === undefined ? subject : rateLimitKey(ip)
}
