/**
 * Shards that must close a room, because another owner of the room has a greater epoch. Each of them gets a message
 * about it until it confirms that the room is closed.
 */

import type { RoomEpoch } from '../../core/membership.ts'
import type { ShardId } from '../../core/shard-id.ts'
import { firstDue } from '../core/retry.ts'
import { type OwnershipContext, RETRY_MS } from './context.ts'

interface SupersededOwner {
  readonly owner: ShardId
  readonly id: string
  /** The greater epoch. */
  readonly epoch: RoomEpoch
  dueMs: number
}

export class SupersededOwners {
  readonly #send: OwnershipContext['send']
  readonly #waiting = new Map<string, SupersededOwner>()

  constructor(send: OwnershipContext['send']) {
    this.#send = send
  }

  get nextMs(): number {
    return firstDue(this.#waiting)
  }

  /** Whether a shard has not confirmed yet that it has closed this room. */
  has(id: string): boolean {
    return this.#waiting.values().some((superseded) => superseded.id === id)
  }

  add(owner: ShardId, id: string, epoch: RoomEpoch, nowMs: number): void {
    this.#waiting.set(`${owner} ${id}`, { owner, id, epoch, dueMs: nowMs })
    this.tick(nowMs)
  }

  closed(owner: ShardId, id: string): void {
    this.#waiting.delete(`${owner} ${id}`)
  }

  tick(nowMs: number): void {
    for (const superseded of this.#waiting.values()) {
      if (nowMs < superseded.dueMs) continue
      superseded.dueMs = nowMs + RETRY_MS
      this.#send(superseded.owner, { t: 'outranked', id: superseded.id, epoch: superseded.epoch }, nowMs)
    }
  }
}
