/**
 * Reconnects after a room's link was lost. Each standby gets a series of attempts of its own. At the same time, one
 * more series tries the other known addresses in turn. If one server refuses the client, the others are tried for
 * another second.
 */
import type { CloseReason } from '@tickmesh/shared'
import type { Cancel } from '@tickmesh/shared/internal'
import type { ClientHost } from '../platform/client-host.ts'
import { backoffMs } from './backoff.ts'
import type { Refusal } from './handshake.ts'
import type { AttemptPlan, ReconnectAttempt } from './reconnect-attempt.ts'
import { retryResumeOf } from './resume-retry-policy.ts'
import type { RoomFailoverAddresses } from './room-failover-addresses.ts'

export interface ReconnectorOwner {
  dial(plan: AttemptPlan): ReconnectAttempt
  /** Attempt number `attempt` (from 1) starts in `waitMs`. Attempts at standbys are not reported. */
  onWait(attempt: number, waitMs: number): void
  /** All attempts failed. `refusal` is the first answer with which a server refused the client, if one did. */
  onGivenUp(refusal: CloseReason | undefined): void
}

/** A series of attempts to connect, either to one standby or to the other known addresses in turn. */
interface RetrySeries {
  readonly isFirst: boolean
  /** The standby's URL. Undefined for the series in which the other known addresses take turns. */
  url: string | undefined
  tries: number
  attempt: ReconnectAttempt | undefined
  cancel: Cancel
}

/** After one server has refused the client, the others have this much time to accept it. */
const REFUSAL_GRACE_MS = 1_000
/** A resumed match waits only briefly for its players, so the backoff stops growing here, at 400 to 800 ms. */
const RESTART_TRIES = 4
const NOTHING = () => {}

export class Reconnector {
  readonly #host: ClientHost
  readonly #addresses: RoomFailoverAddresses
  readonly #owner: ReconnectorOwner
  #series: RetrySeries[] = []
  #deadlineMs = 0
  #refusal: CloseReason | undefined

  constructor(host: ClientHost, addresses: RoomFailoverAddresses, owner: ReconnectorOwner) {
    this.#host = host
    this.#addresses = addresses
    this.#owner = owner
  }

  /**
   * Dials until a server accepts the client, all refuse it, or `deadlineMs` passes. `tries` is the number of recent
   * attempts: the more there were, the longer is the first wait.
   */
  start(tries: number, deadlineMs: number, waitMs = this.#backoffMs(tries)): void {
    const addresses = this.#addresses
    this.#deadlineMs = deadlineMs + addresses.restartMs
    this.#refusal = undefined
    addresses.preferStandby()
    const others = addresses.standbys.filter((url) => url !== addresses.newest)
    this.#series = [undefined, ...others].map((url) => ({
      isFirst: url === undefined,
      url,
      tries,
      attempt: undefined,
      cancel: NOTHING,
    }))
    for (const series of this.#series) this.#scheduleRetry(series, waitMs)
  }

  #backoffMs(tries: number): number {
    const { restartMs, isProtected } = this.#addresses
    if (restartMs === 0) return backoffMs(tries, this.#host.random(), isProtected)
    return backoffMs(Math.min(tries, RESTART_TRIES), this.#host.random(), true)
  }

  #scheduleRetry(series: RetrySeries, waitMs = this.#backoffMs(series.tries)): void {
    const startMs = this.#host.now() + waitMs
    if (startMs > this.#deadlineMs) return this.#giveUp(series)
    if (waitMs > 0) this.#addresses.rest()
    const attempt = series.tries++
    series.cancel = this.#host.at(startMs, () => {
      const url = series.url ?? this.#addresses.next(this.#series.flatMap((other) => other.url ?? []))
      series.attempt = this.#owner.dial({ attempt, url, purpose: 'again' })
    })
    if (series.isFirst) this.#owner.onWait(series.tries, waitMs)
  }

  #giveUp(series: RetrySeries): void {
    this.#series = this.#series.filter((other) => other !== series)
    if (this.#series.length === 0) this.#owner.onGivenUp(this.#refusal)
  }

  failed(attempt: ReconnectAttempt, reason: Refusal): void {
    const series = this.#series.find((series) => series.attempt === attempt)
    if (series === undefined) return
    series.attempt = undefined
    if (retryResumeOf(reason.code) === 'never') {
      this.#refusal ??= reason
      this.#deadlineMs = Math.min(this.#deadlineMs, this.#host.now() + REFUSAL_GRACE_MS)
      return this.#giveUp(series)
    }
    const { newest } = this.#addresses
    const isTaken = this.#series.some((other) => other !== series && (other.url ?? other.attempt?.plan.url) === newest)
    if (reason.code !== 'MOVED' || isTaken) return this.#scheduleRetry(series, reason.retryAfterMs)
    if (series.url !== undefined) series.url = newest
    this.#scheduleRetry(series, 0)
  }

  /** Starts again at once where an attempt waits, or has not reached a server yet. */
  hurry(reason: CloseReason): void {
    for (const series of this.#series) {
      if (series.attempt?.greeted === true) continue
      series.cancel()
      series.attempt?.cancel(reason)
      series.attempt = undefined
      this.#scheduleRetry(series, 0)
    }
  }

  stop(reason: CloseReason): void {
    const allSeries = this.#series
    this.#series = []
    for (const { cancel, attempt } of allSeries) {
      cancel()
      attempt?.cancel(reason)
    }
  }
}
