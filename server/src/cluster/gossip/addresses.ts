/**
 * Converts addresses between text (`10.0.0.4:7946`, `[fd00::4]:7946`) and the raw bytes of memberlist's protocol. Each
 * address has only one form, because peers compare the bytes: an IPv4 address written as IPv6 becomes plain IPv4.
 */
import { parseAddress as parseGroups } from '../../connections/address.ts'
import type { ClusterAddress } from '../shard-id.ts'
import type { Endpoint } from './messages.ts'

/** Returns undefined if the text is not an IP address with a port from 1 to 65535. */
export function parseAddress(address: ClusterAddress): Endpoint | undefined {
  const match = /^(?:\[([0-9a-fA-F]*:[0-9a-fA-F:.]+)\]|([0-9.]+)):([0-9]{1,5})$/.exec(address)
  if (match === null) return undefined
  const ip = parseIp(match[1] ?? match[2] ?? '')
  const port = Number(match[3])
  if (ip === undefined || port < 1 || port > 65_535) return undefined
  return { ip, port }
}

export function formatAddress({ ip, port }: Endpoint): ClusterAddress {
  const bytes = unmapped(ip)
  return bytes.length === 4 ? `${bytes.join('.')}:${port}` : `[${formatIpv6(bytes)}]:${port}`
}

/** Joins what Node's sockets report: `fe80::1%eth0` loses its zone, `::ffff:10.0.0.4` becomes `10.0.0.4`. */
export function joinAddress(host: string, port: number): ClusterAddress {
  const [plain = ''] = host.split('%')
  const ip = parseIp(plain)
  return ip === undefined ? `${host}:${port}` : formatAddress({ ip, port })
}

/**
 * Whether a packet can be sent to this address: port 0 and wildcard, broadcast and multicast addresses are excluded.
 */
export function isReachable({ ip, port }: Endpoint): boolean {
  if (port < 1 || port > 65_535) return false
  const bytes = unmapped(ip)
  if (bytes.length === 4) {
    const first = bytes[0] ?? 0
    return first !== 0 && first < 224
  }
  return bytes.length === 16 && bytes[0] !== 0xff && bytes.some((byte) => byte !== 0)
}

function parseIp(text: string): Uint8Array | undefined {
  // The IPv4 part must come last, and have no leading zeros: some programs read those as octal.
  if (text.includes('.') && !/^([^.]*:)?((0|[1-9]\d*)(\.|$)){4}$/.test(text)) return undefined
  const groups = parseGroups(text)
  return groups && unmapped(Uint8Array.from(groups.flatMap((group) => [group >> 8, group & 255])))
}

/** Follows RFC 5952: the longest run of zero words becomes `::`. */
function formatIpv6(ip: Uint8Array): string {
  const words = Array.from({ length: 8 }, (_, i) => (((ip[i * 2] ?? 0) << 8) | (ip[i * 2 + 1] ?? 0)).toString(16))
  let best = 0
  let bestLength = 1
  for (let from = 0; from < 8; from++) {
    let end = from
    while (end < 8 && words[end] === '0') end++
    if (end - from > bestLength) {
      best = from
      bestLength = end - from
    }
  }
  if (bestLength === 1) return words.join(':')
  return `${words.slice(0, best).join(':')}::${words.slice(best + bestLength).join(':')}`
}

/** Reduces `::ffff:a.b.c.d` to its four bytes, and returns other addresses unchanged. */
function unmapped(ip: Uint8Array): Uint8Array {
  if (ip.length !== 16 || ip[10] !== 255 || ip[11] !== 255) return ip
  for (let i = 0; i < 10; i++) if (ip[i] !== 0) return ip
  return ip.subarray(12)
}
