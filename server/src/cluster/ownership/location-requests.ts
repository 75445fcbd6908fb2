/**
 * Asks coordinators where a room runs, or to create a room. A request is repeated until it is answered or times out. If
 * the membership changes, the request goes to the room's new coordinator. Each callback is called exactly once. If a
 * room runs on another shard, its place is kept for a second, because many players may look for the same room.
 */

import { setBounded } from '../../core/bounded-map.ts'
import { isOutdated, runsVersion, versionIn } from '../../core/game-versions.ts'
import { memberOf } from '../../core/membership.ts'
import { type CreateRequest, type LocateAnswer, NOT_IN, type RoomPlace } from '../../core/room-location.ts'
import type { ShardId } from '../../core/shard-id.ts'
import { backOff, firstDue } from '../core/retry.ts'
import { type InstalledMembership, MAX_RETRY_MS, type OwnershipContext, RETRY_MS } from './context.ts'
import type { CoordinatorAnswer } from './messages.ts'
import { drawPlacedId } from './placement.ts'
import type { RoomOwner } from './room-owner.ts'

/** Time limits for finding and for creating a room. After that, the request is answered with `unknown`. */
const LOCATE_MS = 3_000
const CREATE_MS = 5_000
/**
 * If a coordinator does not answer for this long, the new room gets another id, unless the caller chose the id. A hash
 * of the id picks the coordinator, so another shard is then asked.
 */
const COORDINATOR_SILENT_MS = 2_000
/** How long to wait before a coordinator that has answered `unknown` is asked again. */
const AGAIN_MS = 100
const MAX_OPEN = 10_000
const PLACE_KEPT_MS = 1_000
const MAX_PLACES = 10_000

interface Request {
  /** The room to create. Undefined: an existing room is to be found. */
  readonly create: CreateRequest | undefined
  readonly done: (answer: LocateAnswer) => void
  readonly endMs: number
  /** Coordinators that did not answer. */
  readonly silent: Set<ShardId>
  /** Empty until an id is drawn at random, if the caller gave none. */
  id: string
  number: number
  /** Why there is no answer yet. */
  why: string
  /** When the coordinator was first asked, or when it last answered `unknown`. Undefined if it was not asked yet. */
  askedMs: number | undefined
  dueMs: number
  retryMs: number
}

export class LocationRequests {
  readonly #context: OwnershipContext
  readonly #owner: RoomOwner
  #lastNumber = 0
  /** The open requests by number, the lowest first. */
  readonly #open = new Map<number, Request>()
  readonly #cache = new Map<string, { readonly place: RoomPlace; readonly untilMs: number }>()

  constructor(context: OwnershipContext, owner: RoomOwner) {
    this.#context = context
    this.#owner = owner
  }

  get waiting(): number {
    return this.#open.size
  }

  get nextMs(): number {
    return firstDue(this.#open)
  }

  clearCache(): void {
    this.#cache.clear()
  }

  /** Sends all open requests again, after the membership has changed: their rooms may have other coordinators now. */
  askAgain(nowMs: number): void {
    for (const request of [...this.#open.values()]) {
      request.askedMs = undefined
      request.retryMs = RETRY_MS
      this.#ask(request, nowMs)
    }
  }

  locate(id: string, nowMs: number, done: (answer: LocateAnswer) => void): void {
    const known = this.#cache.get(id)
    if (known !== undefined && nowMs < known.untilMs) done({ kind: 'there', place: known.place })
    else this.#begin({ id, create: undefined, done, endMs: nowMs + LOCATE_MS }, nowMs)
  }

  create(create: CreateRequest, nowMs: number, done: (answer: LocateAnswer) => void): void {
    this.#begin({ id: create.id ?? '', create, done, endMs: nowMs + CREATE_MS }, nowMs)
  }

  onAnswer(from: ShardId, number: number, answer: CoordinatorAnswer, nowMs: number): void {
    const request = this.#open.get(number)
    const { installed, shardId: self } = this.#context
    if (request === undefined || installed?.ring.coordinatorOf(request.id) !== from) return
    if (answer.kind === 'unknown') return waitBeforeNext(request, answer.why, nowMs)
    if (answer.kind !== 'at') return this.#finish(request, answer)
    const { owner, epoch } = answer
    const { id } = request
    if (owner !== self) {
      const url = memberOf(installed.membership, owner)?.url
      if (url === undefined) return
      const place = { id, owner, url, epoch }
      this.#cacheLocation(place, nowMs)
      return this.#finish(request, { kind: 'there', place })
    }
    const mine = this.#owner.owned.get(id)
    if (mine !== undefined) return this.#finish(request, { kind: 'here', id, epoch: mine })
    if (this.#owner.isMigrating(id, epoch))
      return waitBeforeNext(request, 'the room is being moved to another shard', nowMs)
    // The coordinator does not know yet that the room has ended here. Tell it again.
    this.#owner.reportEnd(id, epoch, nowMs)
    this.#finish(request, { kind: 'none' })
  }

  tick(nowMs: number): void {
    for (const request of [...this.#open.values()]) {
      if (nowMs >= request.endMs) this.#finish(request, { kind: 'unknown', why: request.why })
      else if (nowMs >= request.dueMs) this.#ask(request, nowMs)
    }
  }

  stop(why: string): void {
    for (const request of [...this.#open.values()]) this.#finish(request, { kind: 'unknown', why })
    this.#cache.clear()
  }

  #begin(asked: Pick<Request, 'id' | 'create' | 'done' | 'endMs'>, nowMs: number): void {
    if (this.#open.size >= MAX_OPEN)
      return asked.done({ kind: 'unknown', why: 'this shard has too many open requests for rooms' })
    const request: Request = {
      ...asked,
      silent: new Set(),
      number: ++this.#lastNumber,
      why: NOT_IN.why,
      askedMs: undefined,
      dueMs: asked.endMs,
      retryMs: RETRY_MS,
    }
    this.#open.set(request.number, request)
    this.#ask(request, nowMs)
  }

  #ask(request: Request, nowMs: number): void {
    const { installed, versionOf, send } = this.#context
    const { create } = request
    if (installed === undefined) return
    if (isOutdated(installed.membership.members, versionIn(create ?? {}), versionOf)) {
      const why = 'no shard that takes new rooms runs the same version of the game'
      return this.#finish(request, { kind: 'unknown', why, code: 'SCHEMA_MISMATCH' })
    }
    const isDrawn = create !== undefined && create.id === undefined
    if (isDrawn && request.askedMs !== undefined && nowMs >= request.askedMs + COORDINATOR_SILENT_MS)
      this.#drawAgain(request, installed)
    if (request.id === '') request.id = this.#draw(request, installed)
    if (request.askedMs === undefined) {
      request.askedMs = nowMs
      request.why = 'the coordinator of the room does not answer'
    }
    backOff(request, MAX_RETRY_MS, nowMs)
    request.dueMs = Math.min(request.dueMs, request.endMs)
    const { number, id } = request
    const coordinator = installed.ring.coordinatorOf(id)
    if (create === undefined) return send(coordinator, { t: 'find', request: number, id }, nowMs)
    const { attributes = {} } = create
    // Coordinators can forget their answers to all requests before the oldest open one.
    const [settled = number] = this.#open.keys()
    const room = { id, attributes, version: versionIn(create) }
    send(coordinator, { t: 'make', request: number, settled, ...room }, nowMs)
  }

  /**
   * Gives the new room another id, and so another coordinator, because the first one does not answer. If the first one
   * creates a room after all, that room stays empty and ends by itself.
   */
  #drawAgain(request: Request, { ring }: InstalledMembership): void {
    request.silent.add(ring.coordinatorOf(request.id))
    this.#open.delete(request.number)
    request.number = ++this.#lastNumber
    this.#open.set(request.number, request)
    request.id = ''
    request.askedMs = undefined
    request.retryMs = RETRY_MS
  }

  /** Prefers coordinators that can run the room themselves. */
  #draw({ silent, create }: Request, { ring, shardIds }: InstalledMembership): string {
    const { callbacks, shardId: self, random, versionOf } = this.#context
    const loadOf = (member: ShardId) => (member === self ? callbacks.load() : callbacks.loadOf(member))
    const others = [...shardIds].filter((member) => !runsVersion(member, versionIn(create ?? {}), versionOf))
    return drawPlacedId(ring, { random, loadOf }, new Set([...silent, ...others]))
  }

  #finish(request: Request, answer: LocateAnswer): void {
    if (this.#open.delete(request.number)) request.done(answer)
  }

  #cacheLocation(place: RoomPlace, nowMs: number): void {
    setBounded(this.#cache, place.id, { place, untilMs: nowMs + PLACE_KEPT_MS }, MAX_PLACES)
    for (const [id, { untilMs }] of this.#cache) {
      if (nowMs < untilMs) break
      this.#cache.delete(id)
    }
  }
}

function waitBeforeNext(request: Request, why: string, nowMs: number): void {
  request.why = why
  request.askedMs = nowMs
  request.dueMs = Math.min(nowMs + AGAIN_MS, request.endMs)
}
