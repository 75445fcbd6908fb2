/**
 * Writes the journals of a server's rooms into a folder, so that another process can resume them.
 * There is one file for each room, `<room>.journal`: a recording that begins with the room's present state, and also
 * has the players' sessions. From time to time, it is replaced by a new one. A room's level is written only once,
 * to `<room>.level`. room-journal.ts writes one room's file. This class passes it on when the room stops or ends.
 */
import { join } from 'node:path'
import type { MovingRoom } from '../room/backup/upgrade-room.ts'
import type { Keyframe, TickRecord } from '../room/match/standby-stream.ts'
import { DiskTroubleLog } from './disk-trouble-log.ts'
import { ENDING, LEVEL } from './file-names.ts'
import { type Disk, REAL_DISK } from './file-system.ts'
import { claimOf, type JournalStore, type NoteJournal, type StoppedRoom, type StoredJournal } from './journal-store.ts'
import type { CopyClaim, RoomEpoch } from './owner-epoch.ts'
import { SLOW_FOR_MS } from './restart-journal-writer.ts'
import { FLUSH_MS, type JournalFolderParts, RoomJournal } from './room-journal.ts'
import { StoredJournalFiles } from './stored-journal-files.ts'

interface FolderOptions {
  readonly disk?: Disk
  /** Set if other shards of this machine resume rooms from this folder. `id` changes each time the shard rejoins. */
  readonly shard?: { id(): string | undefined; hasLease(): boolean } | undefined
  readonly syncsAll?: boolean
}

export class RestartJournals implements JournalStore {
  readonly sync = (room: string) => this.#rooms.get(room)?.sync()
  readonly syncsAll: boolean
  readonly files: StoredJournalFiles
  readonly #shard: FolderOptions['shard']

  readonly #dir: string
  readonly #log: DiskTroubleLog
  readonly #folder: JournalFolderParts
  readonly #rooms = new Map<string, RoomJournal>()
  readonly #stopFlushing: () => void
  /** The last work on the files of stopped rooms. If one of these rooms starts again, its first write waits for that. */
  readonly #closing = new Map<string, Promise<void>>()
  /** `kept`: the server stops and disconnects all players. That must not get into the journals. */
  #state: 'open' | 'kept' | 'closed' = 'open'
  #begun = 0

  /** Reads the journals in the folder. Throws BAD_ARGUMENT if the folder cannot be created or read. */
  constructor(dir: string, note: NoteJournal, options: FolderOptions = {}) {
    const { disk = REAL_DISK, shard, syncsAll = false } = options
    this.syncsAll = syncsAll
    this.files = new StoredJournalFiles(dir, note, disk, shard && { syncsAll, hasLease: shard.hasLease })
    this.files.ended.whenRetired = (room) => this.#closing.get(room)
    this.#shard = shard

    this.#dir = dir
    this.#log = new DiskTroubleLog(note)
    this.#folder = {
      disk,
      syncsAll,
      pace: { wasSlow: false, slowUntilMs: 0 },
      failed: (journal, error) => this.#log.failed(journal, error, () => this.unsaved, disk.clock.now()),
    }
    this.#stopFlushing = disk.every(FLUSH_MS, () => this.flush(disk.clock.now()), true)
  }

  get found(): readonly CopyClaim[] {
    return [...this.files.rooms.values()].map(claimOf)
  }

  load(room: string): StoredJournal | undefined {
    return this.files.rooms.get(room)?.journal
  }

  receive(room: StoppedRoom): boolean {
    // A sibling may have taken the room's journal, and a second file would bring the match back.
    if (this.#shard?.hasLease() === false && !this.files.has(room.id)) return false
    return !this.#rooms.has(room.id) && !this.#closing.has(room.id) && this.files.put(room)
  }

  isOrphan(room: string): boolean {
    return this.files.rooms.get(room)?.isOrphan === true
  }

  adopt(room: string): void {
    if (this.#shard !== undefined) this.files.adopt(room)
  }

  drop(room: string): void {
    this.files.drop(room)
  }

  setAside(room: string): string {
    return this.files.setAside(room)
  }

  began(room: string, epoch: RoomEpoch, keyframe: () => Keyframe, mayInherit = false): RoomJournal {
    void this.#close(room)
    const closing = this.#closing.get(room)
    const stored = this.load(room)
    const inherits = mayInherit && closing === undefined && stored !== undefined
    this.files.forget(room)
    const [base, staggerMs] = [join(this.#dir, room), ++this.#begun * FLUSH_MS]
    const [shard, shardId] = [this.#shard, this.#shard?.id()]
    const hasLease = shard && (() => shard.id() === shardId && shard.hasLease())
    const journal = new RoomJournal(
      { room, epoch, keyframe, base, inherits, hasLease, staggerMs },
      this.#folder,
      closing,
    )
    if (inherits) journal.level = stored.keyframe.level
    if (this.#state !== 'open') journal.stop()
    this.#rooms.set(room, journal)
    return journal
  }

  rewrite(room: string, state: () => MovingRoom, evenInherited?: boolean): void {
    if (this.#state === 'open') this.#rooms.get(room)?.rewrite(state, evenInherited)
  }

  record(room: string, { journal, session, restsUntil, hasNewLevel }: TickRecord): void {
    this.#rooms.get(room)?.add(journal, journal.length, session, restsUntil !== undefined, hasNewLevel === true)
  }

  copy(room: string, journal: Uint8Array, length: number, session: Uint8Array): void {
    this.#rooms.get(room)?.add(journal, length, session, false, false)
  }

  ended(room: string, finished?: Promise<void>): void {
    const journal = this.#rooms.get(room)
    if (journal !== undefined && finished !== undefined) this.files.dropEarlier(room, journal.epoch)
    // Without `finished`, a room that ends in a stop comes back.
    if (this.#state === 'closed' || (this.#state === 'kept' && finished === undefined)) return void this.#close(room)
    let unfinished = finished
    void finished?.then(() => {
      unfinished = undefined
    })
    void this.#close(room, async ({ epoch, level }) => {
      if (unfinished === undefined) await this.#delete(room + ENDING)
      else {
        const path = await this.files.ended.retire(room, epoch, level)
        if (path === undefined) return
        void finished?.then(() => this.files.ended.remove(path))
      }
      if (level !== undefined) await this.#delete(room + LEVEL)
    })
  }

  #delete(name: string): Promise<void> {
    const path = join(this.#dir, name)
    return this.#folder.disk.rm(path, { force: true }).catch((error: unknown) => this.files.notDeleted(path, error))
  }

  async shelved(room: string, last?: MovingRoom): Promise<boolean> {
    const journal = this.#rooms.get(room)
    if (journal === undefined) return true
    journal.stop(last && (() => last))
    await this.#close(room, async () => {
      if (!this.#rooms.has(room)) this.files.read(room)
    })
    return journal.health === 'saved'
  }

  /** How many rooms wait for a slow disk, or cannot be saved at the moment. */
  get unsaved(): number {
    let count = 0
    for (const { isBehind } of this.#rooms.values()) if (isBehind) count++
    return count
  }

  /** Closes the room's file, and then runs `job`, which must not reject. */
  #close(room: string, job?: (journal: RoomJournal) => Promise<void>): Promise<void> | undefined {
    const journal = this.#rooms.get(room)
    if (journal === undefined) return undefined
    this.#rooms.delete(room)
    journal.stop()
    const done: Promise<void> = journal.file.close().then(async () => {
      await job?.(journal)
      if (this.#closing.get(room) === done) this.#closing.delete(room)
    })
    this.#closing.set(room, done)
    return done
  }

  /**
   * Call this when the server stops, before its rooms end. The files then stay as they are, and the rooms continue
   * after a restart. Each file gets the room's present state, because another version of the game cannot compute ticks
   * that follow it. The results are as for `shelved`.
   */
  keep(withWayBack = (keyframe: Keyframe): MovingRoom => keyframe): Promise<boolean>[] {
    if (this.#state !== 'open') return []
    this.#state = 'kept'
    return [...this.#rooms.values()].map((journal) => {
      journal.stop((keyframe) => withWayBack(keyframe()))
      return journal.file.last.then(() => journal.health === 'saved')
    })
  }

  /** Writes the data that is still waiting. The files of running rooms are kept, and those of unfinished ones. */
  async close(): Promise<void> {
    this.#stopFlushing()
    this.flush(this.#folder.disk.clock.now())
    this.#state = 'closed'
    const running = [...this.#rooms.values()]
    for (const journal of running) journal.stop()
    await Promise.all([...running.map(({ file }) => file.close()), ...this.#closing.values()])
    this.files.ended.unfinished.clear()
  }

  /** Writes the ticks that are waiting. Called a few times a second. */
  flush(nowMs: number): void {
    for (const journal of this.#rooms.values()) {
      journal.flush(nowMs)
      if (!journal.isSlow) continue
      // An append on the main thread could now stall all rooms.
      this.#folder.pace.slowUntilMs = nowMs + SLOW_FOR_MS
      this.#log.slow(journal, nowMs)
    }
    if (this.#rooms.size > 0 && this.unsaved === 0) this.#log.allSaved(this.#dir)
  }
}
