/**
 * Connects one room with its standbys, the shards that have a live copy of it. The standbys get what happened in each
 * tick, and the room learns which ticks all of them have. With `keepMatches`, the journal counts as one more standby,
 * but only for ticks that change more than the world: those with a message, a join, an effect or a save.
 */

import type { ServerRoom } from '../../features/server-room.ts'
import type { Keyframe, KeyframeUse, StandbyMode, StandbyStream, TickRecord } from '../../room/match/standby-stream.ts'
import type { RoomEpoch } from '../membership/membership.ts'
import type { ShardId } from '../shard-id.ts'
import type { JournalSource } from '../standby/standby-api.ts'
import type { JournalStore } from './journal-store.ts'

/** A room whose ticks are sent to standbys. */
export type StreamedRoom = Pick<ServerRoom, 'match' | 'backup' | 'news' | 'committed'>

/** The value of `heldTick` if no tick has reached all standbys yet. */
export const NOT_YET = -1

export class RoomStandbyStream implements StandbyStream, JournalSource {
  mode: StandbyMode
  /** The last tick that all standbys have. Infinity if the room needs no standbys. */
  standbyTick = NOT_YET
  mayRest = false
  urls: readonly string[] = []
  standbys: readonly ShardId[] = []
  room: StreamedRoom | undefined
  readonly #send: (record: TickRecord) => void
  #sync: (() => Promise<void>) | undefined
  #newestTick = 0
  /** The first tick that waits for the running write, and the first one that needs another write. */
  #syncingTick: number | undefined
  #queuedTick: number | undefined

  constructor(mode: StandbyMode, send: (record: TickRecord) => void) {
    this.mode = mode
    this.#send = send
  }

  get heldTick(): number {
    if (this.#sync === undefined) return this.standbyTick
    return Math.min(this.standbyTick, this.#syncingTick === undefined ? this.#newestTick : this.#syncingTick - 1)
  }

  /** Starts the room's journal. Call this once `room` is set. */
  writeTo(store: JournalStore, id: string, epoch: RoomEpoch): void {
    const { sync } = store
    store.began(id, epoch, () => this.keyframe('for-restart'))
    this.#newestTick = this.room?.match.tick ?? 0
    this.#sync = sync && (() => sync(id))
  }

  /** The room has ended. Its last effects do not wait for the journal. */
  ended(): void {
    this.#sync = undefined
  }

  append(record: TickRecord): void {
    this.#send(record)
    this.#newestTick = record.tick
    if (this.#sync === undefined || record.session.length === 0) return
    this.#queuedTick ??= record.tick
    if (this.#syncingTick === undefined) this.#syncQueued()
  }

  #syncQueued(): void {
    this.#syncingTick = this.#queuedTick
    this.#queuedTick = undefined
    if (this.#syncingTick === undefined) return
    void this.#sync?.().then(() => {
      this.#syncQueued()
      this.room?.committed()
    })
  }

  keyframe(use?: KeyframeUse): Keyframe {
    const { room } = this
    if (room === undefined)
      throw new TypeError(
        'a keyframe was asked for before the room was created. This is a bug in Tickmesh: please report it.',
      )
    return room.backup.keyframe(use)
  }

  stateAt(tick: number): Uint8Array | undefined {
    return this.room?.backup.stateAt(tick)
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

  standbysChanged(standbys: readonly ShardId[], urls: readonly string[], mode: StandbyMode): void {
    this.mode = mode
    this.standbys = standbys
    if (urls.length === this.urls.length && urls.every((url, at) => url === this.urls[at])) return
    this.urls = urls
    this.room?.news.standbyChanged()
  }
}
