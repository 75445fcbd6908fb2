/** What a coordinator knows about its rooms, under one membership: where each of them runs, and which are lost. */

import type { ShardId } from '../core/shard-id.ts'
import { compareEpochs, memberOf, type RoomEpoch } from '../membership/membership.ts'
import type { RoomPlace } from './api.ts'
import { IncomingClaims } from './claims.ts'
import type { InstalledMembership, OwnershipContext } from './context.ts'
import { LostRooms } from './lost-rooms.ts'
import type { CoordinatorKnowledge } from './ownership-rules.ts'

export class CoordinatedRooms {
  readonly installed: InstalledMembership
  readonly places = new Map<string, RoomPlace>()
  readonly lost: LostRooms
  readonly claims: IncomingClaims
  readonly #context: OwnershipContext
  /**
   * Where rooms ran under earlier memberships, until all members have reported their rooms. If an owner is removed in
   * the meantime, its rooms count as lost.
   */
  readonly #earlier: Map<string, RoomPlace>

  constructor(context: OwnershipContext, installed: InstalledMembership, before: CoordinatedRooms | undefined) {
    this.#context = context
    this.installed = installed
    this.claims = new IncomingClaims(installed.shardIds)
    this.lost = before?.lost ?? new LostRooms()
    this.#earlier = new Map(before && [...before.#earlier, ...before.places])
    for (const { id, owner, epoch } of this.#earlier.values()) {
      if (installed.shardIds.has(owner)) continue
      this.lose(id, epoch)
      this.#earlier.delete(id)
    }
  }

  knows(nowMs: number): CoordinatorKnowledge {
    const { takeoverFromMs } = this.installed
    return { claimsComplete: this.claims.isComplete, takeoverFromMs, mayAct: this.#context.mayAct(nowMs), nowMs }
  }

  /** Whether this shard is the coordinator of the room. */
  isOurs(id: string): boolean {
    return this.installed.ring.coordinatorOf(id) === this.#context.shardId
  }

  /** False if the epoch was given out under a later membership than this shard knows. Such reports are ignored. */
  isPossible(epoch: RoomEpoch): boolean {
    const { generation, number } = this.installed.membership
    return compareEpochs(epoch, { generation, view: number + 1, k: 0 }) < 0
  }

  register(id: string, owner: ShardId, epoch: RoomEpoch): void {
    const url = memberOf(this.installed.membership, owner)?.url
    if (url === undefined) return
    this.places.set(id, { id, owner, url, epoch })
    this.lost.delete(id)
    this.#earlier.delete(id)
  }

  /** The room's owner was removed. The room counts as lost until another shard takes it over, unless it had ended. */
  lose(id: string, epoch: RoomEpoch): void {
    const ended = this.#context.ended.epochOf(id)
    if (ended === undefined || compareEpochs(ended, epoch) < 0) this.lost.add(id, epoch)
  }

  allReported(): void {
    this.#earlier.clear()
  }
}
