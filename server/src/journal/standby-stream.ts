/**
 * Connects one room with its standbys, the shards that have a live copy of it. The standbys get what happened in each
 * tick, and the room learns which ticks all of them have. With `keepMatches`, the journal counts as one more standby,
 * but only for ticks that change more than the world: those with a message, a join, an effect or a save. A journal that
 * replaces the standbys counts for all ticks, and so does one that has fallen behind.
 */

import type { ServerRoom } from '../features/server-room.ts'
import type { RoomCopies } from '../host/restart-persistence-api.ts'
import type { MovingRoom } from '../room/backup/upgrade-room.ts'
import type { Keyframe, KeyframeUse, StandbyStream, TickRecord } from '../room/match/standby-stream.ts'
import type { JournalProgress, JournalStore } from './journal-store.ts'
import type { RoomEpoch } from './owner-epoch.ts'

/** A room whose ticks are sent to standbys. */
export type StreamedRoom = Pick<
  ServerRoom,
  'match' | 'backup' | 'notifier' | 'committed' | 'parts' | 'saves' | 'ending'
>

/** The value of `heldTick` if no tick has reached all standbys yet. */
export const NOT_YET = -1

const NO_SESSION = new Uint8Array(0)

export class RoomStandbyStream implements StandbyStream, RoomCopies {
  /** The last tick that all standbys have. Infinity if the room needs no standbys. */
  standbyTick = NOT_YET
  mayRest = false
  urls: readonly string[] = []
  standbys: readonly string[] = []
  room: StreamedRoom | undefined
  /** True on a single server, where only the journal gets the ticks. */
  isJournalOnly = false
  journal: JournalProgress | undefined
  readonly #send: (record: TickRecord) => void
  #store: JournalStore | undefined
  #id = ''
  #sync: JournalStore['sync']
  #written: Promise<void> | undefined
  #newestTick = 0
  /** The first tick that waits for the running write, and the first one that needs another write. */
  #syncingTick: number | undefined
  #queuedTick: number | undefined

  constructor(send: (record: TickRecord) => void) {
    this.#send = send
  }

  get heldTick(): number {
    if (this.#sync === undefined) return this.standbyTick
    return Math.min(this.standbyTick, this.#syncingTick === undefined ? this.#newestTick : this.#syncingTick - 1)
  }

  /** Starts the room's journal. Call this once `room` is set. */
  writeTo(store: JournalStore, id: string, epoch: RoomEpoch, inherits = false): void {
    this.journal = store.began(id, epoch, () => this.keyframe('for-restart', true), inherits) ?? undefined
    this.journal?.beforeWrite?.(() => this.room?.backup.recordDeferred())
    this.#newestTick = this.room?.match.tick ?? 0
    this.#store = store
    this.#id = id
    this.#sync = store.sync
    // After a cancelled migration, ticks that have waited for the last file wait for this one.
    this.#queuedTick = this.#syncingTick
    // Until this file is written, the previous owner's may lack any of the room's ticks.
    if (!inherits && this.#newestTick > 0) this.#queuedTick ??= 0
    this.#syncQueued()
  }

  get heir(): StandbyStream['heir'] {
    if (this.#store !== undefined) return 'journal'
    return this.standbys.length > 0 ? 'standbys' : undefined
  }

  continueWith(room: StreamedRoom): void {
    this.room = room
  }

  rewrite(state: () => MovingRoom, evenInherited?: boolean): void {
    this.#store?.rewrite?.(this.#id, state, evenInherited)
  }

  append(record: TickRecord): void {
    this.#send(record)
    this.#appended(record.tick, record.session)
  }

  copy(tick: number, journal: Uint8Array, length: number, session: Uint8Array): boolean {
    if (!this.isJournalOnly || this.#store?.copy === undefined) return false
    this.#store.copy(this.#id, journal, length, session)
    this.#appended(tick, session)
    return true
  }

  defer(tick: number): boolean {
    if (!this.isJournalOnly || this.journal?.mayDefer !== true) return false
    this.#newestTick = tick
    return true
  }

  copyDeferred(journal: Uint8Array, length: number): void {
    this.#store?.copy?.(this.#id, journal, length, NO_SESSION)
  }

  #appended(tick: number, session: Uint8Array): void {
    // The record of an idle period has the last of its ticks.
    const firstTick = Math.min(tick, this.#newestTick + 1)
    this.#newestTick = tick
    if (this.#sync === undefined) return
    if (session.length === 0 && this.#store?.syncsAll !== true && this.journal?.isBehind !== true) return
    this.#queuedTick ??= firstTick
    if (this.#syncingTick === undefined) this.#syncQueued()
  }

  #syncQueued(): void {
    const written = this.#queuedTick === undefined ? undefined : this.#sync?.(this.#id)
    this.#syncingTick = written && this.#queuedTick
    this.#queuedTick = undefined
    this.#written = written
    if (written !== undefined) void this.#commitAfter(written)
  }

  async #commitAfter(written: Promise<void>): Promise<void> {
    await written
    if (this.#written !== written) return
    this.#syncQueued()
    this.room?.committed()
  }

  keyframe(use?: KeyframeUse, isForJournal = false): Keyframe {
    const { room } = this
    if (room === undefined)
      throw new TypeError(
        'a keyframe was asked for before the room was created. This is a bug in Tickmesh: please report it.',
      )
    return room.backup.keyframe(use, isForJournal)
  }

  heldTo(tick: number): void {
    if (tick === this.standbyTick) return
    this.standbyTick = tick
    this.room?.committed()
  }

  mayRestChanged(mayRest: boolean): void {
    this.mayRest = mayRest
    this.room?.backup.mayRestChanged()
  }

  standbysChanged(standbys: readonly string[], urls: readonly string[]): void {
    this.standbys = standbys
    if (urls.length === this.urls.length && urls.every((url, at) => url === this.urls[at])) return
    this.urls = urls
    this.room?.notifier.standbyChanged()
  }
}
