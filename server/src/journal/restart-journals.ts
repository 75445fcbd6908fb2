/**
 * A folder with the journals of a shard's rooms, so that the rooms can continue after a restart of the whole cluster.
 * There is one file for each room, `<room>.journal`: a recording that begins with the room's present state, and also
 * has the players' sessions. From time to time, it is replaced by a new one. A room's level is written only once,
 * to `<room>.level`.
 *
 * When a room begins to rest or wakes up, its file is replaced, too. So it never has records that earlier releases cannot
 * read, and they can continue the room after a rollback. The file of a resting room is not touched. If output waits
 * for the journal, rests are appended instead, because a new file for each message would cost too much.
 *
 * If part of a file is damaged, the rest of the file is ignored and this is logged. If a file cannot be written, the
 * match continues, and the room is saved as soon as the disk works again. If output waits for the journal, the outdated
 * file is emptied meanwhile: players have seen what it lacks, so the match must not resume from it.
 */
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, statSync, truncateSync } from 'node:fs'
import { rm, truncate } from 'node:fs/promises'
import { join } from 'node:path'
import { NetError } from '@tickmesh/shared'
import { hashLevel, isRoomId, JOURNAL_VERSION } from '@tickmesh/shared/internal'
import { describeDiskError } from '../log/disk-error.ts'
import type { MovingRoom } from '../room/backup/upgrade-room.ts'
import type { Keyframe, TickRecord } from '../room/match/standby-stream.ts'
import type { CopyClaim, RoomEpoch } from './epoch.ts'
import type { JournalStore, NoteJournal, StoredJournal } from './journal-store.ts'
import { packRestartFile, type RestartFile, readRestartFile } from './restart-file.ts'
import { BESIDE, type Disk, ENDING, LEVEL, RestartWriter } from './restart-writer.ts'

const FLUSH_MS = 250
/**
 * After `ANEW_MS`, or `ANEW_BYTES` of data, a file is replaced by a new one that starts with a new snapshot. So after a
 * restart, no more than these seconds must be computed again, however long the match is.
 */
const ANEW_MS = 5_000
const ANEW_BYTES = 8 * 1024 * 1024
/** After an error, a room is saved again from its present state after this time. */
const RETRY_MS = 10_000
/** While rooms cannot be saved, the error is logged this often. */
const SAY_AGAIN_MS = 60_000
/** Output waits at most this long for a write. Then the disk counts as failed. */
const SYNC_MS = 1_000
/** With synced journals, an idle room gets a new file after this time. Only a file's head says how long the room idles. */
const REST_MS = 750
/** A new room's journal waits this long for an ended room with the same id to finish. Less than `SYNC_MS`. */
const MAKE_WAY_MS = 700
/** A server that stops waits this long for ended rooms to finish. After that, it leaves them to the next one. */
const CLOSE_MS = 200
/** The journal of a match that did not come back. Only the newest ones are kept, and one of each room. */
const ASIDE = '.journal.lost'
const MAX_ASIDE = 100
const LEVEL_ASIDE = '.level.lost'

interface Writing {
  readonly room: string
  readonly epoch: RoomEpoch
  readonly keyframe: () => Keyframe
  readonly file: RestartWriter
  /** The hash of the room's level, once the room has a level. */
  levelHash?: number
  /** True if the file's keyframe lacks the room's level, or if a rest has begun or ended. No tick can follow it. */
  isOutdated?: boolean
  isResting?: boolean
  /** Whether ticks follow the file's keyframe. */
  hasTicks?: boolean
  bytes: number
  beganMs: number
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
  readonly #dir: string
  readonly #note: NoteJournal
  readonly #found = new Map<string, RestartFile>()
  readonly #rooms = new Map<string, Writing>()
  readonly #timer: NodeJS.Timeout
  readonly #disk: Disk
  /** If one of these rooms starts again, its first write waits until the old file is out of use. */
  readonly #endings = new Map<string, Ending>()
  #isKept = false
  /** When the log last said that rooms cannot be saved; undefined if all rooms are saved. */
  #saidMs: number | undefined

  /** Reads the journals in the folder. Throws BAD_ARGUMENT if the folder cannot be created or read. */
  constructor(dir: string, note: NoteJournal, isSynced = false) {
    this.sync = isSynced ? (room) => this.#sync(room) : undefined
    this.#disk = { isSynced, wasSlow: false, slowUntilMs: 0 }
    this.#dir = dir
    this.#note = note
    const names = new Set(filesIn(dir))
    for (const name of names) {
      // The shard died between writing or deleting a level and its journal.
      const isOrphan = name.endsWith(LEVEL) && !names.has(name.slice(0, -LEVEL.length) + ENDING)
      // The shard died before this file was complete, so delete it. If the room has an older file, the older file remains.
      if (name.endsWith(BESIDE) || isOrphan) this.#delete(join(dir, name))
      else if (name.endsWith(ENDING)) this.#read(name.slice(0, -ENDING.length), join(dir, name))
    }
    this.#timer = setInterval(() => this.flush(performance.now()), FLUSH_MS)
    this.#timer.unref()
  }

  #read(room: string, path: string): void {
    let found: RestartFile | undefined
    try {
      const content = new Uint8Array(readFileSync(path))
      if (content.length === 0 && this.#disk.isSynced) return this.#dropEmpty(room)
      const levelPath = this.#path(room, LEVEL)
      const level = existsSync(levelPath) ? new Uint8Array(readFileSync(levelPath)) : undefined
      found = isRoomId(room) ? readRestartFile(content, level) : undefined
    } catch (error) {
      const { cause, remedy } = describeDiskError(error)
      return this.#note('journal-damaged', `cannot restore a room from ${path}: ${cause}. ${remedy}`)
    }
    if (found === undefined)
      return this.#note(
        'journal-damaged',
        `cannot restore a room from ${path}: the beginning of the file cannot be read, or the room's level in ${room}${LEVEL}, if the game has levels. Delete the file, or bring it back from a backup`,
      )
    this.#found.set(room, found)
    if (found.isCut)
      this.#note(
        'journal-damaged',
        `${path} cannot be read after tick ${tickOf(found)}. The room can only continue from that tick`,
      )
  }

  #dropEmpty(room: string): void {
    this.#note(
      'journal-damaged',
      `the match in the room "${room}" does not resume: ${this.#path(room)} is empty, because the disk was full or had failed. Its players keep their last save`,
    )
    for (const ending of [ENDING, LEVEL]) this.#delete(this.#path(room, ending))
  }

  /** If the folder refuses that, the file is at least emptied, so that no match resumes from it. */
  #delete(path: string): void {
    try {
      rmSync(path, { force: true, recursive: true })
    } catch (error) {
      this.#notDeleted(path, error)
    }
  }

  #notDeleted(path: string, error: unknown): void {
    const { cause, remedy } = describeDiskError(error)
    let harm = ''
    try {
      if (path.endsWith(ENDING)) truncateSync(path)
    } catch {
      harm = ' Delete it before the next start, or its match resumes from an old state.'
    }
    this.#note('journal-failed', `cannot delete ${path}: ${cause}.${harm} ${remedy}`)
  }

  get found(): readonly CopyClaim[] {
    return [...this.#found].map(([id, found]) => ({ id, epoch: found.epoch, tick: tickOf(found) }))
  }

  load(room: string): StoredJournal | undefined {
    return this.#found.get(room)?.journal
  }

  drop(room: string): void {
    if (!this.#found.delete(room) || this.#rooms.has(room)) return
    for (const ending of [ENDING, LEVEL]) this.#delete(this.#path(room, ending))
  }

  setAside(room: string): string {
    const aside = join(this.#dir, room + ASIDE)
    if (this.#found.delete(room) && !this.#rooms.has(room))
      try {
        renameSync(this.#path(room), aside)
        if (existsSync(this.#path(room, LEVEL))) renameSync(this.#path(room, LEVEL), this.#path(room, LEVEL_ASIDE))
        this.#deleteOldestAside()
      } catch (error) {
        const { cause, remedy } = describeDiskError(error)
        this.#note('journal-failed', `cannot set ${this.#path(room)} aside: ${cause}. ${remedy}`)
        if (!existsSync(aside)) return `${this.#path(room)}, because it cannot be renamed (${cause})`
      }
    return aside
  }

  #deleteOldestAside(): void {
    const paths = readdirSync(this.#dir)
      .filter((name) => name.endsWith(ASIDE))
      .map((name) => join(this.#dir, name))
    if (paths.length <= MAX_ASIDE) return
    const ages = new Map(paths.map((path) => [path, statSync(path).mtimeMs]))
    const [oldest = ''] = paths.sort((a, b) => (ages.get(a) ?? 0) - (ages.get(b) ?? 0))
    for (const path of [oldest, oldest.slice(0, -ASIDE.length) + LEVEL_ASIDE]) this.#delete(path)
  }

  began(room: string, epoch: RoomEpoch, keyframe: () => Keyframe): void {
    const before = this.#rooms.get(room)
    if (before !== undefined) this.#finish(before)
    this.#found.delete(room)
    const file = new RestartWriter(this.#path(room, ''), this.#disk, (error) => this.#failed(writing, error))
    const writing: Writing = { room, epoch, keyframe, file, bytes: 0, beganMs: 0, state: 'saved' }
    const ending = this.#endings.get(room)
    if (ending !== undefined) {
      const timer = setTimeout(ending.stopWaiting, MAKE_WAY_MS, 'replaced')
      file.queue(() => ending.done.then(() => clearTimeout(timer)))
    }
    this.#rooms.set(room, writing)
    this.#beginAnew(writing, performance.now())
    // Rooms that begin together begin their next files at different times, because each snapshot delays the ticks.
    writing.beganMs -= (this.#rooms.size * FLUSH_MS) % ANEW_MS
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
    const touchesRest = rests || writing.isResting === true
    writing.isResting = rests
    // When the server stops, all players are disconnected. That must not get into the journal, or the players would be
    // missing after the restart.
    if (writing.state === 'unsaved' || this.#isKept) return
    writing.hasTicks = true
    writing.isOutdated ||= hasNewLevel || (touchesRest && this.sync === undefined)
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
      this.#beginAnew(writing, performance.now())
    await this.#written(writing)
  }

  /** Resolves when the file's jobs so far are done, or when the disk counts as failed. */
  #written(writing: Writing): Promise<void> {
    return new Promise((resolve) => {
      // Counts short timers, so that a stall of this process is not taken for one of the disk.
      let waitedMs = 0
      const watch = setInterval(() => {
        waitedMs += FLUSH_MS
        if (waitedMs < SYNC_MS) return
        this.#failed(writing, new Error(`a write took more than ${SYNC_MS} ms`))
        done()
      }, FLUSH_MS)
      const done = () => resolve(clearInterval(watch))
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
      for (const ending of writing.levelHash === undefined ? [ENDING] : [ENDING, LEVEL]) {
        const path = this.#path(room, ending)
        await rm(path, { force: true }).catch((error: unknown) => this.#notDeleted(path, error))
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
      if (isValid && !this.#rooms.has(room)) this.#read(room, this.#path(room))
    })
    await writing.file.last
  }

  /** Writes the room's last ticks, and then its last state. If the new file cannot be written, the old one has all ticks. */
  #complete(writing: Writing, state: (() => MovingRoom) | undefined): void {
    const isCurrent = writing.isOutdated !== true
    writing.file.flush()
    writing.file.queue(() => {
      writing.isComplete = isCurrent && writing.state === 'saved'
    })
    if (state !== undefined) this.#beginAnew(writing, performance.now(), state)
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
    clearInterval(this.#timer)
    this.flush(performance.now())
    const running = [...this.#rooms.values()]
    for (const writing of running) this.#finish(writing)
    await this.#awaitEndings()
    await Promise.all(running.map(({ file }) => file.last))
  }

  async #awaitEndings(): Promise<void> {
    const endings = [...this.#endings.values()]
    const timer = setTimeout(() => {
      for (const { stopWaiting } of endings) stopWaiting('closed')
    }, CLOSE_MS)
    await Promise.all(endings.map(({ done }) => done))
    clearTimeout(timer)
  }

  #path(room: string, ending = ENDING): string {
    return join(this.#dir, room + ending)
  }

  /** Writes the ticks that are waiting. Called a few times a second. */
  flush(nowMs: number): void {
    for (const writing of this.#rooms.values()) {
      const ageMs = nowMs - writing.beganMs
      const isAged = writing.isResting === true ? writing.hasTicks === true && ageMs > REST_MS : ageMs > ANEW_MS
      const isOld = isAged || writing.bytes > ANEW_BYTES || writing.isOutdated === true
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
    writing.bytes = file.length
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
    if (this.#disk.isSynced && writing.state !== 'unsaved')
      writing.file.queue(() => (writing.isComplete === true ? undefined : this.#empty(path)))
    writing.state = 'unsaved'
    const nowMs = performance.now()
    if (this.#saidMs !== undefined && nowMs - this.#saidMs < SAY_AGAIN_MS) return
    this.#saidMs = nowMs
    const { cause, remedy } = describeDiskError(error)
    const others = this.unsaved - 1
    const which = others > 0 ? `${path} and ${others} more rooms` : path
    const risk = this.#disk.isSynced ? 'a crash would end them' : 'a full restart would lose what is not saved'
    this.#note('journal-failed', `cannot save ${which}: ${cause}. The matches continue, but ${risk}. ${remedy}`)
  }

  /** This needs no space on the disk, and the next process can still say which match is lost. */
  async #empty(path: string): Promise<void> {
    try {
      await truncate(path)
    } catch {
      await rm(path, { force: true }).catch((error: unknown) => this.#notDeleted(path, error))
    }
  }

  #savedAgain(writing: Writing): void {
    writing.state = 'saved'
    if (this.unsaved > 0 || this.#saidMs === undefined) return
    this.#saidMs = undefined
    this.#note('journal-saved', `all rooms are saved in ${this.#dir} again`)
  }
}

function tickOf({ journal: { keyframe, records } }: RestartFile): number {
  return records.at(-1)?.tick ?? keyframe.tick
}

/** Returns the names of all files in the folder, which is created if it is missing. */
function filesIn(dir: string): string[] {
  try {
    mkdirSync(dir, { recursive: true, mode: 0o700 })
    return readdirSync(dir)
  } catch (error) {
    const { cause, remedy } = describeDiskError(error)
    throw new NetError(
      'BAD_ARGUMENT',
      `the folder ${dir}, in which this shard should save its rooms, cannot be used: ${cause}.`,
      `${remedy} Or set \`standby.journalDir\` to another folder.`,
    )
  }
}
