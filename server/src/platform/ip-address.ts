/** Converts IP addresses between text and bytes, also in browsers and in pure code. Takes only the strict forms. */
import ipaddr from 'ipaddr.js'

export function parseIpv4(text: string): Uint8Array | undefined {
  return ipaddr.IPv4.isValidFourPartDecimal(text) ? Uint8Array.from(ipaddr.IPv4.parse(text).octets) : undefined
}

export function parseIpv6(text: string): Uint8Array | undefined {
  // ipaddr.js reads `::10.0.0.1` as `::ffff:10.0.0.1`, which may be a trusted proxy. So it gets no dotted end.
  const plain = text.replace(/(?<=:)[\d.]+$/, (end) => {
    const [a, b = 0, c = 0, d = 0] = parseIpv4(end) ?? []
    return a === undefined ? end : `${(a * 256 + b).toString(16)}:${(c * 256 + d).toString(16)}`
  })
  const isValid = /^[\da-f:]+$/i.test(plain) && ipaddr.IPv6.isValid(plain)
  return isValid ? Uint8Array.from(ipaddr.IPv6.parse(plain).toByteArray()) : undefined
}

/** Follows RFC 5952: the longest run of zero words becomes `::`. */
export function formatIpv6(ip: Uint8Array): string {
  return new ipaddr.IPv6([...ip]).toRFC5952String()
}

/** Reduces `::ffff:a.b.c.d` to its four bytes, and returns other addresses unchanged. */
export function unmapped(ip: Uint8Array): Uint8Array {
  if (ip.length !== 16 || ip[10] !== 255 || ip[11] !== 255) return ip
  for (let i = 0; i < 10; i++) if (ip[i] !== 0) return ip
  return ip.subarray(12)
}
