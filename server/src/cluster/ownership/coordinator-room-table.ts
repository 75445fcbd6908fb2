/** What a coordinator knows about its rooms, under one membership: where each of them runs, and which have no owner. */

import { compareEpochs, memberOf, type RoomEpoch } from '../../core/membership.ts'
import type { RoomPlace } from '../../core/room-location.ts'
import type { ShardId } from '../../core/shard-id.ts'
import { IncomingClaims } from './claims.ts'
import type { InstalledMembership, OwnershipContext } from './context.ts'
import { OwnerlessRooms } from './ownerless-rooms.ts'
import type { CoordinatorKnowledge } from './ownership-rules.ts'

export class CoordinatorRoomTable {
  readonly installed: InstalledMembership
  readonly locations = new Map<string, RoomPlace>()
  readonly ownerless: OwnerlessRooms
  readonly claims: IncomingClaims
  readonly #context: OwnershipContext
  /**
   * Where rooms ran under earlier memberships, until all members have reported their rooms. If an owner is removed in
   * the meantime, its rooms count as ownerless.
   */
  readonly #previousLocations: Map<string, RoomPlace>

  constructor(context: OwnershipContext, installed: InstalledMembership, before: CoordinatorRoomTable | undefined) {
    this.#context = context
    this.installed = installed
    this.claims = new IncomingClaims(installed.shardIds)
    this.ownerless = before?.ownerless ?? new OwnerlessRooms()
    this.#previousLocations = new Map(before && [...before.#previousLocations, ...before.locations])
    for (const { id, owner, epoch } of this.#previousLocations.values()) {
      if (installed.shardIds.has(owner)) continue
      this.markOwnerless(id, epoch)
      this.#previousLocations.delete(id)
    }
  }

  knowledge(nowMs: number): CoordinatorKnowledge {
    const { takeoverFromMs } = this.installed
    return { claimsComplete: this.claims.isComplete, takeoverFromMs, mayAct: this.#context.hasLease(nowMs), nowMs }
  }

  /** Whether this shard is the coordinator of the room. */
  coordinates(id: string): boolean {
    return this.installed.ring.coordinatorOf(id) === this.#context.shardId
  }

  /** False if the epoch was given out under a later membership than this shard knows. Such reports are ignored. */
  isPlausibleEpoch(epoch: RoomEpoch): boolean {
    const { generation, number } = this.installed.membership
    return compareEpochs(epoch, { generation, view: number + 1, k: 0 }) < 0
  }

  register(id: string, owner: ShardId, epoch: RoomEpoch): void {
    const url = memberOf(this.installed.membership, owner)?.url
    if (url === undefined) return
    this.locations.set(id, { id, owner, url, epoch })
    this.ownerless.delete(id)
    this.#previousLocations.delete(id)
  }

  /** The room's owner was removed. The room counts as ownerless until another shard takes it over, unless it had ended. */
  markOwnerless(id: string, epoch: RoomEpoch): void {
    const ended = this.#context.ended.epochOf(id)
    if (ended === undefined || compareEpochs(ended, epoch) < 0) this.ownerless.add(id, epoch)
  }

  allReported(): void {
    this.#previousLocations.clear()
  }
}
