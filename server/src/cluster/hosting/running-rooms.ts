/** The rooms that run on this shard. Starts and closes them, and connects each with its standbys, journal and listing. */

import type { CloseReason } from '@tickmesh/shared'
import { describeThrown, type EpochTriple } from '@tickmesh/shared/internal'
import type { RoomEpoch } from '../../core/membership.ts'
import type { MatchFact } from '../../journal/match-history.ts'
import { NOT_YET, RoomStandbyStream } from '../../journal/standby-stream.ts'
import type { StoredRoomRecovery } from '../../journal/stored-room-recovery.ts'
import { ListingPublisher } from '../../lobby/state/listing-publisher.ts'
import type { RoomReplica } from '../../room/backup/room-replica.ts'
import type { HostedRoom, HostedServerRoom, HostingNode, HostingOptions } from './api.ts'
import { recordEpoch } from './record-epoch.ts'

/** Tells clients why they are disconnected. They connect again, and are sent to the shard that runs the room. */
export const NOT_OWNER: CloseReason = {
  code: 'STALE_EPOCH',
  message: 'this server does not run the room any more. The client reconnects by itself.',
}

interface HostedEntry {
  epoch: RoomEpoch
  readonly stream: RoomStandbyStream
  /** The room's last tick, if it was stopped here because it moves to another shard. */
  stoppedAfter: number | undefined
}

interface RestoreOptions extends Pick<HostedRoom, 'isRestarted' | 'isStored' | 'crash'> {
  /** Only in a live migration: the inputs that the last owner had not used. */
  readonly late?: Uint8Array
  /** Whether the copy is the room's journal on this disk. */
  readonly inherits?: boolean
}

type StoredRooms = Pick<StoredRoomRecovery, 'resumed' | 'stored'>

export class RunningRooms {
  /** The journals are for another process now, so this one neither offers nor drops any. */
  isClosing = false
  /** Set while the shard drains. All rooms must have moved by `untilMs`, unless their matches play on here. */
  drain: { readonly playsOn: boolean; readonly untilMs: number } | undefined
  readonly #options: HostingOptions
  readonly #rooms = new Map<string, HostedEntry>()
  readonly #recovery: StoredRooms
  readonly #listingPublisher: ListingPublisher

  constructor(options: HostingOptions, recovery: StoredRooms) {
    this.#options = options
    this.#recovery = recovery
    this.#listingPublisher = new ListingPublisher(() => this.#node?.lobby, options.note)
  }

  get #node(): HostingNode | undefined {
    return this.#options.life()
  }

  get entries(): ReadonlyMap<string, HostedEntry> {
    return this.#rooms
  }

  /** Undefined if the room does not run here. */
  epochOf(id: string): RoomEpoch | undefined {
    const hosted = this.#rooms.get(id)
    // A stop has stored the room. Its players must wait for the next owner, who knows their tokens.
    if (this.isClosing && this.#options.host.roomNamed(id) === undefined) return undefined
    return hosted?.stoppedAfter === undefined ? hosted?.epoch : undefined
  }

  /** The public seed of the match in a room that runs here, has ended here, or was stopped here for a migration. */
  matchOf(id: string): number | undefined {
    const seed = this.#rooms.get(id)?.stream.room?.match.seeds.publicSeed
    return seed === undefined ? undefined : seed >>> 0
  }

  /** Records that the journals of earlier owners are stale. Otherwise other shards learn it with the next claims. */
  noteResumed(fact: MatchFact & { readonly match: number }, tellsAll: boolean): void {
    this.#options.history?.add(fact)
    if (tellsAll)
      this.#node?.rooms.lateJournals?.announceResumed(fact.id, fact.epoch, fact.match, this.#options.nowMs())
  }

  /**
   * A room has ended. It keeps its standbys until the game has finished its work. If they die with this shard,
   * its journal counts only if the cluster misses the room. So such a room stays in the lobby, hidden.
   */
  ended(id: string): void {
    const [{ store }, hosted] = [this.#options, this.#rooms.get(id)]
    if (hosted === undefined || store === undefined || store.syncsAll === true) return this.#listingPublisher.unlist(id)
    this.#listingPublisher.hide(id, hosted.epoch)
  }

  list(): void {
    for (const [id, hosted] of this.#rooms) if (hosted.stoppedAfter === undefined) this.#publishListing(id, hosted)
  }

  closeAll(): void {
    for (const id of [...this.#rooms.keys()]) this.close(id, 'removed')
    this.#listingPublisher.clear()
  }

  /** Resumes a room on this shard, from a copy of it. */
  restore(
    id: string,
    epoch: RoomEpoch,
    replica: RoomReplica,
    { late, inherits = false, ...how }: RestoreOptions,
  ): boolean {
    try {
      replica.replay(Number.POSITIVE_INFINITY)
    } catch (error) {
      this.#options.note(
        'replay-failed',
        `cannot restore the room "${id}" from this shard's copy. Another shard continues the room if it has a copy. The cause: ${describeThrown(error)}`,
      )
      return false
    }
    if (replica.diverged !== undefined)
      this.#options.note(
        'replay-differs',
        `the room "${id}" continues from a copy that differs from the original since tick ${replica.diverged}.`,
      )
    this.close(id, 'lost-ownership')
    const { created } = replica.head
    const more = { created, ...how }
    const isStarted = this.start(
      id,
      epoch,
      (about) => this.#options.host.restoreRoom(id, { ...about, ...more }, replica, late),
      inherits,
    )
    // After a live migration, the last owner deletes its journal, or else its removal sends the claims.
    if (isStarted) this.#noteWhenWritten(id, epoch, late === undefined)
    return isStarted
  }

  /** Until this owner's journal has the match, that of the last owner may be the only one. */
  #noteWhenWritten(id: string, epoch: RoomEpoch, tellsAll: boolean): void {
    const [journal, match] = [this.#rooms.get(id)?.stream.journal, this.matchOf(id)]
    if (this.#options.history === undefined || match === undefined) return
    journal?.whenWritten(() => this.noteResumed({ id, epoch, match }, tellsAll))
  }

  start(
    id: string,
    epoch: RoomEpoch,
    open: (about: Omit<HostedRoom, 'created'>) => HostedServerRoom,
    inherits = false,
  ): boolean {
    const { note, nowMs, store, wake } = this.#options
    const stream = new RoomStandbyStream((record) => {
      if (this.#node?.standby.append(id, record, nowMs()) === true) wake()
      store?.record(id, record)
    })
    this.#options.keeping?.crashes?.start()
    const hosted: HostedEntry = { epoch, stream, stoppedAfter: undefined }
    this.#rooms.set(id, hosted)
    try {
      stream.room = open({ epoch: epochTriple(epoch), standby: stream, copies: stream })
    } catch (error) {
      this.#rooms.delete(id)
      note(
        'room-not-opened',
        `cannot start the room "${id}" on this shard. Another shard may run it instead. The cause: ${describeThrown(error)}`,
      )
      return false
    }
    const hasFile = store !== undefined && recordEpoch(store, { id, epoch, stream }, inherits)
    this.#node?.standby.protect(id, epoch, stream, nowMs())
    if (store !== undefined) stream.writeTo(store, id, epoch, hasFile)
    this.#recovery.resumed(id)
    // The lobby lists the room only now, when its listing is complete. Otherwise a private room could appear for a
    // moment, or matchmaking could miss the room's attributes.
    this.#publishListing(id, hosted)
    this.#options.onOpened?.(id)
    return true
  }

  resumeStopped(id: string, epoch: RoomEpoch): void {
    const [room, hosted] = [this.#options.host.roomNamed(id), this.#rooms.get(id)]
    if (room === undefined || hosted === undefined) return
    const { nowMs, note, onOpened, store } = this.#options
    hosted.epoch = epoch
    hosted.stoppedAfter = undefined
    hosted.stream.standbyTick = NOT_YET
    if (store !== undefined) hosted.stream.writeTo(store, id, epoch)
    this.#noteWhenWritten(id, epoch, true)
    room.lifecycle.stay(epochTriple(epoch))
    this.#node?.standby.unprotect(id, 'moved', nowMs())
    this.#node?.standby.protect(id, epoch, hosted.stream, nowMs())
    onOpened?.(id)
    note('room-goes-on', `the room "${id}" was not moved, and continues on this shard`)
  }

  close(id: string, why: 'lost-ownership' | 'removed'): void {
    const hosted = this.#rooms.get(id)
    if (hosted === undefined) return
    if (why === 'removed' && !(this.isClosing && this.#options.host.roomNamed(id) === undefined))
      this.#storeForRejoin(id, hosted)
    this.forget(id, 'moved')
    this.#options.note(
      'room-taken',
      `closed the room "${id}", because this shard does not own it any more (${why}). Its players reconnect by themselves`,
    )
    this.#options.host.dropRoom(id, NOT_OWNER)
  }

  #storeForRejoin(id: string, { epoch, stream }: HostedEntry): void {
    if (stream.journal?.isSuperseded === true) return
    void this.#options.store?.shelved(id)
    try {
      this.#recovery.stored.put({ id, epoch, journal: { keyframe: stream.keyframe(), records: [] } })
    } catch (error) {
      this.#options.note(
        'room-not-kept',
        `cannot keep the match in the room "${id}" until this shard is back in the cluster. Another shard continues it if it has a copy. The cause: ${describeThrown(error)}`,
      )
    }
  }

  /** Returns false if the room was not hosted here. */
  forget(id: string, why: 'ended' | 'moved'): boolean {
    this.#listingPublisher.unlist(id)
    const { store } = this.#options
    const ending = this.#rooms.get(id)?.stream.room?.ending
    if (!this.#rooms.delete(id)) return false
    if (why === 'moved') ending?.abandon(NOT_OWNER)
    store?.ended(id, why === 'ended' ? ending?.whenFinished : undefined)
    this.#node?.standby.unprotect(id, why, this.#options.nowMs())
    return true
  }

  #publishListing(id: string, { epoch, stream }: HostedEntry): void {
    const about = {
      draining: this.drain?.playsOn === false,
      standbys: stream.standbys,
      namesGame: this.#options.hasSeveralGames,
    }
    this.#listingPublisher.list(id, epoch, this.#options.host.roomNamed(id), about)
  }
}

export function epochTriple({ generation, view, k }: RoomEpoch): EpochTriple {
  return [generation, view, k]
}
