/** Offers this shard's best copy of each room that has lost its owner, and resumes the room when its coordinator asks. */

import type { RoomEpoch } from '../../core/membership.ts'
import type { ShardId } from '../../core/shard-id.ts'
import { chooseCopy, type RecordedCopy } from '../../journal/choose-copy.ts'
import { finishRefusedReplica } from '../../journal/finish-ended-journal.ts'
import { HeldRows, runsIn } from '../../journal/held-rows.ts'
import { blaming, crashRefusal, matchIdIn, replayRefusal } from '../../journal/resume-journal.ts'
import type { StoredRoomRecovery } from '../../journal/stored-room-recovery.ts'
import { RoomReplica } from '../../room/backup/room-replica.ts'
import { EFFECTS } from '../../room/effects/replicated-side-effects.ts'
import type { CopyClaim } from '../ownership/api.ts'
import { type HostingCounts, type HostingNode, type HostingOptions, NO_HOSTING } from './api.ts'
import type { RunningRooms } from './running-rooms.ts'

/** A copy that a takeover resumes. */
interface TakenCopy {
  readonly replica: RoomReplica
  /**
   * - `standby`: the owner has died, and this shard has followed its ticks.
   * - `dead-sibling`: the journal of a shard on this disk that has just died. Its players are back as soon as in any failover.
   * - `sibling`: such a journal that was closed by a stop, or is from an earlier cluster.
   * - `own`: this shard has stored it.
   */
  readonly from: 'standby' | 'dead-sibling' | 'sibling' | 'own'
  readonly inherits: boolean
}

type Running = Pick<RunningRooms, 'entries' | 'isClosing' | 'epochOf' | 'matchOf' | 'restore' | 'resumeStopped'>

export class RoomTakeovers {
  readonly counts: { -readonly [K in keyof HostingCounts]: HostingCounts[K] } = { ...NO_HOSTING }
  readonly #options: HostingOptions
  readonly #running: Running
  readonly #recovery: StoredRoomRecovery
  readonly #rows = new HeldRows((id) => this.#waits(id))
  /** The rooms that wait because they may have taken their shard down. */
  readonly #suspects = new Set<string>()
  /** The room that is being taken over, with the time and the tick at which that began. */
  #currentTakeover: { readonly id: string; readonly ms: number; readonly tick: number | undefined } | undefined

  constructor(options: HostingOptions, running: Running, recovery: StoredRoomRecovery) {
    this.#options = options
    this.#running = running
    this.#recovery = recovery
  }

  get #node(): HostingNode | undefined {
    return this.#options.life()
  }

  isFull(shardId: ShardId): boolean {
    return this.#options.headroom?.memory !== undefined && this.#node?.lobby.loadOf(shardId) === 1
  }

  /** Call this a few times a second. */
  maintain(): void {
    // Giving up an older copy would end the save session of a match that waits on another shard.
    if (this.#node?.view?.members.some(({ life }) => this.isFull(life)) === true) this.#recovery.keepOffers()
    for (const id of this.#suspects) if (this.#node?.standby.held.has(id) !== true) this.#suspects.delete(id)
    this.#rows.renew(this.#options.nowMs(), this.#options.keeping?.database)
    this.#recovery.expire()
    this.#recovery.finishEnded()
  }

  /** Call this when the shard has left the cluster. `isReplaced`: the cluster runs on without it. */
  left(isReplaced: boolean): void {
    this.#recovery.left(isReplaced)
    this.#currentTakeover = undefined
  }

  mayResume(id: string): boolean {
    if (this.#holdsBack(id)) return false
    const hasWaited = this.#options.headroom?.memory?.isWaiting(id)
    if (
      this.#running.isClosing ||
      this.#bestCopy(id) === 'stopped' ||
      this.#options.headroom?.memory?.mayResume(id) !== false
    )
      return true
    if (!hasWaited) this.#beginWait(id)
    this.#recovery.keepOffers()
    return false
  }

  prepare(id: string, maxMs: number): boolean {
    // A refusal could end the match. Its coordinator waits instead, until this shard has left.
    if (this.#running.isClosing) return false
    if (maxMs > 0) this.#beginTakeover(id)
    const copy = this.#bestCopy(id) === 'stored' ? undefined : this.#node?.standby.replicaOf(id)
    if (!(copy instanceof RoomReplica)) return this.#recovery.prepare(id, maxMs)
    const crashes = this.#options.keeping?.crashes
    const refusal = crashRefusal(this.#options, id, copy, true)
    return refusal !== undefined || blaming(crashes, matchIdIn(id, copy), () => copy.catchUp(maxMs))
  }

  holds(): CopyClaim[] {
    const claims = new Map<string, CopyClaim>()
    const { view: membership, standby } = this.#node ?? {}
    if (membership !== undefined && !this.#running.isClosing)
      for (const claim of this.#recovery.claims(membership.generation)) claims.set(claim.id, claim)
    for (const claim of standby?.held.values() ?? [])
      if (claim.isHolder && this.#bestCopy(claim.id) === 'standby') claims.set(claim.id, this.#withMatch(claim))
    for (const id of this.#running.entries.keys()) {
      const claim = this.#stoppedClaim(id)
      if (claim !== undefined && (!claims.has(id) || this.#bestCopy(id) === 'stopped')) claims.set(id, claim)
    }
    return [...claims.values()]
  }

  #withMatch({ id, epoch, tick }: CopyClaim): CopyClaim {
    const replica = this.#options.history && this.#node?.standby.replicaOf(id)
    return { id, epoch, tick, match: replica instanceof RoomReplica ? replica.head.publicSeed >>> 0 : undefined }
  }

  lost(id: string): void {
    this.counts.lost++
    this.#options.note(
      'room-lost',
      `the room "${id}" is lost: the shard that ran it and all its standbys are gone. Its match cannot continue. With standby.holders set to 2, a room survives more failures`,
    )
    this.#options.onLost?.(id)
  }

  #stoppedClaim(id: string): CopyClaim | undefined {
    const hosted = this.#running.entries.get(id)
    if (hosted?.stoppedAfter === undefined || hosted.stream.journal?.isSuperseded === true) return undefined
    return {
      id,
      epoch: hosted.epoch,
      tick: hosted.stoppedAfter,
      match: this.#options.history && this.#running.matchOf(id),
    }
  }

  /** Which of this shard's copies would resume. `stopped` is the room itself, stopped for a migration. */
  #bestCopy(id: string): 'stopped' | 'standby' | 'stored' | undefined {
    const [stored, copy] = [this.#recovery.claimOf(id), this.#node?.standby.held.get(id)]
    const stopped = this.#stoppedClaim(id)
    const source = this.#options.store?.syncsAll === true ? 'journal-of-every-tick' : 'stored'
    return chooseCopy<RecordedCopy & { readonly name: 'stopped' | 'standby' | 'stored' }>([
      stopped && { name: 'stopped', ...stopped, source: 'stopped-room' },
      copy && {
        name: 'standby',
        epoch: copy.epoch,
        tick: copy.tick,
        source: copy.isHolder ? 'standby' : 'unfinished-migration',
      },
      stored && { name: 'stored', ...stored, source },
    ])?.name
  }

  #beginWait(id: string): void {
    const copy = this.#bestCopy(id) === 'stored' ? undefined : this.#node?.standby.replicaOf(id)
    const states = copy instanceof RoomReplica ? copy.stateTables : this.#recovery.reserve(id)
    this.#rows.hold(id, () => runsIn(states))
  }

  #waits(id: string): boolean {
    return this.#suspects.has(id) || this.#options.headroom?.memory?.isWaiting(id) === true
  }

  /** Whether the standby's copy of this room must not resume yet, because of its owner's crash notice. */
  #holdsBack(id: string): boolean {
    const { crashNotices, note } = this.#options
    const [copy, replica] = [this.#node?.standby.held.get(id), this.#node?.standby.replicaOf(id)]
    if (crashNotices === undefined || copy === undefined || !(replica instanceof RoomReplica)) return false
    const { stateTables } = replica
    const mayHaveEffects = replica.waiting > 0 || stateTables.rowsOf(EFFECTS).length > 0
    if (!crashNotices.mustWait({ owner: copy.owner, matchId: matchIdIn(id, replica), mayHaveEffects })) return false
    if (!this.#suspects.has(id))
      note('room-waits', `the room "${id}" may have blocked or crashed its shard, so it waits for that shard to return`)
    this.#suspects.add(id)
    this.#rows.hold(id, () => runsIn(stateTables))
    return true
  }

  /** Remembers when the takeover of a room began, and after which tick. */
  #beginTakeover(id: string): { readonly ms: number; readonly tick: number | undefined } {
    if (this.#currentTakeover?.id === id) return this.#currentTakeover
    const copy = this.#node?.standby.replicaOf(id)
    const tick = copy instanceof RoomReplica ? copy.replayed : this.#recovery.tickOf(id)
    this.#currentTakeover = { id, ms: this.#options.nowMs(), tick }
    return this.#currentTakeover
  }

  takeOver(id: string, epoch: RoomEpoch): boolean {
    if (this.#bestCopy(id) === 'stopped') {
      this.#running.resumeStopped(id, epoch)
      // `resumeStopped` does nothing if the room was closed in the meantime.
      return this.#running.epochOf(id) !== undefined
    }
    const { note, nowMs } = this.#options
    const from = this.#beginTakeover(id)
    this.#currentTakeover = undefined
    const copy = this.#takeStored(id, epoch) ?? this.#takeStandby(id, epoch)
    if (copy === undefined || !this.#resumeTaken(id, epoch, copy)) return false
    const { replica } = copy
    const ms = nowMs() - from.ms
    const ticks = replica.tick - (from.tick ?? replica.tick)
    const { counts } = this
    counts.takenOver++
    counts.replayedTicks = ticks
    counts.replayMs = ms
    counts.replayMaxMs = Math.max(counts.replayMaxMs, ms)
    note(
      'room-taken-over',
      `this shard has taken over the room "${id}" after tick ${replica.tick}, and computed ${ticks} ticks again for it`,
    )
    return true
  }

  #takeStored(id: string, { generation }: RoomEpoch): TakenCopy | undefined {
    if (this.#bestCopy(id) !== 'stored') return undefined
    const claim = this.#recovery.claimOf(id)
    const { replica, isOnDisk: inherits } = this.#recovery.take(id)
    if (replica === undefined) return undefined
    if (this.#options.store?.isOrphan?.(id) !== true) return { replica, inherits, from: 'own' }
    const hasJustDied = replica.head.isStopped !== true && claim?.epoch.generation === generation
    return { replica, inherits, from: hasJustDied ? 'dead-sibling' : 'sibling' }
  }

  #takeStandby(id: string, epoch: RoomEpoch): TakenCopy | undefined {
    const replica = this.#node?.standby.takeOver(id, epoch, this.#options.nowMs())
    return replica instanceof RoomReplica ? { replica, inherits: false, from: 'standby' } : undefined
  }

  #resumeTaken(id: string, epoch: RoomEpoch, { replica, from, inherits }: TakenCopy): boolean {
    const { nowMs, store, keeping } = this.#options
    if (this.#rejectsReplica(id, replica, from !== 'own')) return false
    // A journal can win against a standby's copy on another shard, which must then go before a further tick is committed.
    if (from !== 'standby') this.#node?.standby.succeed(id, epoch, nowMs())
    const isStored = from === 'own' || from === 'sibling' || this.#waits(id)
    const matchId = matchIdIn(id, replica)
    const how = {
      isStored,
      isRestarted: isStored && store !== undefined,
      crash: keeping?.crashes?.crashOf(matchId),
      inherits,
    }
    if (blaming(keeping?.crashes, matchId, () => this.#running.restore(id, epoch, replica, how))) return true
    this.#recovery.withdraw(id, 'it cannot be restored')
    return false
  }

  /** The copy of a standby has to pass the same checks as a journal. */
  #rejectsReplica(id: string, replica: RoomReplica, hasCrashed: boolean): boolean {
    const { keeping, note } = this.#options
    let refusal = crashRefusal(this.#options, id, replica, hasCrashed)
    if (refusal === undefined)
      blaming(keeping?.crashes, matchIdIn(id, replica), () => replica.replay(Number.POSITIVE_INFINITY))
    refusal ??= replayRefusal(replica)
    if (refusal === undefined) return false
    note('room-not-restored', `the match in the room "${id}" does not resume from this shard's copy: ${refusal}`)
    finishRefusedReplica(this.#options, id, replica)
    return true
  }
}
