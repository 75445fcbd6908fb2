/**
 * Recognizes players on the server's own machine, such as an author who tries things out. The limits for one address do
 * not concern them. Players who come through a proxy on this machine look almost the same. But as soon as a proxy header
 * or a page from elsewhere shows that there is a proxy, all connections from this machine are limited.
 */
import { LOOPBACK, PRIVATE_ADDRESSES, parseAddress, rateLimitKey } from './ip-range-set.ts'

/** Headers with which a proxy says that it passes a request on. */
export const PROXY_HEADERS = ['x-forwarded-for', 'forwarded', 'x-real-ip', 'via'] as const

/** Returns the `X-Forwarded-For` header, or an empty text if only another header shows that there is a proxy. */
export function forwardedForOf(header: (name: string) => string | undefined): string | undefined {
  const [first, ...others] = PROXY_HEADERS
  return header(first) ?? (others.some((name) => header(name) !== undefined) ? '' : undefined)
}

interface Arrival {
  readonly peer: string
  readonly forwardedFor: string | undefined
  readonly origin?: string | undefined
}

/** The address `::1` as limits count it. It is a network, which `parseAddress` does not read. */
const COUNTED_LOOPBACK = rateLimitKey(parseAddress('::1') ?? [])
const REMEDY = "set the server option trustedProxies: ['loopback']"

/** `address` is that of a peer, or an address as limits count it. */
export function isThisMachine(address: string): boolean {
  return address === COUNTED_LOOPBACK || LOOPBACK.has(parseAddress(address) ?? [])
}

export class LocalClientDetector {
  private readonly trustsProxy: boolean
  private readonly onHiddenPlayers: (message: string) => void
  private hasProxy = false

  /**
   * `trustsProxy` is true if the server believes the `X-Forwarded-For` of a proxy on this machine. `onHiddenPlayers` is
   * called once if a proxy hides the addresses of its players.
   */
  constructor(trustsProxy: boolean, onHiddenPlayers: (message: string) => void) {
    this.trustsProxy = trustsProxy
    this.onHiddenPlayers = onHiddenPlayers
  }

  /** Returns whether the request comes from a program on this machine, and not through a proxy. */
  isOwn(of: Arrival): boolean {
    if (!isThisMachine(of.peer)) return false
    if (of.forwardedFor === undefined && !isFromElsewhere(of.origin)) return !this.hasProxy
    const names = of.forwardedFor !== undefined && of.forwardedFor !== ''
    if (names && this.trustsProxy) return false
    if (this.hasProxy) return false
    this.hasProxy = true
    const remedy = names ? `To count them singly, ${REMEDY}` : `Let it send X-Forwarded-For, and ${REMEDY}`
    this.onHiddenPlayers(
      `players come through a proxy on this machine, so all of them together count as one address. ${remedy}.`,
    )
    return false
  }
}

/** Whether a page was loaded from a public address. Pages in the author's own network have private ones. */
function isFromElsewhere(origin: string | undefined): boolean {
  if (origin === undefined || !URL.canParse(origin)) return false
  const name = new URL(origin).hostname.replace(/^\[|\]$/g, '')
  const address = parseAddress(name)
  if (address !== undefined) return !PRIVATE_ADDRESSES.has(address)
  return name.includes('.') && !/\.(localhost|local|test|internal|lan|home)$/.test(name)
}
