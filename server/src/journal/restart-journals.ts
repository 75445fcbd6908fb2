/**
 * Writes the journals of a server's rooms into a folder, so that another process can resume them.
 * There is one file for each room, `<room>.journal`: a recording that begins with the room's present state, and also
 * has the players' sessions. From time to time, it is replaced by a new one. A room's level is written only once,
 * to `<room>.level`.
 *
 * When a room begins to go idle or wakes up, its file is replaced, too. So it never has records that earlier releases cannot
 * read, and they can continue the room after a rollback. The file of an idle room is not touched. If output waits
 * for the journal, idle periods are appended instead, because a new file for each message would cost too much.
 *
 * If a file cannot be written, the match continues, and the room is saved as soon as the disk works again. If output
 * waits for the journal, the outdated file is emptied meanwhile: players have seen what it lacks, so the match must not
 * resume from it.
 */
import { join } from 'node:path'
import { hashLevel, JOURNAL_VERSION } from '@tickmesh/shared/internal'
import { describeDiskError } from '../log/disk-error.ts'
import type { MovingRoom } from '../room/backup/upgrade-room.ts'
import type { Keyframe, TickRecord } from '../room/match/standby-stream.ts'
import { type Disk, REAL_DISK } from './file-system.ts'
import { claimOf, type JournalStore, type NoteJournal, type StoppedRoom, type StoredJournal } from './journal-store.ts'
import type { CopyClaim, RoomEpoch } from './owner-epoch.ts'
import { packRestartFile } from './restart-file.ts'
import { ENDING, LEVEL, type Pace, RestartJournalWriter } from './restart-journal-writer.ts'
import { StoredJournalFiles } from './stored-journal-files.ts'

const FLUSH_MS = 250
/**
 * After `REWRITE_MS`, or `REWRITE_BYTES` of data, a file is replaced by a new one that starts with a new snapshot. So after a
 * restart, no more than these seconds must be computed again, however long the match is.
 */
const REWRITE_MS = 5_000
/** If the journal replaces a standby, players wait for that replay in a failover. So small files are replaced sooner. */
const FAILOVER_REWRITE = { ms: 1_000, maxBytes: 256 * 1024 }
const REWRITE_BYTES = 8 * 1024 * 1024
/** After an error, a room is saved again from its present state after this time. */
const RETRY_MS = 10_000
/** While rooms cannot be saved, the error is logged this often. */
const SAY_AGAIN_MS = 60_000
/** Output waits at most this long for a write. Then the disk counts as failed. */
const SYNC_MS = 1_000
/** A write needs several turns of the event loop. However long those are under overload, each counts only this much. */
const SYNC_STEP_MS = 25
/** With synced journals, an idle room gets a new file after this time. Only a file's head says how long the room idles. */
const IDLE_MS = 750
/** A new room's journal waits this long for an ended room with the same id to finish. Less than `SYNC_MS`. */
const MAKE_WAY_MS = 700
/** A server that stops waits this long for ended rooms to finish. After that, it leaves them to the next one. */
const CLOSE_MS = 200

interface FolderOptions {
  readonly disk?: Disk
  /** Whether other shards of this machine resume rooms from this folder. */
  readonly isShared?: boolean
  readonly syncsAll?: boolean
}

interface Writing {
  readonly room: string
  readonly epoch: RoomEpoch
  readonly keyframe: () => Keyframe
  readonly file: RestartJournalWriter
  /** The hash of the room's level, once the room has a level. */
  levelHash?: number
  /** True if the file's keyframe lacks the room's level, or if an idle period has begun or ended. No tick can follow it. */
  isOutdated?: boolean
  isResting?: boolean
  /** True while the file is still the one from which the room has resumed. */
  isInherited: boolean
  /** Whether ticks follow the file's keyframe. */
  hasTicks?: boolean
  bytes: number
  beganMs: number
  anewMs: number
  /** True once the file has the room's last tick on this server. It stays valid if a later write fails. */
  isComplete?: boolean
  /**
   * After an error the room is `unsaved`, and its ticks are not recorded. Then it is `retried` with its present state,
   * until that is on the disk.
   */
  state: 'saved' | 'unsaved' | 'retried'
}

/** A room that has stopped here, and whose file is still in use. */
interface Ending {
  readonly done: Promise<void>
  /** Stops waiting for the effects and the last save of an ended room. */
  readonly stopWaiting: (why: 'replaced' | 'closed') => void
}

export class RestartJournals implements JournalStore {
  readonly sync: JournalStore['sync']
  readonly syncsAll: boolean
  readonly files: StoredJournalFiles
  readonly #isShared: boolean

  readonly #dir: string
  readonly #note: NoteJournal
  readonly #pace: Pace
  readonly #rooms = new Map<string, Writing>()
  readonly #stopFlushing: () => void
  readonly #disk: Disk
  /** If one of these rooms starts again, its first write waits until the old file is out of use. */
  readonly #endings = new Map<string, Ending>()
  #isKept = false
  #begun = 0
  /** When the log last said that rooms cannot be saved; undefined if all rooms are saved. */
  #saidMs: number | undefined

  /** Reads the journals in the folder. Throws BAD_ARGUMENT if the folder cannot be created or read. */
  constructor(dir: string, note: NoteJournal, isSynced = false, options: FolderOptions = {}) {
    const { disk = REAL_DISK, isShared = false, syncsAll = false } = options
    this.sync = isSynced ? (room) => this.#sync(room) : undefined
    this.syncsAll = syncsAll
    this.files = new StoredJournalFiles(dir, note, disk, isSynced)
    this.#isShared = isShared

    this.#pace = { isSynced, wasSlow: false, slowUntilMs: 0 }
    this.#disk = disk
    this.#dir = dir
    this.#note = note
    this.#stopFlushing = disk.every(FLUSH_MS, () => this.flush(disk.clock.now()), true)
  }

  get found(): readonly CopyClaim[] {
    return [...this.files.rooms.values()].map(claimOf)
  }

  load(room: string): StoredJournal | undefined {
    return this.files.rooms.get(room)?.journal
  }

  receive(room: StoppedRoom): boolean {
    return !this.#rooms.has(room.id) && !this.#endings.has(room.id) && this.files.put(room)
  }

  isOrphan(room: string): boolean {
    return this.files.rooms.get(room)?.isOrphan === true
  }

  adopt(room: string): void {
    if (this.#isShared) this.files.adopt(room)
  }

  drop(room: string): void {
    this.files.drop(room)
  }

  setAside(room: string): string {
    return this.files.setAside(room)
  }

  began(room: string, epoch: RoomEpoch, keyframe: () => Keyframe, inherits = false): void {
    const before = this.#rooms.get(room)
    if (before !== undefined) this.#finish(before)
    const ending = this.#endings.get(room)
    const isInherited = inherits && ending === undefined && this.files.rooms.has(room)
    this.files.forget(room)
    const file = new RestartJournalWriter(
      this.#path(room, ''),
      this.#pace,
      (error) => this.#failed(writing, error),
      this.#disk,
    )
    const beganMs = this.#disk.clock.now()
    const writing: Writing = {
      room,
      epoch,
      keyframe,
      file,
      bytes: 0,
      beganMs,
      anewMs: REWRITE_MS,
      isInherited,
      state: 'saved',
    }
    if (ending !== undefined) {
      const cancel = this.#disk.every(MAKE_WAY_MS, () => ending.stopWaiting('replaced'))
      file.queue(() => ending.done.then(cancel))
    }
    this.#rooms.set(room, writing)
    if (!isInherited) this.#beginAnew(writing, beganMs)
  }

  record(room: string, { journal, session, restsUntil, hasNewLevel }: TickRecord): void {
    this.#add(room, journal, journal.length, session, restsUntil !== undefined, hasNewLevel === true)
  }

  copy(room: string, journal: Uint8Array, length: number, session: Uint8Array): void {
    this.#add(room, journal, length, session, false, false)
  }

  #add(
    room: string,
    journal: Uint8Array,
    length: number,
    session: Uint8Array,
    rests: boolean,
    hasNewLevel: boolean,
  ): void {
    const writing = this.#rooms.get(room)
    if (writing === undefined) return
    const touchesIdlePeriod = rests || writing.isResting === true
    writing.isResting = rests
    // When the server stops, all players are disconnected. That must not get into the journal, or the players would be
    // missing after the restart.
    if (writing.state === 'unsaved' || this.#isKept) return
    writing.hasTicks = true
    writing.isOutdated ||= writing.isInherited || hasNewLevel || (touchesIdlePeriod && this.sync === undefined)
    if (writing.isOutdated) return
    writing.file.add(journal, length, session)
    writing.bytes += length + session.length
  }

  #sync(room: string): Promise<void> | undefined {
    const writing = this.#rooms.get(room)
    if (writing === undefined || writing.state === 'unsaved' || this.#isKept) return undefined
    writing.file.flush()
    return writing.file.jobs === 0 && writing.isOutdated !== true ? undefined : this.#syncLater(writing)
  }

  async #syncLater(writing: Writing): Promise<void> {
    // A keyframe needs the tick to be over.
    await Promise.resolve()
    if (writing.isOutdated === true && this.#rooms.get(writing.room) === writing && !this.#isKept)
      this.#beginAnew(writing, this.#disk.clock.now())
    await this.#written(writing)
  }

  /** Resolves when the file's jobs so far are done, or when the disk counts as failed. */
  #written(writing: Writing): Promise<void> {
    return new Promise((resolve) => {
      // Counts short timers, so that a stall of this process is not taken for one of the disk.
      let waitedMs = 0
      const cancel = this.#disk.every(SYNC_STEP_MS, () => {
        waitedMs += SYNC_STEP_MS
        if (waitedMs < SYNC_MS) return
        this.#failed(writing, new Error(`a write took more than ${SYNC_MS} ms`))
        done()
      })
      const done = () => resolve(cancel())
      // After a failure, one more job empties the file.
      void writing.file.last.then(() => (writing.state === 'unsaved' ? writing.file.last : undefined)).then(done)
    })
  }

  ended(room: string, finished?: Promise<void>): void {
    const writing = this.#rooms.get(room)
    if (writing === undefined) return
    this.#rooms.delete(room)
    if (this.#isKept) return this.#finish(writing)
    if (finished !== undefined) writing.file.flush()
    const remove = async (waited: Promise<unknown>) => {
      const why = await waited
      if (why === 'closed') return
      if (why === 'replaced')
        this.#note(
          'journal-replaced',
          `a new match needs the journal of the room "${room}", but the last one has not finished its effects or its last save. They continue, but a crash would now lose them`,
        )
      for (const ending of writing.levelHash === undefined && !writing.isInherited ? [ENDING] : [ENDING, LEVEL]) {
        const path = this.#path(room, ending)
        await this.#disk.rm(path, { force: true }).catch((error: unknown) => this.files.notDeleted(path, error))
      }
    }
    this.#finish(writing, remove, finished)
  }

  async shelved(room: string, last?: MovingRoom): Promise<void> {
    const writing = this.#rooms.get(room)
    if (writing === undefined) return
    this.#complete(writing, last && (() => last))
    this.#rooms.delete(room)
    this.#finish(writing, () => {
      const isValid = writing.state !== 'unsaved' || writing.isComplete === true
      if (isValid && !this.#rooms.has(room)) this.files.read(room)
    })
    await writing.file.last
  }

  /** Writes the room's last ticks, and then its last state. If the new file cannot be written, the old one has all ticks. */
  #complete(writing: Writing, state: (() => MovingRoom) | undefined): void {
    if (writing.isInherited && writing.hasTicks !== true) return
    const isCurrent = writing.isOutdated !== true
    writing.file.flush()
    writing.file.queue(() => {
      writing.isComplete = isCurrent && writing.state === 'saved'
    })
    if (state !== undefined) this.#beginAnew(writing, this.#disk.clock.now(), state)
  }

  /** How many rooms cannot be saved at the moment. */
  get unsaved(): number {
    let count = 0
    for (const { state } of this.#rooms.values()) if (state !== 'saved') count++
    return count
  }

  /** Closes the file, and then runs its last job. */
  #finish({ room, file }: Writing, job?: (waited: Promise<unknown>) => unknown, finished?: Promise<void>): void {
    const before = this.#endings.get(room)
    let stop: Ending['stopWaiting'] = () => {}
    const stopped = new Promise<'replaced' | 'closed'>((resolve) => {
      stop = resolve
    })
    // The race starts before the queued writes end. Otherwise work that is given up meanwhile would count as finished.
    const waited = Promise.race([finished, stopped])
    file.close()
    file.queue(() => job?.(waited))
    const stopWaiting: Ending['stopWaiting'] = (why) => {
      before?.stopWaiting(why)
      stop(why)
    }
    const ending = { done: file.last, stopWaiting }
    this.#endings.set(room, ending)
    void ending.done.then(() => this.#endings.get(room) === ending && this.#endings.delete(room))
  }

  /**
   * Call this when the server stops, before its rooms end. The files then stay as they are, and the rooms continue
   * after a restart. Each file gets the room's present state, because another version of the game cannot compute ticks
   * that follow it.
   */
  keep(withWayBack = (keyframe: Keyframe): MovingRoom => keyframe): void {
    if (this.#isKept) return
    for (const writing of this.#rooms.values()) this.#complete(writing, () => withWayBack(writing.keyframe()))
    this.#isKept = true
    // Work that the stop gives up later must not count as finished.
    void this.#awaitEndings()
  }

  /** Writes the data that is still waiting. The files of running rooms are kept, and those of unfinished ones. */
  async close(): Promise<void> {
    this.#stopFlushing()
    this.flush(this.#disk.clock.now())
    const running = [...this.#rooms.values()]
    for (const writing of running) this.#finish(writing)
    await this.#awaitEndings()
    await Promise.all(running.map(({ file }) => file.last))
  }

  async #awaitEndings(): Promise<void> {
    const endings = [...this.#endings.values()]
    const cancel = this.#disk.every(CLOSE_MS, () => {
      for (const { stopWaiting } of endings) stopWaiting('closed')
    })
    await Promise.all(endings.map(({ done }) => done))
    cancel()
  }

  #path(room: string, ending = ENDING): string {
    return join(this.#dir, room + ending)
  }

  /** Writes the ticks that are waiting. Called a few times a second. */
  flush(nowMs: number): void {
    for (const writing of this.#rooms.values()) {
      if (writing.isInherited && writing.hasTicks !== true) continue
      const ageMs = nowMs - writing.beganMs
      const isAged = writing.isResting === true ? writing.hasTicks === true && ageMs > IDLE_MS : ageMs > writing.anewMs
      const isOld = isAged || writing.bytes > REWRITE_BYTES || writing.isOutdated === true
      const isDue = writing.state === 'unsaved' ? ageMs > RETRY_MS && writing.file.jobs === 0 : isOld
      if (isDue && !this.#isKept) this.#beginAnew(writing, nowMs)
      else writing.file.flush()
    }
  }

  /** Replaces the file by a new one that starts with the room's present state. */
  #beginAnew(writing: Writing, nowMs: number, last?: () => MovingRoom): void {
    writing.beganMs = nowMs
    let file: Uint8Array
    let level: Uint8Array | undefined
    try {
      const now: MovingRoom = (last ?? writing.keyframe)()
      level = now.level
      if (level !== undefined) writing.levelHash ??= hashLevel(level)
      file = packRestartFile(writing, now, this.sync && JOURNAL_VERSION)
    } catch (error) {
      return this.#failed(writing, error)
    }
    writing.anewMs = this.syncsAll && file.length <= FAILOVER_REWRITE.maxBytes ? FAILOVER_REWRITE.ms : REWRITE_MS
    // Rooms that begin together begin their next files at different times, because each snapshot delays the ticks.
    if (writing.bytes === 0) writing.beganMs -= (++this.#begun * FLUSH_MS) % writing.anewMs
    writing.bytes = file.length
    writing.isInherited = false
    writing.isOutdated = false
    writing.hasTicks = false
    if (writing.state === 'unsaved') writing.state = 'retried'
    writing.file.replace(file, level, () => {
      if (last !== undefined) writing.isComplete = true
      if (writing.state === 'retried') this.#savedAgain(writing)
    })
  }

  #failed(writing: Writing, error: unknown): void {
    const path = this.#path(writing.room)
    if (this.#pace.isSynced && writing.state !== 'unsaved')
      writing.file.queue(() => (writing.isComplete === true ? undefined : this.#empty(path)))
    writing.state = 'unsaved'
    const nowMs = this.#disk.clock.now()
    if (this.#saidMs !== undefined && nowMs - this.#saidMs < SAY_AGAIN_MS) return
    this.#saidMs = nowMs
    const { cause, remedy } = describeDiskError(error)
    const others = this.unsaved - 1
    const which = others > 0 ? `${path} and ${others} more rooms` : path
    const risk = this.#pace.isSynced ? 'a crash would end them' : 'a full restart would lose what is not saved'
    this.#note('journal-failed', `cannot save ${which}: ${cause}. The matches continue, but ${risk}. ${remedy}`)
  }

  /** This needs no space on the disk, and the next process can still say which match is lost. */
  async #empty(path: string): Promise<void> {
    try {
      await this.#disk.truncate(path)
    } catch {
      await this.#disk.rm(path, { force: true }).catch((error: unknown) => this.files.notDeleted(path, error))
    }
  }

  #savedAgain(writing: Writing): void {
    writing.state = 'saved'
    if (this.unsaved > 0 || this.#saidMs === undefined) return
    this.#saidMs = undefined
    this.#note('journal-saved', `all rooms are saved in ${this.#dir} again`)
  }
}
