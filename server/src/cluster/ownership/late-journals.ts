/**
 * What a coordinator does with the journal of a shard that was absent. Its match has either continued elsewhere, or is
 * unfinished. An unfinished match resumes if its room's name is free. Otherwise it is *displaced*, and its shard ends it.
 */
import { compareEpochs, isSameEpoch, memberOf } from '../../core/membership.ts'
import type { ShardId } from '../../core/shard-id.ts'
import { chooseCopy } from '../../journal/choose-copy.ts'
import type { RoomEpoch } from '../../journal/owner-epoch.ts'
import type { ClaimChunk } from './claims.ts'
import type { OwnershipContext } from './context.ts'
import type { CoordinatorRoomTable } from './coordinator-room-table.ts'
import type { StandbyCandidate } from './ownership-rules.ts'

export class LateJournals {
  /** Until then, a member waits for a shard of the earlier cluster, which may have the journal of any room. */
  reservedUntilMs = Number.NEGATIVE_INFINITY
  /** The members that keep a history. */
  readonly #historians = new Set<ShardId>()
  /** The names of the shards that any member has seen removed a moment ago. */
  readonly #awaited = new Set<string>()
  readonly #context: OwnershipContext
  readonly #rooms: CoordinatorRoomTable
  readonly #nextEpoch: () => RoomEpoch
  /** The match in each room that a member has claimed to run. */
  readonly #running = new Map<string, number | undefined>()

  constructor(context: OwnershipContext, rooms: CoordinatorRoomTable, nextEpoch: () => RoomEpoch) {
    this.#context = context
    this.#rooms = rooms
    this.#nextEpoch = nextEpoch
  }

  onClaims(from: ShardId, { rooms, history, awaited = [], reservedMs = 0 }: ClaimChunk, nowMs: number): void {
    if (history === undefined) return
    this.#historians.add(from)
    if (reservedMs > 0) this.reservedUntilMs = Math.max(this.reservedUntilMs, nowMs + reservedMs)
    for (const name of awaited) this.#awaited.add(name)
    for (const { id, match } of rooms) this.#running.set(id, match)
    for (const fact of history) this.#context.callbacks.history?.add(fact)
  }

  /** This shard's journal has a match that it has resumed under this epoch. Tells the others, whose journals are stale now. */
  announceResumed(id: string, epoch: RoomEpoch, match: number, nowMs: number): void {
    const { shardId: self, send } = this.#context
    for (const to of this.#historians) if (to !== self) send(to, { t: 'resumed', id, epoch, match }, nowMs)
  }

  /** A new room takes this name. */
  nameTaken(id: string): void {
    const epoch = this.#rooms.ownerless.epochOf(id)
    if (epoch !== undefined) this.#context.callbacks.history?.add({ id, epoch })
  }

  /** Tells the shards with stale or displaced journals what to do, and returns the other copies. */
  settle(id: string, claimed: readonly StandbyCandidate[], nowMs: number): StandbyCandidate[] {
    const { callbacks, send } = this.#context
    const { history } = callbacks
    if (history === undefined) return [...claimed]
    const isStale = (copy: StandbyCandidate) => copy.isJournal === true && history.hasContinued({ id, ...copy })
    const current = claimed
      .filter((copy) => !isStale(copy))
      .map((copy) => (this.#isUnfinished(id, copy) ? { ...copy, mayBeStale: false, isUnfinished: true } : copy))
    const displaced = current.filter((copy) => 'isUnfinished' in copy && this.#isDisplaced(id, copy, current))
    for (const copy of displaced) {
      const { life, epoch, match } = copy
      const isNewest = chooseCopy(displaced.filter((other) => other.match === match)) === copy
      send(life, isNewest ? { t: 'displaced', id, epoch, next: this.#nextEpoch() } : { t: 'over', id, epoch }, nowMs)
    }
    for (const { life, epoch } of claimed.filter(isStale)) send(life, { t: 'over', id, epoch }, nowMs)
    return current.filter((copy) => !displaced.includes(copy))
  }

  /** Whether it is certain that no other shard has continued or ended the match of a journal that is not known to be stale. */
  #isUnfinished(id: string, copy: StandbyCandidate): boolean {
    const { installed, ownerless } = this.#rooms
    if (copy.isJournal !== true || copy.match === undefined) return false
    // A shard without a history may have continued the match unrecorded.
    if (this.#historians.size < installed.shardIds.size) return false
    if (copy.mayBeStale !== true) return true
    // The cluster has run on without this shard, whose disk may be from a backup. A short absence rules that out.
    if (this.#awaited.has(memberOf(installed.membership, copy.life)?.name ?? '')) return !this.#hasEnded(id, copy)
    return (
      ownerless.isOwnerlessSince(id, copy.epoch) ||
      this.#context.callbacks.history?.wasDisplaced({ id, ...copy }) === true
    )
  }

  #hasEnded(id: string, { epoch }: StandbyCandidate): boolean {
    const ended = this.#context.ended.epochOf(id)
    return ended !== undefined && isSameEpoch(ended, epoch)
  }

  #isDisplaced(id: string, { epoch, match }: StandbyCandidate, all: readonly StandbyCandidate[]): boolean {
    const isRunning = this.#rooms.locations.has(id)
    const successor = isRunning ? this.#running.get(id) : chooseCopy(all)?.match
    if (successor !== match) return successor !== undefined
    // A room that has taken the name may have ended since.
    const ended = this.#context.ended.epochOf(id)
    return !isRunning && ended !== undefined && compareEpochs(ended, epoch) > 0
  }
}
