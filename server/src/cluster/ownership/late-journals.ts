/**
 * What a coordinator does with the journal of a shard that was absent. Its match has either continued elsewhere, or is
 * unfinished. An unfinished match resumes if its room's name is free. Otherwise it is *displaced*, and its shard ends it.
 */
import type { ShardId } from '../../core/shard-id.ts'
import { chooseCopy } from '../../journal/choose-copy.ts'
import type { RoomEpoch } from '../../journal/owner-epoch.ts'
import type { ClaimChunk } from './claims.ts'
import type { OwnershipContext } from './context.ts'
import type { CoordinatorRoomTable } from './coordinator-room-table.ts'
import type { StandbyCandidate } from './ownership-rules.ts'

export class LateJournals {
  /** The members that keep a history. */
  readonly historians = new Set<ShardId>()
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

  onClaims(from: ShardId, { rooms, history }: ClaimChunk): void {
    if (history === undefined) return
    this.historians.add(from)
    for (const { id, match } of rooms) this.#running.set(id, match)
    for (const fact of history) this.#context.callbacks.history?.add(fact)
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
    const current = claimed.filter((copy) => !isStale(copy))
    const displaced = current.filter((copy) => this.#isDisplaced(id, copy, current))
    for (const copy of displaced) {
      const { life, epoch, match } = copy
      const isNewest = chooseCopy(displaced.filter((other) => other.match === match)) === copy
      send(life, isNewest ? { t: 'displaced', id, epoch, next: this.#nextEpoch() } : { t: 'over', id, epoch }, nowMs)
    }
    for (const { life, epoch } of claimed.filter(isStale)) send(life, { t: 'over', id, epoch }, nowMs)
    return current.filter((copy) => !displaced.includes(copy))
  }

  #isDisplaced(id: string, copy: StandbyCandidate, all: readonly StandbyCandidate[]): boolean {
    const { callbacks, ended, rules } = this.#context
    const { locations, installed, ownerless } = this.#rooms
    if (copy.isJournal !== true || copy.match === undefined) return false
    // A shard without a history may have continued the match unrecorded.
    if (this.historians.size < installed.shardIds.size) return false
    // The cluster has run on without this shard, so it has noticed if the match was lost.
    if (copy.mayBeStale === true && callbacks.history?.wasDisplaced({ id, ...copy }) !== true) return false
    const place = locations.get(id)
    const successor = place === undefined ? chooseCopy(all)?.match : this.#running.get(id)
    if (successor === undefined) return false
    if (successor !== copy.match) return true
    // The room that took the name has come and gone.
    const isFree = rules.needsNewOwner({ held: copy.epoch, run: undefined, over: ended.epochOf(id) })
    return place === undefined && (!isFree || (copy.mayBeStale === true && !ownerless.isOwnerlessSince(id, copy.epoch)))
  }
}
