/**
 * To move a room, or to resume it after a failed migration, its next owner needs a new epoch. This file asks the room's
 * coordinator for it. A request is repeated until it is answered or times out. When the membership changes, all open
 * requests fail.
 */

import type { RoomEpoch } from '../../core/membership.ts'
import type { ShardId } from '../../core/shard-id.ts'
import { backOff, firstDue } from '../core/retry.ts'
import { MAX_RETRY_MS, type OwnershipContext, RETRY_MS } from './context.ts'

const TIMEOUT_MS = 2_000
const MAX_OPEN = 10_000

interface Request {
  readonly id: string
  readonly from: RoomEpoch
  readonly to: ShardId
  readonly done: (epoch: RoomEpoch | undefined) => void
  readonly endMs: number
  dueMs: number
  retryMs: number
}

export class ReassignmentRequests {
  readonly #context: OwnershipContext
  #lastNumber = 0
  readonly #open = new Map<number, Request>()

  constructor(context: OwnershipContext) {
    this.#context = context
  }

  get waiting(): number {
    return this.#open.size
  }

  get nextMs(): number {
    return firstDue(this.#open)
  }

  ask(asked: Pick<Request, 'id' | 'from' | 'to' | 'done'>, nowMs: number): void {
    if (this.#context.installed === undefined || this.#open.size >= MAX_OPEN) return asked.done(undefined)
    const request = { ...asked, endMs: nowMs + TIMEOUT_MS, dueMs: nowMs, retryMs: RETRY_MS }
    this.#open.set(++this.#lastNumber, request)
    this.#send(this.#lastNumber, request, nowMs)
  }

  answered(from: ShardId, number: number, epoch: RoomEpoch | undefined): void {
    const request = this.#open.get(number)
    if (request === undefined || this.#context.installed?.ring.coordinatorOf(request.id) !== from) return
    this.#open.delete(number)
    request.done(epoch)
  }

  tick(nowMs: number): void {
    for (const [number, request] of [...this.#open]) {
      if (nowMs >= request.endMs) {
        this.#open.delete(number)
        request.done(undefined)
      } else if (nowMs >= request.dueMs) this.#send(number, request, nowMs)
    }
  }

  /** Ends all open requests. Their callbacks get undefined. */
  stop(): void {
    const requests = [...this.#open.values()]
    this.#open.clear()
    for (const { done } of requests) done(undefined)
  }

  #send(number: number, request: Request, nowMs: number): void {
    const { id, from: epoch, to } = request
    backOff(request, MAX_RETRY_MS, nowMs)
    request.dueMs = Math.min(request.dueMs, request.endMs)
    this.#context.sendToCoordinator(id, { t: 'rename', request: number, id, epoch, to }, nowMs)
  }
}
