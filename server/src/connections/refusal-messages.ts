/** Says which limit refused a visitor, and what to do: in one text for the visitor, and in another for the server's log. */
import type { NetErrorCode } from '@tickmesh/shared'
import { type Limits, pendingPerAddress } from './limits.ts'

/** Why the server refuses visitors. Refusals are counted by these reasons. */
export type RefusalReason = 'origin' | 'perAddress' | 'rate' | 'pending' | 'full' | 'requests' | 'codes'

export interface RefusedRequest {
  readonly limit: keyof typeof ANSWERS
  /** As the limits count it. Undefined for programs on the server's own machine. */
  readonly address: string | undefined
  /** True if the peer names a client's address, as proxies do, but is not a trusted proxy. Any client can do that. */
  readonly isUntrustedProxy: boolean
}

export interface Refusal {
  readonly reason: RefusalReason
  /** The status of the HTTP answer. */
  readonly status: number
  readonly code: NetErrorCode
  /** For the visitor. */
  readonly message: string
  /** For the operator. */
  readonly report: string
}

/** What each limit answers: the reason, status and code, and what the visitor can do. */
const ANSWERS = {
  handshakesPerSecond: ['rate', 429, 'TOO_FAST', 'Try again in a second'],
  httpRequestsPerSecond: ['requests', 429, 'TOO_FAST', 'Wait'],
  wrongCodesPerMinute: ['codes', 429, 'TOO_FAST', 'Wait'],
  connectionsPerAddress: ['perAddress', 429, 'TOO_MANY_CONNECTIONS', 'Try again when one of them has ended'],
  pendingShare: ['pending', 503, 'TOO_MANY_CONNECTIONS', 'Try again in a second'],
  maxPending: ['pending', 503, 'TOO_MANY_CONNECTIONS', 'Try again in a second'],
  maxConnections: ['full', 503, 'TOO_MANY_CONNECTIONS', 'Try again later'],
  maxAddresses: ['full', 503, 'TOO_MANY_CONNECTIONS', 'Try again later'],
} as const

/** What has reached each limit. `who` stands for the address. */
const PROBLEMS: Record<RefusedRequest['limit'], (count: number, who: string) => string> = {
  handshakesPerSecond: (count, who) => `${who} opens more than ${count} connections per second`,
  httpRequestsPerSecond: (count, who) => `${who} sends more than ${count} HTTP requests per second`,
  wrongCodesPerMinute: (count, who) => `${who} tries more than ${count} wrong codes of rooms or parties per minute`,
  connectionsPerAddress: (count, who) => `${who} already has ${count} connections`,
  pendingShare: (count) => `${count} of its connections are still joining`,
  maxPending: (count) => `${count} connections are still joining`,
  maxConnections: (count) => `the server has ${count} connections`,
  maxAddresses: (count) => `the server tracks ${count} client addresses`,
}

/** `connections` is how many the address has. It can have more than the limit if its players came back. */
export function refusalOf(
  { limit, address, isUntrustedProxy }: RefusedRequest,
  limits: Limits,
  connections = limits.connectionsPerAddress,
): Refusal {
  const [reason, status, code, wait] = ANSWERS[limit]
  const max = limit === 'pendingShare' ? pendingPerAddress(limits) : limits[limit]
  const counted = limit === 'connectionsPerAddress' ? connections : max
  const isOfServer = limit === 'maxPending' || reason === 'full'
  const message =
    reason === 'pending'
      ? `too many clients are connecting at the moment. ${wait}.`
      : `${PROBLEMS[limit](counted, 'your address')}${isOfServer ? ', its maximum' : ''}. ${wait}, or raise limits.${limit} of the server.`
  const advice = isOfServer
    ? 'Raise it, or start more servers.'
    : isUntrustedProxy
      ? 'It says that it is a proxy. If it is yours, add it to the option trustedProxies, because all of its players count as one address.'
      : 'If it is a proxy, let it send X-Forwarded-For, and add it to the option trustedProxies. If many players share this address, raise the limit.'
  const problem = `refused ${address ?? 'a program on this machine'}: ${PROBLEMS[limit](max, 'it')}`
  return { reason, status, code, message, report: `${problem}, the most that limits.${limit} allows. ${advice}` }
}
