/**
 * The rooms that wait to resume on this server, whether it is a shard or runs alone. The rules are the same for both:
 *
 * - The newest copy resumes, whether it was on disk, in memory, or in the database.
 * - Every copy passes the checks of resume-journal.ts, and then the database's fence.
 * - A journal stays as it is until its room has completed a tick. host/recovery decides what becomes of a room that fails.
 * - A journal that does not resume is logged and set aside. The newest 100 of those are kept.
 * - Even then, its match makes a last save, and its pending effects run.
 */

import { NetError } from '@tickmesh/shared'
import { type IncrementalWork, UpgradeRefusal } from '@tickmesh/shared/internal'
import type { ReplicaStateTables } from '../room/backup/replica-state-tables.ts'
import type { Upgraded } from '../room/backup/upgrade-room.ts'
import { hasEnded } from '../room/lifecycle/closing-state.ts'
import { chooseCopy } from './choose-copy.ts'
import { withEndDue, withoutEffect } from './edit-journal.ts'
import { finishEndedJournal, finishWithoutRules, logUnrestored } from './finish-ended-journal.ts'
import {
  claimOf,
  type EndedJournal,
  isAmong,
  type JournalStore,
  type StoppedRoom,
  type StoredJournal,
} from './journal-store.ts'
import { type CopyClaim, endedName } from './owner-epoch.ts'
import { type ResumeOptions, replayJournal, replicaStatesOf } from './resume-journal.ts'

const DISPLACED = 'The match has ended, because a new one has taken its room while its server was away.'

export interface StoredOptions extends ResumeOptions {
  readonly store?: JournalStore | undefined
  /** Logs that a match ends. `aside` says where its journal stays, if it is on disk. */
  refused(id: string, error: unknown, aside: string | undefined): void
  /** Called with a copy that the disk has not taken. If this throws, the copy is not added. */
  notOnDisk?(room: StoppedRoom): void
}

export function isOfOtherVersion(error: unknown): boolean {
  return error instanceof UpgradeRefusal || (error instanceof NetError && error.code.endsWith('_MISMATCH'))
}

export class RoomsAwaitingResume {
  /** Ended matches without a room id whose work is unfinished here, by `endedName`. A handover passes them on. */
  readonly unfinished = new Map<string, StoppedRoom>()
  readonly #options: StoredOptions
  /** Received ones that the disk has not taken, and whose work has yet to start. */
  readonly #endedInMemory = new Set<EndedJournal>()
  /** Copies that the disk may lack. Each has been a running room of one server, so `maxRooms` bounds them. */
  readonly #inMemory = new Map<string, StoppedRoom>()

  constructor(options: StoredOptions) {
    this.#options = options
  }

  /** The newest copy of each room. */
  get claims(): CopyClaim[] {
    const claims = new Map(this.#options.store?.found.map((claim) => [claim.id, claim]))
    for (const [id, room] of this.#inMemory) {
      const onDisk = claims.get(id)
      if (chooseCopy([claimOf(room), onDisk]) === onDisk) this.#inMemory.delete(id)
      else claims.set(id, claimOf(room))
    }
    return [...claims.values()]
  }

  load(id: string): StoredJournal | undefined {
    return this.#inMemory.get(id)?.journal ?? this.#options.store?.load(id)
  }

  statesOf(id: string): ReplicaStateTables | undefined {
    const journal = this.load(id)
    return journal && replicaStatesOf(journal)
  }

  /** Whether the room's newest copy is on disk, so that the resumed room can inherit the file. */
  isOnDisk(id: string): boolean {
    return !this.#inMemory.has(id) && this.#options.store?.load(id) !== undefined
  }

  /** Adds a copy from another place. It goes to the disk if that is possible. */
  put(room: StoppedRoom): void {
    if (this.#options.store?.receive?.(room) === true) return void this.#inMemory.delete(room.id)
    this.#options.notOnDisk?.(room)
    this.#inMemory.set(room.id, room)
  }

  /** Adds an ended match from another place, unless it is here already. */
  putEnded(room: StoppedRoom): void {
    const name = endedName(room.id, room.epoch)
    if (this.unfinished.has(name) || isAmong(this.claims, room)) return
    if (this.#options.store?.files?.ended.put(room) !== true) {
      this.#options.notOnDisk?.(room)
      this.#endedInMemory.add({ ...room, file: undefined })
    }
    this.unfinished.set(name, room)
  }

  /** Lists the match as `unfinished` until the returned function is called. */
  track(room: StoppedRoom): () => void {
    const name = endedName(room.id, room.epoch)
    this.unfinished.set(name, room)
    return () => void this.unfinished.delete(name)
  }

  /** Call this before any room opens. Ended matches then keep no keyed effect that is done or replaced. */
  followEffects(): void {
    const { host, store } = this.#options
    const keys = host.recovery?.effectKeys
    if (keys === undefined) return
    keys.onObsolete = (room, effectId) => {
      store?.files?.ended.dropEffect(room, effectId)
      for (const [name, { id, epoch, journal: before }] of this.unfinished) {
        const journal = id === room ? withoutEffect(before, effectId) : undefined
        if (journal !== undefined) this.unfinished.set(name, { id, epoch, journal })
      }
    }
  }

  /** Each step computes one tick. Returns undefined if the room has no copy, or is given up. */
  *replay(id: string): IncrementalWork<Upgraded | undefined> {
    const { store } = this.#options
    store?.adopt?.(id)
    const journal = this.load(id)
    try {
      return journal && (yield* replayJournal(this.#options, id, journal))
    } catch (error) {
      // The same owner's journal may still replay. That of an earlier owner lacks what players have seen since.
      const inMemory = this.#inMemory.get(id)
      if (inMemory === undefined || !isAmong(store?.found ?? [], inMemory)) return void this.giveUp(id, error)
      this.#inMemory.delete(id)
      return yield* this.replay(id)
    }
  }

  /** Call this when the room runs. */
  resumed(id: string): void {
    this.#inMemory.delete(id)
  }

  giveUp(id: string, error: unknown): void {
    const { store, refused } = this.#options
    const journal = this.load(id)
    const epoch = this.claims.find((claim) => claim.id === id)?.epoch
    if (journal === undefined || epoch === undefined) return
    this.#inMemory.delete(id)
    // If this process dies before it is done, the next one finds the retired file.
    const file = store?.files?.retire(id)
    const aside = store?.load(id) === undefined ? file?.asidePath : store.setAside(id)
    if (hasEnded(replicaStatesOf(journal))) logUnrestored(this.#options, id, error)
    else refused(id, error, aside || undefined)
    const room = { id, epoch, journal }
    void finishWithoutRules(this.#options, { ...room, file }).then(this.track(room))
  }

  /** Frees the room's id. `finishEnded` then ends the match with its hooks, and so does the next process after a crash. */
  end(id: string): void {
    const { store } = this.#options
    const [before, claim] = [this.load(id), this.claims.find((one) => one.id === id)]
    if (before === undefined || claim === undefined) return
    // No hook has been promised anything before the first tick.
    if (claim.tick === 0) return this.drop(id)
    const room = { id, epoch: claim.epoch, journal: withEndDue(before, DISPLACED) }
    this.#inMemory.delete(id)
    if (store?.files?.retireAs(room) === true) return
    // On a full disk, the file can only be renamed. After a crash, it would end without its hooks.
    this.#endedInMemory.add({ ...room, file: store?.files?.retire(id) })
  }

  /** Starts the unfinished work of ended matches that have given up their room ids. Each step computes one tick. */
  *finishEnded(): IncrementalWork {
    for (const ended of this.#options.store?.files?.ended.take() ?? []) yield* this.#finish(ended)
    for (const room of this.#endedInMemory) {
      yield* this.#finish(room)
      this.#endedInMemory.delete(room)
    }
  }

  *#finish(ended: EndedJournal): IncrementalWork {
    const untrack = this.track({ ...ended, file: undefined })
    const finished = yield* finishEndedJournal(this.#options, ended)
    void finished.then(untrack)
    yield ended.journal.keyframe.journal.length
  }

  /** Deletes the copies of a room that has continued elsewhere. */
  drop(id: string): void {
    this.#inMemory.delete(id)
    this.#options.store?.drop(id)
  }
}
