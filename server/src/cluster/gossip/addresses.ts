/**
 * Converts addresses between text (`10.0.0.4:7946`, `[fd00::4]:7946`) and the raw bytes of memberlist's protocol. Each
 * address has only one form, because peers compare the bytes: an IPv4 address written as IPv6 becomes plain IPv4.
 */

import type { ClusterAddress } from '../../core/shard-id.ts'
import { formatIpv6, parseIpv4, parseIpv6, unmapped } from '../../platform/ip-address.ts'
import type { Endpoint } from './messages.ts'

/** Returns undefined if the text is not an IP address with a port from 1 to 65535. */
export function parseAddress(address: ClusterAddress): Endpoint | undefined {
  const match = /^(?:\[([0-9a-fA-F:.]+)\]|([0-9.]+)):([0-9]{1,5})$/.exec(address)
  if (match === null) return undefined
  const ip = match[1] === undefined ? parseIpv4(match[2] ?? '') : parseIpv6(match[1])
  const port = Number(match[3])
  if (ip === undefined || port < 1 || port > 65_535) return undefined
  return { ip: unmapped(ip), port }
}

export function formatAddress({ ip, port }: Endpoint): ClusterAddress {
  const bytes = unmapped(ip)
  return bytes.length === 4 ? `${bytes.join('.')}:${port}` : `[${formatIpv6(bytes)}]:${port}`
}

/** Joins what Node's sockets report: `fe80::1%eth0` loses its zone, `::ffff:10.0.0.4` becomes `10.0.0.4`. */
export function joinAddress(host: string, port: number): ClusterAddress {
  const [plain = ''] = host.split('%')
  const ip = plain.includes(':') ? parseIpv6(plain) : parseIpv4(plain)
  if (ip !== undefined) return formatAddress({ ip, port })
  return `${host}:${port}`
}

/**
 * Whether a packet can be sent to this address: port 0 and wildcard, broadcast and multicast addresses are excluded.
 */
export function isReachable({ ip, port }: Endpoint): boolean {
  if (port < 1 || port > 65_535) return false
  const bytes = ip.length === 16 ? unmapped(ip) : ip
  if (bytes.length === 4) {
    const first = bytes[0] ?? 0
    return first !== 0 && first < 224
  }
  if (bytes.length !== 16 || bytes[0] === 0xff) return false
  for (const byte of bytes) if (byte !== 0) return true
  return false
}
