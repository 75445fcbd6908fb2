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
 * match continues, and the room is saved as soon as the disk works again.
 */
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, statSync } from 'node:fs'
import { appendFile, rename, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { NetError } from '@tickmesh/shared'
import {
  hashLevel,
  isRoomId,
  JOURNAL_VERSION,
  type JournalRecord,
  packRecords,
  RECORD_TICK,
} from '@tickmesh/shared/internal'
import { describeDiskError } from '../../log/disk-error.ts'
import type { MovingRoom } from '../../room/backup/upgrade-room.ts'
import type { Keyframe, TickRecord } from '../../room/match/standby-stream.ts'
import type { NoteEvent } from '../cluster-events.ts'
import type { JournalStore, StoredJournal } from '../hosting/journal-store.ts'
import type { RoomEpoch } from '../membership/membership.ts'
import type { CopyClaim } from '../ownership/api.ts'
import { packRestartFile, type RestartFile, readRestartFile, withSession } from './restart-file.ts'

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
const ENDING = '.journal'
/** A new file has this ending until it is complete. Then it replaces the old file. */
const BESIDE = '.journal.new'
/** The journal of a match that did not come back. Only the newest ones are kept, and one of each room. */
const ASIDE = '.journal.lost'
const MAX_ASIDE = 100
const LEVEL = '.level'
const LEVEL_ASIDE = '.level.lost'

interface Writing {
  readonly room: string
  readonly epoch: RoomEpoch
  readonly keyframe: () => Keyframe
  readonly path: string
  /** The hash of the room's level, once the room has a level. */
  levelHash?: number
  isLevelSaved?: boolean
  /** True if the file's keyframe lacks the room's level, or if a rest has begun or ended. No tick can follow it. */
  isOutdated?: boolean
  isResting?: boolean
  /** Whether ticks follow the file's keyframe. */
  hasTicks?: boolean
  /** Not written yet. */
  records: JournalRecord[]
  bytes: number
  beganMs: number
  /** Resolves when the latest write to this file is done. The next write waits for it. */
  last: Promise<void>
  /**
   * After an error the room is `unsaved`, and its ticks are not recorded. Then it is `retried` with its present state,
   * until that is on the disk.
   */
  state: 'saved' | 'unsaved' | 'retried'
}

export class RestartJournals implements JournalStore {
  readonly sync: JournalStore['sync']
  readonly #dir: string
  readonly #note: NoteEvent
  readonly #found = new Map<string, RestartFile>()
  readonly #rooms = new Map<string, Writing>()
  readonly #timer: NodeJS.Timeout
  readonly #writes = new Set<Promise<void>>()
  /**
   * For each room that has stopped here: the last write to its file. If the room starts again, its first write waits
   * for that write.
   */
  readonly #endings = new Map<string, Promise<void>>()
  #isKept = false
  /** When the log last said that rooms cannot be saved; undefined if all rooms are saved. */
  #saidMs: number | undefined

  /** Reads the journals in the folder. Throws BAD_ARGUMENT if the folder cannot be created or read. */
  constructor(dir: string, note: NoteEvent, isSynced = false) {
    this.sync = isSynced ? (room) => this.#sync(room) : undefined
    this.#dir = dir
    this.#note = note
    const names = new Set(filesIn(dir))
    for (const name of names) {
      // The shard died between writing or deleting a level and its journal.
      const isOrphan = name.endsWith(LEVEL) && !names.has(name.slice(0, -LEVEL.length) + ENDING)
      // The shard died before this file was complete, so delete it. If the room has an older file, the older file remains.
      if (name.endsWith(BESIDE) || isOrphan) rmSync(join(dir, name), { force: true, recursive: true })
      else if (name.endsWith(ENDING)) this.#read(name.slice(0, -ENDING.length), join(dir, name))
    }
    this.#timer = setInterval(() => this.flush(performance.now()), FLUSH_MS)
    this.#timer.unref()
  }

  #read(room: string, path: string): void {
    const found = isRoomId(room) ? readRestartFile(contentOf(path), contentOf(this.#path(room, LEVEL))) : undefined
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

  get found(): readonly CopyClaim[] {
    return [...this.#found].map(([id, found]) => ({ id, epoch: found.epoch, tick: tickOf(found) }))
  }

  load(room: string): StoredJournal | undefined {
    return this.#found.get(room)?.journal
  }

  drop(room: string): void {
    if (!this.#found.delete(room) || this.#rooms.has(room)) return
    for (const ending of [ENDING, LEVEL]) rmSync(this.#path(room, ending), { force: true })
  }

  setAside(room: string): string {
    const aside = join(this.#dir, room + ASIDE)
    if (this.#found.delete(room) && !this.#rooms.has(room))
      try {
        renameSync(this.#path(room), aside)
        if (existsSync(this.#path(room, LEVEL))) renameSync(this.#path(room, LEVEL), this.#path(room, LEVEL_ASIDE))
        this.#deleteOldestAside()
      } catch (error) {
        return `${this.#path(room)}, because it cannot be renamed (${describeDiskError(error).cause})`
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
    for (const path of [oldest, oldest.slice(0, -ASIDE.length) + LEVEL_ASIDE]) rmSync(path, { force: true })
  }

  began(room: string, epoch: RoomEpoch, keyframe: () => Keyframe): void {
    const last = this.#rooms.get(room)?.last ?? this.#endings.get(room) ?? Promise.resolve()
    this.#found.delete(room)
    const path = this.#path(room)
    const writing: Writing = { room, epoch, keyframe, path, records: [], bytes: 0, beganMs: 0, last, state: 'saved' }
    this.#rooms.set(room, writing)
    this.#beginAnew(writing, performance.now())
    // Rooms that begin together begin their next files at different times, because each snapshot delays the ticks.
    writing.beganMs -= (this.#rooms.size * FLUSH_MS) % ANEW_MS
  }

  record(room: string, record: TickRecord): void {
    const writing = this.#rooms.get(room)
    const wasResting = writing?.isResting === true
    if (writing !== undefined) writing.isResting = record.restsUntil !== undefined
    // When the server stops, all players are disconnected. That must not get into the journal, or the players would be
    // missing after the restart.
    if (writing === undefined || writing.state === 'unsaved' || this.#isKept) return
    const touchesRest = wasResting || writing.isResting === true
    writing.hasTicks = true
    writing.isOutdated ||= record.hasNewLevel === true || (touchesRest && this.sync === undefined)
    if (writing.isOutdated) return
    writing.records.push(...withSession(RECORD_TICK, record))
    writing.bytes += record.journal.length + record.session.length
  }

  async #sync(room: string): Promise<void> {
    // A keyframe needs the tick to be over.
    await Promise.resolve()
    const writing = this.#rooms.get(room)
    if (writing?.state !== 'saved' || this.#isKept) return
    if (writing.isOutdated === true) this.#beginAnew(writing, performance.now())
    else this.#append(writing)
    await new Promise<void>((resolve) => {
      // Counts short timers, so that a stall of this process is not taken for one of the disk.
      let waitedMs = 0
      const watch = setInterval(() => {
        waitedMs += FLUSH_MS
        if (waitedMs < SYNC_MS) return
        this.#failed(writing, new Error(`a write took more than ${SYNC_MS} ms`))
        done()
      }, FLUSH_MS)
      const done = () => resolve(clearInterval(watch))
      void writing.last.then(done)
    })
  }

  ended(room: string): void {
    const writing = this.#rooms.get(room)
    if (writing === undefined) return
    this.#rooms.delete(room)
    if (this.#isKept) return
    this.#finish(room, writing, async (path) => {
      await rm(path, { force: true })
      if (writing.levelHash !== undefined) await rm(this.#path(room, LEVEL), { force: true })
    })
  }

  async shelved(room: string, last?: MovingRoom): Promise<void> {
    const writing = this.#rooms.get(room)
    if (writing === undefined) return
    this.#append(writing)
    if (last !== undefined) this.#beginAnew(writing, performance.now(), () => last)
    this.#rooms.delete(room)
    this.#finish(room, writing, async (path) => {
      if (writing.state !== 'unsaved' && !this.#rooms.has(room)) this.#read(room, path)
    })
    await this.#endings.get(room)
  }

  /** How many rooms cannot be saved at the moment. */
  get unsaved(): number {
    let count = 0
    for (const { state } of this.#rooms.values()) if (state !== 'saved') count++
    return count
  }

  #finish(room: string, { last, path }: Writing, run: (path: string) => Promise<void>): void {
    const done = this.#written(last.then(() => run(path)).catch(() => {}))
    this.#endings.set(room, done)
    void done.then(() => this.#endings.get(room) === done && this.#endings.delete(room))
  }

  /**
   * Call this when the server stops, before its rooms end. The files then stay as they are, and the rooms continue
   * after a restart. Each file gets the room's present state, because another version of the game cannot compute ticks
   * that follow it.
   */
  keep(withWayBack = (keyframe: Keyframe): MovingRoom => keyframe): void {
    if (this.#isKept) return
    for (const writing of this.#rooms.values()) {
      // If the new file cannot be written, the old one still has all ticks.
      this.#append(writing)
      this.#beginAnew(writing, performance.now(), () => withWayBack(writing.keyframe()))
    }
    this.#isKept = true
  }

  /** Writes the data that is still waiting. The files of running rooms are kept. */
  async close(): Promise<void> {
    clearInterval(this.#timer)
    this.flush(performance.now())
    await Promise.all(this.#writes)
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
      const isDue = writing.state === 'unsaved' ? ageMs > RETRY_MS : isOld
      if (isDue && !this.#isKept) this.#beginAnew(writing, nowMs)
      else this.#append(writing)
    }
  }

  #append(writing: Writing): void {
    if (writing.records.length === 0) return
    const bytes = packRecords(writing.records.splice(0))
    this.#then(writing, () => appendFile(writing.path, bytes))
  }

  /** Replaces the file by a new one that starts with the room's present state. */
  #beginAnew(writing: Writing, nowMs: number, state = writing.keyframe): void {
    writing.beganMs = nowMs
    let file: Uint8Array
    let level: Uint8Array | undefined
    try {
      const now = state()
      level = now.level
      if (level !== undefined) writing.levelHash ??= hashLevel(level)
      file = packRestartFile(writing, now, this.sync && JOURNAL_VERSION)
    } catch (error) {
      return this.#failed(writing, error)
    }
    writing.records = []
    writing.bytes = file.length
    writing.isOutdated = false
    writing.hasTicks = false
    if (writing.state === 'unsaved') writing.state = 'retried'
    const beside = writing.path.slice(0, -ENDING.length) + BESIDE
    this.#then(writing, async () => {
      try {
        if (level !== undefined && writing.isLevelSaved !== true) {
          await writeFile(beside, level, { mode: 0o600 })
          await rename(beside, this.#path(writing.room, LEVEL))
          writing.isLevelSaved = true
        }
        await writeFile(beside, file, { mode: 0o600 })
        await rename(beside, writing.path)
      } catch (error) {
        // Half a file would only take up space, of which there may be too little.
        await rm(beside, { force: true }).catch(() => {})
        throw error
      }
      if (writing.state === 'retried') this.#savedAgain(writing)
    })
  }

  #then(writing: Writing, write: () => Promise<void>): void {
    writing.last = this.#written(writing.last.then(write).catch((error: unknown) => this.#failed(writing, error)))
  }

  #written(write: Promise<void>): Promise<void> {
    this.#writes.add(write)
    void write.finally(() => this.#writes.delete(write))
    return write
  }

  #failed(writing: Writing, error: unknown): void {
    writing.state = 'unsaved'
    writing.isLevelSaved = false
    writing.records = []
    const nowMs = performance.now()
    if (this.#saidMs !== undefined && nowMs - this.#saidMs < SAY_AGAIN_MS) return
    this.#saidMs = nowMs
    const { cause, remedy } = describeDiskError(error)
    const others = this.unsaved - 1
    const which = others > 0 ? `${writing.path} and ${others} more rooms` : writing.path
    this.#note(
      'journal-failed',
      `cannot save ${which}: ${cause}. The matches continue, but a full restart would lose what is not saved. ${remedy}`,
    )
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

function contentOf(path: string): Uint8Array {
  try {
    return new Uint8Array(readFileSync(path))
  } catch {
    return new Uint8Array()
  }
}
