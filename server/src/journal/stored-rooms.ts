/**
 * The rooms that this shard has kept from before it was restarted or lost its place in the cluster: in memory, and in
 * journals on disk. If the cluster was started anew, because too many shards had died, their matches can continue from
 * here. If it was not, the other shards have continued the rooms, and the kept rooms are dropped.
 */
import { UpgradeRefusal, type Work } from '@tickmesh/shared/internal'
import { RoomReplica } from '../room/backup/room-replica.ts'
import type { Keyframe, StandbyReplica } from '../room/match/standby-stream.ts'
import type { CopyClaim } from './epoch.ts'
import { compareEpochs, type RoomEpoch } from './epoch.ts'
import type { JournalStore, NoteJournal, StoredJournal } from './journal-store.ts'
import { abandonMatch, ledgerOf, type ResumeOptions, replayJournal, UnsafeMatch } from './resume-journal.ts'

/** After the cluster was started anew, this shard offers it the rooms that it has kept for this long. */
const STORED_MS = 60_000
/** Further rooms are not kept in memory. */
const MAX_KEPT = 20_000

/** A room that ran here, or a copy of another shard's room. */
type KeptRoom = Keyframe | RoomReplica

type StoredOptions = ResumeOptions & { nowMs(): number; readonly note: NoteJournal; readonly store?: JournalStore }

export class StoredRooms {
  readonly #options: StoredOptions
  readonly #kept = new Map<string, { readonly claim: CopyClaim; readonly room: KeptRoom }>()
  /** The room whose journal is being computed. Only one at a time. */
  #restored: { readonly journal: StoredJournal; readonly work: Work<RoomReplica>; replica?: RoomReplica } | undefined
  /** Rooms that other shards continue. */
  readonly #continued = new Set<string>()
  /** Rooms that ran here when this shard lost its place, and of which no other shard had a complete copy. */
  readonly #onlyHere = new Set<string>()
  /** Rooms that close with this shard. Their journals are for the next process, so this one neither offers nor drops them. */
  readonly closed = new Set<string>()
  /** When to drop the rooms that no shard has continued. */
  #untilMs: number | undefined

  constructor(options: StoredOptions) {
    this.#options = options
  }

  /** Keeps a room that ran here. `isCopied`: another shard has a complete copy. */
  putRoom(id: string, epoch: RoomEpoch, keyframe: Keyframe, isCopied: boolean): void {
    if (isCopied) this.#onlyHere.delete(id)
    else this.#onlyHere.add(id)
    this.#keep({ id, epoch, tick: keyframe.tick }, keyframe)
  }

  /** Keeps this shard's copy of another shard's room. Returns false if the caller must close the copy. */
  putCopy({ id, epoch, tick }: CopyClaim, replica: StandbyReplica): boolean {
    return replica instanceof RoomReplica && this.#keep({ id, epoch, tick }, replica)
  }

  #keep(claim: CopyClaim, room: KeptRoom): boolean {
    const known = this.#kept.get(claim.id)
    if (known === undefined ? this.#kept.size >= MAX_KEPT : compareEpochs(known.claim.epoch, claim.epoch) > 0)
      return false
    this.#forget(claim.id)
    this.#kept.set(claim.id, { claim, room })
    return true
  }

  #forget(id: string): void {
    const room = this.#kept.get(id)?.room
    this.#kept.delete(id)
    if (room instanceof RoomReplica) room.close()
  }

  /**
   * Returns the rooms that can continue in a cluster of this generation. If the cluster was started anew, that is so for
   * `STORED_MS`. Otherwise the other shards have continued the rooms, and they are dropped at once.
   */
  claims(generation: number): CopyClaim[] {
    const { store, nowMs } = this.#options
    this.#untilMs ??= nowMs() + STORED_MS
    const isOver = nowMs() > this.#untilMs
    const isContinued = ({ id, epoch }: CopyClaim) => epoch.generation >= generation || this.#continued.has(id)
    const found = () => store?.found.filter(({ id }) => !this.closed.has(id)) ?? []
    for (const claim of found()) {
      if (claim.epoch.generation >= generation && this.#onlyHere.has(claim.id))
        this.gaveUp(claim.id, 'the others removed this shard before one of them had a copy')
      else if (isOver && !isContinued(claim)) this.gaveUp(claim.id, 'no shard has asked for it within a minute')
      else if (isOver || claim.epoch.generation >= generation) store?.drop(claim.id)
    }
    for (const [id, { claim }] of this.#kept) if (isOver || claim.epoch.generation >= generation) this.#forget(id)
    return [...found(), ...[...this.#kept.values()].map(({ claim }) => claim)]
  }

  /** Call this a few times a second. Drops the rooms when their time is over. */
  look(generation: number | undefined): void {
    if (this.#untilMs === undefined || generation === undefined || this.#options.nowMs() <= this.#untilMs) return
    this.claims(generation)
    this.#untilMs = Number.POSITIVE_INFINITY
  }

  /** Another shard continues this room. Its journal stays until then, in case that shard dies at once. */
  continued(id: string): void {
    if (this.#options.store?.load(id) !== undefined) this.#continued.add(id)
  }

  /** The match in this room does not continue here. Its journal stays on disk, unless another shard continued it. */
  gaveUp(id: string, why: string): void {
    const { store, note } = this.#options
    this.#onlyHere.delete(id)
    const journal = store?.load(id)
    if (store === undefined || journal === undefined) return
    if (this.#continued.has(id)) return store.drop(id)
    note(
      'room-not-restored',
      `the saved match in the room "${id}" does not come back from here: ${why}. Its journal stays on disk as ${store.setAside(id)}`,
    )
    abandonMatch(this.#options, id, ledgerOf(journal))
  }

  /** The tick after which this shard must compute the room again. */
  tickOf(id: string): number | undefined {
    const room = this.#kept.get(id)?.room ?? this.#options.store?.load(id)?.keyframe
    return room instanceof RoomReplica ? room.replayed : room?.tick
  }

  /**
   * Computes ticks that the room still lacks, for up to `maxMs`. Returns whether `take` can return it without delay, or
   * has none.
   */
  prepare(id: string, maxMs: number): boolean {
    // Other rooms wait until this room is restored, so their time begins anew.
    if (this.#untilMs !== undefined) this.#untilMs = Math.max(this.#untilMs, this.#options.nowMs() + STORED_MS)
    const room = this.#kept.get(id)?.room
    if (room === undefined) return this.#fromJournal(id, maxMs) !== 'later'
    return !(room instanceof RoomReplica) || room.catchUp(maxMs)
  }

  /** Returns the room, and forgets it if it was in memory. Its journal is replaced when the room runs. */
  take(id: string): RoomReplica | undefined {
    const kept = this.#fromMemory(id)
    if (kept !== undefined) return kept
    const restored = this.#fromJournal(id, Number.POSITIVE_INFINITY)
    this.#restored = undefined
    return restored instanceof RoomReplica ? restored : undefined
  }

  #fromMemory(id: string): RoomReplica | undefined {
    const room = this.#kept.get(id)?.room
    this.#kept.delete(id)
    if (room === undefined || room instanceof RoomReplica) return room
    try {
      return this.#options.host.openReplica(room)
    } catch (error) {
      this.#options.note(
        'replay-failed',
        `cannot restore the room "${id}", which this shard had kept in memory. It continues from a journal or from another shard's copy, if there is one. The cause: ${String(error)}`,
      )
      return undefined
    }
  }

  /** Computes ticks since the journal's keyframe for up to `maxMs`. Returns 'later' if there are more. */
  #fromJournal(id: string, maxMs: number): RoomReplica | 'later' | undefined {
    const { store, note, nowMs } = this.#options
    const journal = store?.load(id)
    if (store === undefined || journal === undefined) return undefined
    const untilMs = nowMs() + maxMs
    if (this.#restored?.journal !== journal) {
      if (maxMs <= 0) return 'later'
      this.#restored = { journal, work: replayJournal(this.#options, id, journal) }
    }
    const restored = this.#restored
    try {
      while (restored.replica === undefined) {
        if (nowMs() >= untilMs) return 'later'
        const step = restored.work.next()
        if (step.done === true) restored.replica = step.value
      }
      return restored.replica
    } catch (error) {
      this.#restored = undefined
      if (error instanceof UnsafeMatch) return void this.gaveUp(id, error.message)
      const aside = store.setAside(id)
      if (error instanceof UpgradeRefusal)
        note(
          'room-not-restored',
          `the saved match in the room "${id}" is of another version of the game, and this one cannot take it: ${error.message}. Its journal stays on disk as ${aside}`,
        )
      else
        note(
          'journal-unreadable',
          `cannot restore the room "${id}" from its journal, which stays on disk as ${aside}. Another shard continues the room if it has a copy. The cause: ${String(error)}`,
        )
      return void abandonMatch(this.#options, id, ledgerOf(journal))
    }
  }

  /**
   * Call this when the shard has left the cluster. `isReplaced`: the other shards have removed this shard, so they
   * continue its rooms.
   */
  left(isReplaced: boolean): void {
    if (isReplaced) for (const id of this.#kept.keys()) this.#forget(id)
    this.#restored = undefined
    this.#continued.clear()
    this.#untilMs = undefined
  }
}
