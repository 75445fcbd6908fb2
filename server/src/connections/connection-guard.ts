/**
 * Decides whether the server accepts a new connection or HTTP request, by the origin of the page, the limits for one
 * address, and those for all together. It forgets inactive addresses.
 */
import type { CloseReason, NetErrorCode } from '@tickmesh/shared'
import { type AllowedOrigins, type IsOurs, isOriginAllowed, readOrigins } from './allowed-origins.ts'
import { IpRangeSet, originalAddress, parseAddress, withTrustedHeader } from './ip-range-set.ts'
import { type Limits, pendingPerAddress } from './limits.ts'
import { isThisMachine, LocalClientDetector } from './local-client-detector.ts'
import { MessageBacklogLimit } from './message-backlog-limit.ts'
import { PerIpLimits, requestBucket } from './per-ip-limits.ts'
import { type RefusedRequest, refusalOf } from './refusal-messages.ts'
import type { TokenBucket } from './token-bucket.ts'

export interface RequestSource {
  /** The address at the other end of the socket: the client's, or that of a proxy. */
  readonly peer: string
  /** All `X-Forwarded-For` headers in order. Used only if a trusted proxy sent them. */
  readonly forwardedFor: string | undefined
  /** All `X-Real-IP` headers in order. Used only with `trustRealIp`. */
  readonly realIp?: string | undefined
  readonly origin: string | undefined
  readonly host: string | undefined
  /** The client's address, signed by the shard that proxies this connection. Used only if the signature is valid. */
  readonly voucher?: string | undefined
}

export interface Entry {
  /** The client's address, for limits and logs: `203.0.113.7` or `2001:db8:1:2::/64`. */
  readonly address: string
  /** Limits what all connections of this address may do together. Undefined for programs on this machine. */
  readonly budget?: PerIpLimits
  /** True if another shard proxies this connection and has signed the client's address. */
  readonly carried?: boolean
  /** @internal True if the request has an origin, as those of browsers do. */
  readonly isBrowser?: boolean
  /** Call this when the client's hello is accepted: the connection stops counting as pending. */
  admitted(): void
  /**
   * Set if the address has as many connections as it may have. Then let in only a player who returns to its seat. Call
   * this for other clients: it returns what to tell them.
   */
  refuseNew?(): CloseReason
  /** Logs and counts that the client was refused for `wrongCodesPerMinute`. */
  guessRefused?(): void
  /** Call this when the connection has ended. Further calls do nothing. */
  left(): void
}

/** Sent as an HTTP answer with this status and message. */
interface Refused {
  readonly ok: false
  readonly status: number
  readonly code: NetErrorCode
  readonly message: string
}

/** Whether a connection is accepted. */
export type ConnectionAttempt = Refused | { readonly ok: true; readonly entry: Entry }

/**
 * Whether the server answers an ordinary HTTP request. `address` is undefined for health and metrics requests from this
 * machine, which have their own limit.
 */
export type Asking = Refused | { readonly ok: true; readonly address: string | undefined }

/** Why the last connection was refused, and when. */
interface LastRefusal {
  refused?: Refused
  refusedMs?: number
}

interface Guest extends LastRefusal {
  readonly budget: PerIpLimits
}

type Arrival = Pick<RequestSource, 'peer' | 'forwardedFor' | 'realIp'>

/** For this long after a refusal, a page can ask for the reason. */
const EXPLAINED_MS = 5_000
/** Inactive addresses are removed from the table at most this often, in ms, however many clients connect. */
const SWEEP_EVERY_MS = 100
/** A table with fewer addresses than this is not searched for inactive ones, unless it is full. */
const MIN_SWEPT = 256
/** An origin in a message has at most this many characters, because a program can send any text as its origin. */
const MAX_SHOWN_ORIGIN = 100

export interface ConnectionGuardOptions {
  readonly origins: AllowedOrigins
  readonly trustedProxies: readonly string[]
  readonly trustRealIp?: boolean | undefined
  /** Returns the address that another shard has signed, or undefined if the signature is not valid. */
  readonly vouched?: ((signedAddress: string, visit: RequestSource) => string | undefined) | undefined
  /** Whether a host (with port) is, or was, another shard of the cluster. Pages from these hosts may connect, too. */
  readonly isOurs?: IsOurs | undefined
  /** Accepts pages from all ports of the server's host, because dev servers have a port of their own. */
  readonly development?: boolean
  /** Called with the reason each time that a page is refused because of its origin. */
  readonly onForeignPage?: ((message: string) => void) | undefined
  /** Called for the server's log each time that a limit refuses a connection or a request. */
  readonly onRefused?: ((message: string, code: NetErrorCode, about: RefusedRequest) => void) | undefined
  /**
   * Whether a client may turn out to be a player who returns to its seat. If so, it may connect although its address has
   * too many connections, and its hello decides. By default, it may not.
   */
  readonly expectsReturns?: () => boolean
  /** If true, the limits for one address do not concern programs on this machine. */
  readonly freesThisMachine?: boolean
  /** Called once if a proxy on this machine hides the addresses of its players. */
  readonly onHiddenPlayers?: (message: string) => void
}

export class ConnectionGuard {
  private readonly limits: Limits
  private readonly options: ConnectionGuardOptions
  private readonly trusted: IpRangeSet
  /** Recognizes programs on this machine. Undefined: they are limited like all others. */
  private readonly localClientDetector: LocalClientDetector | undefined
  private readonly guests = new Map<string, Guest>()
  /** For all visitors that are not in `guests`. */
  private readonly others: LastRefusal = {}
  private readonly waiting = new MessageBacklogLimit()
  /** Refused connections and requests since the start, by reason. */
  private readonly refused = { origin: 0, perAddress: 0, rate: 0, pending: 0, full: 0, requests: 0, codes: 0 }
  /** Limits health and metrics requests from this machine, so that requests from clients cannot block them. */
  private readonly watchers: TokenBucket
  private connections = 0
  /** Connections on which the client's first message (the hello) is not accepted yet. */
  private pending = 0
  private sweptMs = Number.NEGATIVE_INFINITY
  private sweepAt = MIN_SWEPT

  /** Throws BAD_ARGUMENT for malformed origins or proxy addresses. */
  constructor(limits: Limits, options: ConnectionGuardOptions) {
    this.limits = limits
    this.options = { ...options, origins: readOrigins(options.origins) }
    this.trusted = new IpRangeSet(options.trustedProxies)
    if (options.freesThisMachine === true) {
      const trustsProxy = this.trusted.has(parseAddress('127.0.0.1') ?? [])
      this.localClientDetector = new LocalClientDetector(trustsProxy, options.onHiddenPlayers ?? (() => {}))
    }
    this.watchers = requestBucket(limits, 0)
  }

  get counts() {
    const { connections, pending, guests, refused } = this
    return { connections, pending, addresses: guests.size, refused: { ...refused } }
  }

  knock(given: RequestSource, nowMs: number): ConnectionAttempt {
    const visit = withTrustedHeader(given, this.options.trustRealIp)
    const foreign = this.refuseForeign(visit)
    if (foreign !== undefined) {
      if (foreign.code === 'ORIGIN_REFUSED') this.options.onForeignPage?.(foreign.message)
      this.refused.origin++
      return foreign
    }
    const carriedFor = visit.voucher === undefined ? undefined : this.options.vouched?.(visit.voucher, visit)
    const address = carriedFor ?? originalAddress(visit.peer, visit.forwardedFor, this.trusted)
    // Another shard has already judged whether a client that it proxies is a program on its own machine.
    const isOwn =
      this.localClientDetector !== undefined &&
      (carriedFor === undefined ? this.localClientDetector.isOwn(visit) : isThisMachine(carriedFor))
    const guest = isOwn ? undefined : this.guestOf(address, nowMs)
    const isAbove = guest !== undefined && guest.budget.connections >= this.limits.connectionsPerAddress
    const limit = isOwn || guest !== undefined ? this.limitReached(guest?.budget, isAbove, nowMs) : 'maxAddresses'
    if (limit !== undefined) {
      const refused = this.refuse(limit, visit, isOwn ? undefined : address)
      Object.assign(guest ?? this.others, { refused, refusedMs: nowMs })
      return refused
    }
    const refuseNew = isAbove ? () => this.refuse('connectionsPerAddress', visit, address) : undefined
    const entry = this.enter(guest?.budget, address, carriedFor !== undefined, refuseNew)
    const guessRefused = this.report.bind(this, this.describe('wrongCodesPerMinute', visit, address))
    return { ok: true, entry: { ...entry, guessRefused, isBrowser: visit.origin !== undefined } }
  }

  /**
   * Returns why a page could not connect a moment ago. Browsers hide the answer to a refused handshake, so pages ask.
   */
  whyRefused(
    given: RequestSource,
    nowMs: number,
  ): { readonly code: NetErrorCode; readonly message: string } | undefined {
    const visit = withTrustedHeader(given, this.options.trustRealIp)
    const foreign = this.refuseForeign(visit)
    if (foreign !== undefined) return foreign
    const guest = this.guests.get(originalAddress(visit.peer, visit.forwardedFor, this.trusted))
    const { refused, refusedMs = Number.NEGATIVE_INFINITY } = guest ?? this.others
    return nowMs - refusedMs < EXPLAINED_MS ? refused : undefined
  }

  /** Returns why pages of this origin are refused, or undefined if they may connect. */
  originProblem(page: Partial<Pick<RequestSource, 'origin' | 'host'>>): string | undefined {
    return this.refuseForeign({ origin: page.origin, host: page.host })?.message
  }

  /** Checks an ordinary HTTP request. `isOperations` is true for health and metrics requests. */
  ask(given: Arrival, isOperations: boolean, nowMs: number): Asking {
    const visit = withTrustedHeader(given, this.options.trustRealIp)
    const { peer, forwardedFor } = visit
    if (isOperations && forwardedFor === undefined && isThisMachine(peer)) {
      if (this.watchers.take(1, nowMs)) return { ok: true, address: undefined }
      return this.refuse('httpRequestsPerSecond', visit, undefined)
    }
    if (this.localClientDetector?.isOwn({ peer, forwardedFor }) === true) return { ok: true, address: peer }
    const address = originalAddress(peer, forwardedFor, this.trusted)
    const guest = this.guestOf(address, nowMs)
    if (guest === undefined) return this.refuse('maxAddresses', visit, address)
    if (guest.budget.requests.take(1, nowMs)) return { ok: true, address }
    return this.refuse('httpRequestsPerSecond', visit, address)
  }

  /**
   * Returns the limit that a new connection would exceed. `budget` is undefined for programs on this machine. `isAbove`:
   * its address has as many connections as it may have.
   */
  private limitReached(
    budget: PerIpLimits | undefined,
    isAbove: boolean,
    nowMs: number,
  ): RefusedRequest['limit'] | undefined {
    if (isAbove && this.options.expectsReturns?.() !== true) return 'connectionsPerAddress'
    if (budget !== undefined && budget.pending >= pendingPerAddress(this.limits)) return 'pendingShare'
    // After the others of its address, so that refused attempts do not count towards the rate.
    if (budget?.handshakes.take(1, nowMs) === false) return 'handshakesPerSecond'
    if (this.pending >= this.limits.maxPending) return 'maxPending'
    return this.connections >= this.limits.maxConnections ? 'maxConnections' : undefined
  }

  private refuseForeign({ origin, host }: Pick<RequestSource, 'origin' | 'host'>): Refused | undefined {
    const { origins, isOurs, development } = this.options
    const isAllowed = isOriginAllowed(origin, host, origins, isOurs, development)
    if (isAllowed === true) return undefined
    const shown = origin?.slice(0, MAX_SHOWN_ORIGIN).replace(/[^ -~]/g, '?')
    if (isAllowed === undefined) {
      const message = `this shard has not joined its cluster yet, so it does not know whether pages from ${shown} may connect. Try again in a second.`
      return { ok: false, status: 503, code: 'NOT_READY', message }
    }
    const remedy =
      origin === 'null'
        ? 'Sandboxed iframes have this origin. To accept them, set the server option "origins" to *.'
        : 'Add this origin to the server option "origins", or to the flag --origins.'
    const message = `pages from ${shown} may not connect to this server. ${remedy}`
    return { ok: false, status: 403, code: 'ORIGIN_REFUSED', message }
  }

  private refuse(limit: RefusedRequest['limit'], arrival: Arrival, address: string | undefined): Refused {
    return this.report(this.describe(limit, arrival, address))
  }

  private describe(limit: RefusedRequest['limit'], { peer, forwardedFor }: Arrival, address?: string): RefusedRequest {
    const isUntrustedProxy = Boolean(forwardedFor) && !this.trusted.has(parseAddress(peer) ?? [])
    return { limit, address, isUntrustedProxy }
  }

  private report(visit: RefusedRequest): Refused {
    const { reason, status, code, message, report } = refusalOf(
      visit,
      this.limits,
      this.guests.get(visit.address ?? '')?.budget.connections,
    )
    this.refused[reason]++
    this.options.onRefused?.(report, code, visit)
    return { ok: false, status, code, message }
  }

  /** `refuseNew` is set for a connection above the limit. It counts for its address only once its player has returned. */
  private enter(
    budget: PerIpLimits | undefined,
    address: string,
    carried: boolean,
    refuseNew?: () => CloseReason,
  ): Entry {
    let isPending = true
    let isIn = true
    let counted = refuseNew === undefined ? 1 : 0
    this.count(budget, counted, 1, 1)
    return {
      address,
      ...(budget && { budget }),
      carried,
      ...(refuseNew && { refuseNew }),
      admitted: () => {
        if (isPending) this.count(budget, 1 - counted, 0, -1)
        if (isPending) counted = 1
        isPending = false
      },
      left: () => {
        if (isIn) this.count(budget, -counted, -1, isPending ? -1 : 0)
        isIn = false
        isPending = false
      },
    }
  }

  private count(budget: PerIpLimits | undefined, ofAddress: number, connections: number, pending: number): void {
    if (budget !== undefined) {
      budget.connections += ofAddress
      budget.pending += pending
    }
    this.connections += connections
    this.pending += pending
  }

  /** Returns what is known about an address, or adds it. Returns undefined if the table is full of active ones. */
  private guestOf(address: string, nowMs: number): Guest | undefined {
    const known = this.guests.get(address)
    if (known !== undefined) return known
    const { maxAddresses } = this.limits
    if (this.guests.size >= Math.min(this.sweepAt, maxAddresses)) this.sweep(nowMs)
    if (this.guests.size >= maxAddresses) return undefined
    const guest: Guest = { budget: new PerIpLimits(this.limits, nowMs, this.waiting) }
    this.guests.set(address, guest)
    return guest
  }

  private sweep(nowMs: number): void {
    if (nowMs - this.sweptMs < SWEEP_EVERY_MS) return
    this.sweptMs = nowMs
    for (const [address, { budget }] of this.guests) if (budget.isUnused(nowMs)) this.guests.delete(address)
    this.sweepAt = Math.max(MIN_SWEPT, this.guests.size * 2)
  }
}
