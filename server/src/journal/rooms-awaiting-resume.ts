/**
 * The rooms that wait to resume on this server, whether it is a shard or runs alone. The rules are the same for both:
 *
 * - The newest copy resumes, whether it was on disk, in memory, or in the database.
 * - Every copy passes the checks of resume-journal.ts, and then the database's fence.
 * - A journal stays until its room has proved itself. If the room fails before that, it is suspended: its players keep
 *   reconnecting, and the next process tries again.
 * - A journal that does not resume is set aside and logged, never deleted.
 */

import { NetError } from '@tickmesh/shared'
import { type IncrementalWork, messageOf, runToCompletion, UpgradeRefusal } from '@tickmesh/shared/internal'
import type { Upgraded } from '../room/backup/upgrade-room.ts'
import { compactToKeyframe, type RestoringHost } from './compact-to-keyframe.ts'
import { claimOf, type JournalStore, type StoppedRoom, type StoredJournal } from './journal-store.ts'
import { type CopyClaim, isNewer, type RoomEpoch } from './owner-epoch.ts'
import {
  abandonMatch,
  type ResumeOptions,
  replayJournal,
  replicaStatesOf,
  UnsafeResumeError,
} from './resume-journal.ts'

/** How long a suspended room waits for a rollback. Its clients give up soon after. */
export const SUSPENDED_MS = 180_000

export interface StoredOptions extends ResumeOptions {
  readonly host: ResumeOptions['host'] & RestoringHost
  readonly store?: JournalStore | undefined
  nowMs(): number
  /** Logs that a match ends. `aside` says where its journal stays, if it is on disk. */
  refused(id: string, error: unknown, aside: string | undefined): void
}

export function isOfOtherVersion(error: unknown): boolean {
  return error instanceof UpgradeRefusal || (error instanceof NetError && error.code.endsWith('_MISMATCH'))
}

export class RoomsAwaitingResume {
  /** The suspended rooms, and when each is given up. */
  readonly suspended = new Map<string, number>()
  /** Resolves when the journals of all suspended rooms are complete. */
  written: Promise<unknown> = Promise.resolve()
  readonly #options: StoredOptions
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
      if (onDisk !== undefined && isNewer(onDisk, claimOf(room))) this.#inMemory.delete(id)
      else claims.set(id, claimOf(room))
    }
    return [...claims.values()]
  }

  load(id: string): StoredJournal | undefined {
    return this.#inMemory.get(id)?.journal ?? this.#options.store?.load(id)
  }

  /** Whether the room's newest copy is on disk, so that the resumed room can inherit the file. */
  isOnDisk(id: string): boolean {
    return !this.#inMemory.has(id) && this.#options.store?.load(id) !== undefined
  }

  /** Adds a copy from another place. It goes to the disk if that is possible. */
  put(room: StoppedRoom): void {
    if (this.#options.store?.receive?.(room) === true) this.#inMemory.delete(room.id)
    else this.#inMemory.set(room.id, room)
  }

  /** Each step computes one tick. Returns undefined if the room has no copy, or is given up. */
  *replay(id: string): IncrementalWork<Upgraded | undefined> {
    const { store } = this.#options
    store?.adopt?.(id)
    const journal = this.load(id)
    try {
      return journal && (yield* replayJournal(this.#options, id, journal))
    } catch (error) {
      if (store?.load(id) !== undefined && this.#inMemory.delete(id)) return yield* this.replay(id)
      return void this.giveUp(id, error)
    }
  }

  /** Call this when the room runs. */
  resumed(id: string): void {
    this.#inMemory.delete(id)
  }

  /** Keeps the journal of a resumed room that has failed. Returns false if the journal may lack what players have seen. */
  suspend(id: string, epoch: RoomEpoch): boolean {
    const { store, nowMs } = this.#options
    if (store?.sync === undefined) return false
    this.suspended.set(id, nowMs() + SUSPENDED_MS)
    this.written = Promise.all([this.written, store.shelved(id)]).then(() => this.#prepareRollback(id, epoch))
    return true
  }

  /** Another version may be unable to replay this one's ticks, so they become a keyframe with the values of `upgrade.back`. */
  #prepareRollback(id: string, epoch: RoomEpoch): void {
    const { host, store, upgrader, log } = this.#options
    let journal = store?.load(id)
    if (journal === undefined || !this.suspended.has(id)) return
    try {
      if (upgrader?.isNeeded(journal.keyframe) === false) {
        const last = compactToKeyframe(host, id, runToCompletion(replayJournal(this.#options, id, journal)))
        journal = { keyframe: upgrader.withWayBack(last), records: [] }
      }
    } catch (error) {
      const message = `another version may be unable to resume the suspended match: ${messageOf(error)}`
      log?.({ level: 'error', event: 'journal-failed', message, room: id })
    }
    store?.receive?.({ id, epoch, journal })
  }

  /** Gives up the suspended rooms whose time is over, and returns their ids. */
  expire(): string[] {
    const nowMs = this.#options.nowMs()
    const ids = [...this.suspended].flatMap(([id, untilMs]) => (nowMs < untilMs ? [] : id))
    for (const id of ids)
      this.giveUp(id, new UnsafeResumeError('its code failed when it resumed, and no rollback has followed'))
    return ids
  }

  giveUp(id: string, error: unknown): void {
    const { store, refused } = this.#options
    const journal = this.load(id)
    if (!this.suspended.delete(id) && journal === undefined) return
    this.#inMemory.delete(id)
    refused(id, error, store?.load(id) && store.setAside(id))
    if (journal !== undefined) abandonMatch(this.#options, id, replicaStatesOf(journal))
  }

  /** Deletes the copies of a room that has continued elsewhere. */
  drop(id: string): void {
    this.#inMemory.delete(id)
    this.#options.store?.drop(id)
  }
}
