/**
 * Dials again after a room's link was lost. Each standby gets a series of attempts of its own. At the same time, one
 * more series tries the other known addresses in turn. If one server refuses the client, the others are tried for
 * another second.
 */
import type { CloseReason } from '@tickmesh/shared'
import type { Cancel } from '@tickmesh/shared/internal'
import type { ClientHost } from '../platform/client-host.ts'
import type { Attempt, Plan } from './attempt.ts'
import { backoffMs } from './backoff.ts'
import type { Refusal } from './handshake.ts'
import { retryResumeOf } from './retry-resume.ts'
import type { RoomAddresses } from './room-addresses.ts'

export interface RedialsOwner {
  dial(plan: Plan): Attempt
  /** Attempt number `attempt` (from 1) starts in `waitMs`. Attempts at standbys are not reported. */
  onWait(attempt: number, waitMs: number): void
  /** All attempts failed. `refusal` is the first answer with which a server refused the client, if one did. */
  onGivenUp(refusal: CloseReason | undefined): void
}

/** A series of attempts to connect, either to one standby or to the other known addresses in turn. */
interface Slot {
  readonly isFirst: boolean
  /** The standby's URL. Undefined for the series in which the other known addresses take turns. */
  url: string | undefined
  tries: number
  attempt: Attempt | undefined
  cancel: Cancel
}

/** After one server has refused the client, the others have this much time to accept it. */
const OVERRULE_MS = 1_000
/** A resumed match waits only briefly for its players, so the backoff stops growing here, at 400 to 800 ms. */
const RESTART_TRIES = 4
const NOTHING = () => {}

export class Redials {
  readonly #host: ClientHost
  readonly #where: RoomAddresses
  readonly #owner: RedialsOwner
  #slots: Slot[] = []
  #deadlineMs = 0
  #refusal: CloseReason | undefined

  constructor(host: ClientHost, where: RoomAddresses, owner: RedialsOwner) {
    this.#host = host
    this.#where = where
    this.#owner = owner
  }

  /**
   * Dials until a server accepts the client, all refuse it, or `deadlineMs` passes. `tries` is the number of recent
   * attempts: the more there were, the longer is the first wait. For `patienceMs`, only standbys are dialled.
   */
  start(tries: number, deadlineMs: number, waitMs = this.#backoffMs(tries), patienceMs = 0): void {
    const where = this.#where
    this.#deadlineMs = deadlineMs + where.restartMs
    this.#refusal = undefined
    where.preferStandby()
    const others = where.standbys.filter((url) => url !== where.newest)
    this.#slots = [undefined, ...others].map((url) => ({
      isFirst: url === undefined,
      url,
      tries,
      attempt: undefined,
      cancel: NOTHING,
    }))
    for (const slot of this.#slots)
      this.#again(slot, where.standbys.includes(slot.url ?? where.newest) ? waitMs : Math.max(waitMs, patienceMs))
  }

  #backoffMs(tries: number): number {
    const { restartMs, isProtected } = this.#where
    if (restartMs === 0) return backoffMs(tries, this.#host.random(), isProtected)
    return backoffMs(Math.min(tries, RESTART_TRIES), this.#host.random(), true)
  }

  #again(slot: Slot, waitMs = this.#backoffMs(slot.tries)): void {
    const startMs = this.#host.now() + waitMs
    if (startMs > this.#deadlineMs) return this.#giveUp(slot)
    if (waitMs > 0) this.#where.rest()
    const attempt = slot.tries++
    slot.cancel = this.#host.at(startMs, () => {
      const url = slot.url ?? this.#where.next(this.#slots.flatMap((other) => other.url ?? []))
      slot.attempt = this.#owner.dial({ attempt, url, purpose: 'again' })
    })
    if (slot.isFirst) this.#owner.onWait(slot.tries, waitMs)
  }

  #giveUp(slot: Slot): void {
    this.#slots = this.#slots.filter((other) => other !== slot)
    if (this.#slots.length === 0) this.#owner.onGivenUp(this.#refusal)
  }

  failed(attempt: Attempt, reason: Refusal): void {
    const slot = this.#slots.find((slot) => slot.attempt === attempt)
    if (slot === undefined) return
    slot.attempt = undefined
    if (retryResumeOf(reason.code) === 'never') {
      this.#refusal ??= reason
      this.#deadlineMs = Math.min(this.#deadlineMs, this.#host.now() + OVERRULE_MS)
      return this.#giveUp(slot)
    }
    const { newest } = this.#where
    const isTaken = this.#slots.some((other) => other !== slot && (other.url ?? other.attempt?.plan.url) === newest)
    if (reason.code !== 'MOVED' || isTaken) return this.#again(slot, reason.retryAfterMs)
    if (slot.url !== undefined) slot.url = newest
    this.#again(slot, 0)
  }

  /** Starts again at once where an attempt waits, or has not reached a server yet. */
  hurry(reason: CloseReason): void {
    for (const slot of this.#slots) {
      if (slot.attempt?.greeted === true) continue
      slot.cancel()
      slot.attempt?.cancel(reason)
      slot.attempt = undefined
      this.#again(slot, 0)
    }
  }

  stop(reason: CloseReason): void {
    const slots = this.#slots
    this.#slots = []
    for (const { cancel, attempt } of slots) {
      cancel()
      attempt?.cancel(reason)
    }
  }
}
