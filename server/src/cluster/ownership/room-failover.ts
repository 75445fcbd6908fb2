/**
 * Finds new owners for rooms that have lost theirs. After a change of membership, the coordinator first waits until all
 * members have reported their rooms and copies, and until the leases of removed shards have ended. Then the shard with
 * the best copy resumes each room that no shard runs. A room without a copy is lost.
 */

import type { ShardId } from '../../core/shard-id.ts'
import type { CopyClaim } from './api.ts'
import { LEASE_CHECK_MS, type OwnershipContext } from './context.ts'
import type { CoordinatorRoomTable } from './coordinator-room-table.ts'
import type { LateJournals } from './late-journals.ts'
import type { OwnerAssignment } from './owner-assignment.ts'
import type { CoordinatorKnowledge, StandbyCandidate } from './ownership-rules.ts'
import type { SupersededOwners } from './superseded-owners.ts'

export class RoomFailover {
  readonly #context: OwnershipContext
  readonly #rooms: CoordinatorRoomTable
  readonly #superseded: SupersededOwners
  readonly #assignment: OwnerAssignment
  readonly #lateJournals: LateJournals
  /** Rooms that may need a new owner, with the shards that have copies of them. */
  readonly #copies = new Map<string, readonly StandbyCandidate[]>()
  /** When to try again to check all rooms. Undefined: nothing has changed since the last check. */
  #dueMs: number | undefined = Number.NEGATIVE_INFINITY
  #hasLookedAgain = false

  constructor(
    context: OwnershipContext,
    rooms: CoordinatorRoomTable,
    superseded: SupersededOwners,
    assignment: OwnerAssignment,
    lateJournals: LateJournals,
  ) {
    this.#lateJournals = lateJournals
    this.#context = context
    this.#rooms = rooms
    this.#superseded = superseded
    this.#assignment = assignment
  }

  get nextMs(): number {
    return this.#dueMs ?? Number.POSITIVE_INFINITY
  }

  /** Whether the room is on the list of rooms that may need a new owner. */
  has(id: string): boolean {
    return this.#copies.has(id)
  }

  /** Makes the next call of `assignOwners` check all rooms. */
  markDirty(): void {
    this.#dueMs = Number.NEGATIVE_INFINITY
  }

  claimedCopies(shardId: ShardId, copies: readonly CopyClaim[]): void {
    for (const { id, ...copy } of copies) {
      if (!this.#rooms.coordinates(id)) continue
      const others = (this.#copies.get(id) ?? []).filter((standby) => standby.life !== shardId)
      this.#copies.set(id, [...others, { life: shardId, ...copy }])
    }
    if (copies.length > 0) this.markDirty()
  }

  /**
   * A removed shard can start rooms until its lease ends, and so after all members have reported their copies. Call this
   * before deciding that a room does not exist.
   */
  claimLateCopies(nowMs: number): void {
    const { callbacks, rules, shardId } = this.#context
    if (this.#hasLookedAgain || !rules.mayAssignOwner(this.#rooms.knowledge(nowMs))) return
    this.#hasLookedAgain = true
    const rooms = this.#rooms
    const isWanted = (id: string) => rooms.coordinates(id) && !rooms.locations.has(id)
    const found = callbacks.findLateCopies?.(rooms.installed.membership.generation, isWanted) ?? []
    if (found.length === 0) return
    // A shard that stops claims no copies. These rooms then wait for their shard, or for the next coordinator.
    for (const { id, epoch } of found) if (rooms.isPlausibleEpoch(epoch)) rooms.markOwnerless(id, epoch)
    const ids = new Set(found.map(({ id }) => id))
    const copies = [...callbacks.holds()].filter(({ id, epoch }) => ids.has(id) && rooms.isPlausibleEpoch(epoch))
    this.claimedCopies(shardId, copies)
  }

  /** No shard can be asked to resume the room now. `standbys`: the shards with a copy that were not asked yet. */
  postponed(id: string, standbys: readonly StandbyCandidate[], nowMs: number): void {
    this.#copies.set(id, standbys)
    this.#dueMs = nowMs + LEASE_CHECK_MS
  }

  /**
   * Finds new owners for rooms that have none, if it is certain that no other shard still runs them. Called with every
   * message and every tick, so that no time is lost. Returns whether it has checked all rooms.
   */
  assignOwners(nowMs: number): boolean {
    if (this.#dueMs === undefined) return false
    const knowledge = this.#rooms.knowledge(nowMs)
    if (!this.#context.rules.mayAssignOwner(knowledge)) {
      this.#dueMs = nextCheckMs(knowledge)
      return false
    }
    this.claimLateCopies(nowMs)
    this.#dueMs = undefined
    for (const [id, standbys] of [...this.#copies]) this.#recoverRoom(id, standbys, nowMs)
    return true
  }

  #recoverRoom(id: string, claimed: readonly StandbyCandidate[], nowMs: number): void {
    const { rules } = this.#context
    if (this.#superseded.has(id)) return
    const claimedCopies = this.#lateJournals.settle(id, claimed, nowMs)
    // A returning shard's copy could revive a room that has ended. So it counts only if the room is recorded as ownerless.
    // A journal on a shared disk may also be that of a later owner, which died before it could write its epoch.
    const { ownerless } = this.#rooms
    const stale = claimedCopies.filter(
      ({ mayBeStale, isOwnerless, epoch }) =>
        mayBeStale && !(isOwnerless ? ownerless.has(id) : ownerless.isOwnerlessSince(id, epoch)),
    )
    for (const { life, epoch } of stale) this.#context.send(life, { t: 'over', id, epoch }, nowMs)
    const standbys = claimedCopies.filter((copy) => !stale.includes(copy))
    const newest = rules.bestStandby(standbys)
    if (newest === undefined) return void this.#copies.delete(id)
    const place = this.#rooms.locations.get(id)
    const ended = this.#context.ended.epochOf(id)
    if (rules.needsNewOwner({ held: newest.epoch, run: place?.epoch, over: ended })) {
      if (place === undefined) {
        this.#copies.delete(id)
        this.#assignment.takeOver(id, this.#inRingOrder(id, standbys), nowMs)
      } else {
        // The copy comes from a later owner than the shard that runs the room.
        this.#rooms.locations.delete(id)
        this.#superseded.add(place.owner, id, newest.epoch, nowMs)
      }
      return
    }
    this.#copies.delete(id)
    if (place === undefined && ended !== undefined)
      for (const standby of standbys) this.#context.send(standby.life, { t: 'over', id, epoch: ended }, nowMs)
  }

  /**
   * Sorts the shards that have a copy of a room: this coordinator first, then the others in the order of the hash ring.
   * Full shards come last. If two copies are equally good, the first one is used.
   */
  #inRingOrder(id: string, standbys: readonly StandbyCandidate[]): StandbyCandidate[] {
    if (standbys.length < 2) return [...standbys]
    const order = [this.#context.shardId, ...this.#rooms.installed.ring.successorsOf(id, Number.POSITIVE_INFINITY)]
    const rank = (copy: StandbyCandidate) => (order.includes(copy.life) ? order.indexOf(copy.life) : order.length)
    const isFull = ({ life }: StandbyCandidate) => this.#context.callbacks.isFull?.(life) === true
    return [...standbys].sort((a, b) => Number(isFull(a)) - Number(isFull(b)) || rank(a) - rank(b))
  }
}

function nextCheckMs({ claimsComplete, takeoverFromMs, nowMs }: CoordinatorKnowledge): number {
  if (!claimsComplete) return Number.POSITIVE_INFINITY
  return nowMs < takeoverFromMs ? takeoverFromMs : nowMs + LEASE_CHECK_MS
}
