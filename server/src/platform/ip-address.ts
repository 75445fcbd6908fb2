/**
 * Converts IP addresses between text and bytes, also in browsers and in pure code. ipaddr.js would change bans and
 * trusted proxies: it reads `42` as an address, `010.0.0.1` as 8.0.0.1, and `::10.0.0.1` as an IPv4 address.
 */

export function parseIpv4(text: string): Uint8Array | undefined {
  const parts = text.split('.')
  if (parts.length !== 4 || parts.some((part) => !/^(0|[1-9][0-9]{0,2})$/.test(part) || Number(part) > 255))
    return undefined
  return Uint8Array.from(parts, Number)
}

export function parseIpv6(text: string): Uint8Array | undefined {
  const lastColon = text.lastIndexOf(':')
  let plain = text
  if (text.includes('.')) {
    const tail = parseIpv4(text.slice(lastColon + 1))
    if (tail === undefined) return undefined
    const [a = 0, b = 0, c = 0, d = 0] = tail
    plain = `${text.slice(0, lastColon + 1)}${(a * 256 + b).toString(16)}:${(c * 256 + d).toString(16)}`
  }
  const halves = plain.split('::')
  if (halves.length > 2) return undefined
  const words = (half: string) => (half === '' ? [] : half.split(':'))
  const head = words(halves[0] ?? '')
  const tail = halves.length === 2 ? words(halves[1] ?? '') : []
  const missing = 8 - head.length - tail.length
  if (halves.length === 2 ? missing < 1 : missing !== 0) return undefined
  const all = [...head, ...Array.from({ length: missing }, () => '0'), ...tail]
  if (all.some((word) => !/^[0-9a-fA-F]{1,4}$/.test(word))) return undefined
  const ip = new Uint8Array(16)
  for (const [index, word] of all.entries()) {
    ip[index * 2] = Number.parseInt(word, 16) >> 8
    ip[index * 2 + 1] = Number.parseInt(word, 16) & 255
  }
  return ip
}

/** Follows RFC 5952: the longest run of zero words becomes `::`. */
export function formatIpv6(ip: Uint8Array): string {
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
export function unmapped(ip: Uint8Array): Uint8Array {
  if (ip.length !== 16 || ip[10] !== 255 || ip[11] !== 255) return ip
  for (let i = 0; i < 10; i++) if (ip[i] !== 0) return ip
  return ip.subarray(12)
}
