/**
 * Offers a shard's stored rooms to the cluster. Each room's coordinator then asks the shard with the newest copy to resume
 * it, and tells the others that theirs are no longer needed.
 */

import { type IncrementalWork, messageOf, UpgradeRefusal } from '@tickmesh/shared/internal'
import { unpackHead } from '../room/backup/keyframe-header.ts'
import type { ReplicaStateTables } from '../room/backup/replica-state-tables.ts'
import { RoomReplica } from '../room/backup/room-replica.ts'
import { EFFECTS } from '../room/effects/replicated-side-effects.ts'
import { staleLine } from '../room/effects/side-effect-errors.ts'
import { hasEnded } from '../room/lifecycle/closing-state.ts'
import type { StandbyReplica } from '../room/match/standby-stream.ts'
import { chooseCopy } from './choose-copy.ts'
import type { NoteJournal } from './journal-store.ts'
import type { MatchHistory } from './match-history.ts'
import { type CopyClaim, compareEpochs, type RoomEpoch } from './owner-epoch.ts'
import { replicaStatesOf, UnsafeResumeError } from './resume-journal.ts'
import { RoomsAwaitingResume, type StoredOptions } from './rooms-awaiting-resume.ts'

const OFFER_MS = 60_000
const FINISH_SLICE_MS = 10
/** Further replicas are not kept. */
const MAX_REPLICAS = 20_000

interface OfferOptions extends Omit<StoredOptions, 'refused'> {
  readonly note: NoteJournal
  readonly history?: MatchHistory | undefined
  nowMs(): number
}

interface Offer {
  readonly claim: CopyClaim
  readonly sinceMs: number
  /** Whether the match may exist nowhere else, so that an unused journal is set aside. */
  isNeeded: boolean
  replay?: {
    readonly work: IncrementalWork<RoomReplica | undefined>
    step?: IteratorResult<number, RoomReplica | undefined>
  }
}

export class StoredRoomRecovery {
  readonly stored: RoomsAwaitingResume
  readonly #options: OfferOptions
  readonly #offers = new Map<string, Offer>()
  /** The copies of a standby that has left the cluster. They count only if the cluster starts anew. */
  readonly #replicas = new Map<string, { readonly claim: CopyClaim; readonly replica: RoomReplica }>()
  /** Rooms that the other shards may have continued when they removed this one, even if they have restarted since. */
  readonly #replaced = new Set<string>()
  /** Rooms wait for each other, so no offer expires while one resumes. */
  #busyMs = Number.NEGATIVE_INFINITY
  #finishing: IncrementalWork | undefined

  constructor(options: OfferOptions) {
    this.#options = options
    this.stored = new RoomsAwaitingResume({ ...options, isShard: true, refused: (...given) => this.#refused(...given) })
    this.stored.followEffects()
  }

  /** Returns false if the caller must close the copy. */
  putReplica({ id, epoch, tick }: CopyClaim, replica: StandbyReplica): boolean {
    const [claim, known] = [{ id, epoch, tick }, this.#replicas.get(id)]
    if (!(replica instanceof RoomReplica)) return false
    if (known === undefined ? this.#replicas.size >= MAX_REPLICAS : chooseCopy([claim, known.claim]) !== claim)
      return false
    this.#closeReplica(id)
    this.#replicas.set(id, { claim, replica })
    return true
  }

  #closeReplica(id: string): void {
    this.#replicas.get(id)?.replica.close()
    this.#replicas.delete(id)
  }

  /** Returns the newest copy of each room, for a cluster of this generation. */
  claims(generation: number): CopyClaim[] {
    const claims = new Map(this.stored.claims.map((claim) => [claim.id, claim]))
    for (const [id, { claim }] of this.#replicas) {
      if (claim.epoch.generation < generation && chooseCopy([claims.get(id), claim]) === claim) claims.set(id, claim)
      else this.#closeReplica(id)
    }
    for (const id of this.#offers.keys()) if (!claims.has(id)) this.#offers.delete(id)
    return [...claims.values()].flatMap((claim) => {
      const offer = this.#offer(claim, claim.epoch.generation < generation && !this.#replaced.has(claim.id))
      return offer === undefined ? [] : { ...offer, ...this.#matchIn(claim.id) }
    })
  }

  #matchIn(id: string): Pick<CopyClaim, 'match' | 'isJournal'> {
    if (this.#options.history === undefined) return {}
    const replica = this.#replicas.get(id)?.replica
    if (replica !== undefined) return { match: replica.head.publicSeed >>> 0 }
    const journal = this.stored.load(id)
    const head = journal && unpackHead(journal.keyframe.about)
    return head === undefined ? {} : { match: head.publicSeed >>> 0, isJournal: true }
  }

  /** Ends the match of the journal with this epoch, because another has had its room's name. Returns its public seed. */
  displaced(id: string, epoch: RoomEpoch): number | undefined {
    const offer = this.#offers.get(id)
    if (offer === undefined || compareEpochs(offer.claim.epoch, epoch) !== 0) return undefined
    const { match } = this.#matchIn(id)
    const message = `the saved match in the room "${id}" ends with its hooks, because a new room has taken its name while this shard was away`
    this.#options.note('room-displaced', message)
    this.stored.end(id)
    this.resumed(id)
    return match
  }

  #offer(claim: CopyClaim, isOfEarlierCluster: boolean): CopyClaim | undefined {
    const { store, upgrader, nowMs } = this.#options
    const { id } = claim
    const orphan = store?.isOrphan?.(id) === true ? store.load(id) : undefined
    const needsUpgrade = orphan !== undefined && upgrader?.isNeeded(orphan.keyframe) === true
    if (needsUpgrade && !upgrader.allows(orphan.keyframe) && !hasEnded(replicaStatesOf(orphan))) return undefined
    const offered = this.claimOf(id)
    const isNeeded = isOfEarlierCluster || orphan !== undefined || this.#isOnlyCopyOfEnd(id)
    if (chooseCopy([offered, claim]) !== offered) this.#offers.set(id, { claim, sinceMs: nowMs(), isNeeded })
    // All siblings offer an orphan. Those of its own version are asked first.
    if (needsUpgrade) return { ...claim, tick: 0 }
    return isNeeded ? claim : { ...claim, mayBeStale: true, ...(this.#isOnSharedDisk(id) && { isOwnerless: true }) }
  }

  /** A sibling that resumes a room moves its journal, and a shard without a lease never creates one. */
  #isOnSharedDisk(id: string): boolean {
    const { store } = this.#options
    return store?.syncsAll === true && store.files?.has(id) === true
  }

  /**
   * Without standbys, no coordinator misses an ended match. But its journal has unfinished work, and revives nothing.
   */
  #isOnlyCopyOfEnd(id: string): boolean {
    const journal = this.#isOnSharedDisk(id) ? this.#options.store?.load(id) : undefined
    return journal !== undefined && hasEnded(replicaStatesOf(journal))
  }

  claimOf(id: string): CopyClaim | undefined {
    return this.#offers.get(id)?.claim
  }

  /** Call this a few times a second. No coordinator assigns an ended match that has given up its room id. */
  finishEnded(): void {
    const { nowMs } = this.#options
    const untilMs = nowMs() + FINISH_SLICE_MS
    this.#finishing ??= this.stored.finishEnded()
    while (this.#finishing.next().done !== true) if (nowMs() >= untilMs) return
    this.#finishing = undefined
  }

  /** Whether all stored matches have resumed or ended. This is certain only right after `finishEnded`. */
  get isSettled(): boolean {
    return this.#finishing === undefined && this.stored.unfinished.size === 0 && this.stored.claims.length === 0
  }

  /** Call this a few times a second. */
  expire(): void {
    const beforeMs = this.#options.nowMs() - OFFER_MS
    if (this.#busyMs > beforeMs) return
    for (const [id, { sinceMs }] of this.#offers)
      if (sinceMs < beforeMs) this.withdraw(id, 'no shard has asked for it within a minute')
  }

  /** Call this while a room may be waiting for memory, on any shard. */
  keepOffers(): void {
    this.#busyMs = this.#options.nowMs()
  }

  /** Keeps the copy of a room that has to wait on this shard, and returns its players, save session and so on. */
  reserve(id: string): ReplicaStateTables | undefined {
    return this.#replicas.get(id)?.replica.stateTables ?? this.stored.statesOf(id)
  }

  /** Another shard resumes this room. A journal of this shard stays for now, in case that one dies at once. */
  continued(id: string): void {
    const offer = this.#offers.get(id)
    if (offer !== undefined) offer.isNeeded = false
    if (this.#options.store?.isOrphan?.(id) === true) this.#drop(id)
  }

  /** Copies up to this epoch are out of date. */
  outdated(id: string, epoch: RoomEpoch): void {
    const own = this.claimOf(id)?.epoch
    if (own !== undefined && compareEpochs(own, epoch) <= 0) this.#dropStale(id)
  }

  /** The match does not resume here. */
  withdraw(id: string, why: string): void {
    // A sibling may have taken the file.
    this.#options.store?.adopt?.(id)
    if (this.#offers.get(id)?.isNeeded !== false) this.stored.giveUp(id, new UnsafeResumeError(why))
    this.#dropStale(id)
  }

  /** This shard cannot know whether a standby has run the copy's effects, or the match was lost. So it logs them. */
  #dropStale(id: string): void {
    const { store, log } = this.#options
    const states = store?.syncsAll === true ? undefined : this.stored.statesOf(id)
    for (const effect of states?.rowsOf(EFFECTS) ?? []) log?.(staleLine(id, effect))
    this.#drop(id)
  }

  #drop(id: string): void {
    this.resumed(id)
    this.stored.drop(id)
  }

  /** Call this when the room runs here. */
  resumed(id: string): void {
    this.#offers.delete(id)
    this.#closeReplica(id)
    this.#replaced.delete(id)
    this.stored.resumed(id)
  }

  /** The tick after which this shard must compute the room again. */
  tickOf(id: string): number | undefined {
    return this.#replicas.get(id)?.replica.replayed ?? this.stored.load(id)?.keyframe.tick
  }

  /** Computes ticks that the room still lacks, for up to `maxMs`. Returns whether `take` would return without delay. */
  prepare(id: string, maxMs: number): boolean {
    const { nowMs } = this.#options
    const [offer, kept] = [this.#offers.get(id), this.#replicas.get(id)]
    this.#busyMs = nowMs()
    if (offer === undefined || kept !== undefined) return kept?.replica.catchUp(maxMs) ?? true
    offer.replay ??= { work: this.stored.replay(id) }
    const { replay } = offer
    while (replay.step?.done !== true && nowMs() < this.#busyMs + maxMs) replay.step = replay.work.next()
    return replay.step?.done === true
  }

  /** Returns the room's copy, and whether that is from the journal on disk. */
  take(id: string): { readonly replica: RoomReplica | undefined; readonly isOnDisk: boolean } {
    this.prepare(id, Number.POSITIVE_INFINITY)
    const [step, kept] = [this.#offers.get(id)?.replay?.step, this.#replicas.get(id)]
    this.#offers.delete(id)
    this.#replicas.delete(id)
    if (kept !== undefined) return { replica: kept.replica, isOnDisk: false }
    return { replica: step?.done === true ? step.value : undefined, isOnDisk: this.stored.isOnDisk(id) }
  }

  /** Call this when the shard has left the cluster. `isReplaced`: the cluster runs on without it. */
  left(isReplaced: boolean): void {
    if (isReplaced) for (const id of this.#replicas.keys()) this.#closeReplica(id)
    if (isReplaced && this.#options.store === undefined) for (const { id } of this.stored.claims) this.#replaced.add(id)
    this.#offers.clear()
  }

  #refused(id: string, error: unknown, aside: string | undefined): void {
    const { note } = this.#options
    const match = `the saved match in the room "${id}"`
    const why = messageOf(error) + (aside === undefined ? '' : `. Its journal stays on disk as ${aside}`)
    if (error instanceof UnsafeResumeError) note('room-not-restored', `${match} does not come back from here: ${why}`)
    else if (error instanceof UpgradeRefusal)
      note('room-not-restored', `${match} is of another version of the game, and this one cannot take it: ${why}`)
    else
      note(
        aside === undefined ? 'replay-failed' : 'journal-unreadable',
        `cannot restore the room "${id}" from this shard's copy. Another shard continues the room if it has one. The cause: ${why}`,
      )
  }
}
