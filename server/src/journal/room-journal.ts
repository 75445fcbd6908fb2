/**
 * One running room's journal: when its file is replaced, what a failed write does, and how long output waits.
 * Output never gets ahead of a file from which the room could resume, however long the disk takes.
 *
 * An idle period is appended like a tick. The file of an idle room is not touched.
 */
import { hashLevel } from '@tickmesh/shared/internal'
import type { MovingRoom } from '../room/backup/upgrade-room.ts'
import { ENDING } from './file-names.ts'
import type { Disk } from './file-system.ts'
import type { JournalProgress } from './journal-store.ts'
import type { RoomEpoch } from './owner-epoch.ts'
import { packRestartFile } from './restart-file.ts'
import { NoLeaseError, type Pace, RestartJournalWriter } from './restart-journal-writer.ts'

export const FLUSH_MS = 250
/** After this much, a file starts anew. That bounds the replay after a restart, and the ticks in memory on a hung disk. */
const REWRITE = { ms: 5_000, bytes: 8 * 1024 * 1024 }
/** If the journal replaces a standby, players wait for that replay in a failover. So small files are replaced sooner. */
const FAILOVER_REWRITE = { ms: 1_000, maxBytes: 256 * 1024 }
/** An idle room gets a new file after this time. Only a file's head says how long the room idles. */
const IDLE_MS = 750
/** After a failure, the room is saved from its present state. */
const RETRY_MS = 1_000
/** A write that spans this many flushes is slow. Time would also count a stall of the process. */
const SLOW_FLUSHES = 5

/** What the journals of a folder share. */
export interface JournalFolderParts {
  readonly disk: Disk
  readonly pace: Pace
  readonly syncsAll: boolean
  failed(journal: RoomJournal, error: unknown): void
}

interface JournaledRoom {
  readonly room: string
  readonly epoch: RoomEpoch
  readonly keyframe: () => MovingRoom
  /** The file's path without its ending. */
  readonly base: string
  readonly inherits: boolean
  /** On a shared disk: whether the lease under which the room began still holds. */
  readonly hasLease: (() => boolean) | undefined
  /** Rooms that begin together begin their next files at different times, because each snapshot delays the ticks. */
  readonly staggerMs: number
}

export class RoomJournal implements JournalProgress {
  /**
   * - `saved`: no write has failed since the file began.
   * - `failed`: the file could resume, but lacks ticks. Output waits, and ticks are not recorded.
   * - `retrying`: a new file is under way, after `failed`. Output waits for it.
   */
  health: 'saved' | 'failed' | 'retrying' = 'saved'
  readonly file: RestartJournalWriter
  readonly path: string
  readonly epoch: RoomEpoch
  level: Uint8Array | undefined
  /**
   * What the file has, once the writer is done:
   * - `inherited`: the copy from which the room has resumed. It stays until the room has completed a tick.
   * - `keyframe`, `ticks`: the room's state, and then its later ticks.
   * - `outdated`: a state that the newest tick cannot follow, such as one without the room's level.
   */
  #content: 'inherited' | 'keyframe' | 'ticks' | 'outdated'
  /** Undefined once the room has stopped here. */
  #keyframe: (() => MovingRoom) | undefined
  readonly #room: Omit<JournaledRoom, 'keyframe'>
  readonly #folder: JournalFolderParts
  /** The syncs that wait for a retry. A room has one at a time. */
  readonly #waiting: (() => void)[] = []
  #onWritten: (() => void) | undefined
  #recordDeferred: (() => void) | undefined
  #levelHash: number | undefined
  #isIdle = false
  /** Whether the room has stopped for a migration, and had a file then. */
  #isHandedOff = false
  #bytes = 0
  #beganMs = 0
  #rewriteMs = REWRITE.ms

  /** The first write waits for `after`. */
  constructor({ keyframe, ...room }: JournaledRoom, folder: JournalFolderParts, after?: Promise<void>) {
    this.#room = room
    this.#keyframe = keyframe
    this.#folder = folder
    this.#content = room.inherits ? 'inherited' : 'outdated'
    this.epoch = room.epoch
    this.path = room.base + ENDING
    this.file = new RestartJournalWriter(
      room.base,
      folder.pace,
      (error) => this.#failed(error),
      folder.disk,
      () => this.#mayWrite,
    )
    if (after !== undefined) this.file.queue(() => after)
    if (!room.inherits) this.#replace(keyframe)
  }

  get isSlow(): boolean {
    return this.file.overdue >= SLOW_FLUSHES
  }

  get isBehind(): boolean {
    return this.health !== 'saved' || this.isSlow
  }

  get mayDefer(): boolean {
    const takesTicks = this.#content === 'ticks' || this.#content === 'keyframe'
    return takesTicks && !this.#folder.syncsAll && !this.isBehind
  }

  beforeWrite(record: () => void): void {
    this.#recordDeferred = record
  }

  #takeDeferred(): void {
    try {
      this.#recordDeferred?.()
    } catch (error) {
      this.#failed(error)
    }
  }

  get isSuperseded(): boolean {
    return this.#isHandedOff && !this.#folder.disk.existsSync(this.path)
  }

  /** A sibling may delete the file from now on, and no write must bring it back. */
  handOff(): void {
    this.#isHandedOff = this.#folder.disk.existsSync(this.path)
    this.#rewriteMs = Number.POSITIVE_INFINITY
  }

  whenWritten(written: () => void): void {
    this.#onWritten = written
  }

  /** Without the lease, a sibling may have taken the journal. A second file would bring the match back after its end. */
  get #mayWrite(): boolean {
    return this.#room.hasLease?.() !== false || this.#folder.disk.existsSync(this.path)
  }

  add(journal: Uint8Array, length: number, session: Uint8Array, isIdle: boolean, hasNewLevel: boolean): void {
    this.#isIdle = isIdle
    if (this.health === 'failed' || this.#keyframe === undefined || this.#content === 'outdated') return
    this.#content = hasNewLevel || this.#content === 'inherited' ? 'outdated' : 'ticks'
    if (this.#content === 'outdated') return
    this.file.add(journal, length, session)
    this.#bytes += length + session.length
  }

  /** See `JournalStore.sync`. If the room stops before its ticks are written, the promise may never resolve. */
  sync(): Promise<void> | undefined {
    this.file.flush()
    return this.file.jobs === 0 && this.health === 'saved' && this.#content !== 'outdated'
      ? undefined
      : this.#syncLater()
  }

  async #syncLater(): Promise<void> {
    // A keyframe needs the tick to be over.
    await Promise.resolve()
    if (this.#content === 'outdated' && this.health !== 'failed') this.#replace(this.#keyframe)
    const isQueued = this.#content !== 'outdated'
    await this.file.last
    if (this.health === 'saved' && isQueued) return
    await new Promise<void>((resolve) => this.#waiting.push(resolve))
  }

  /** Call this every `FLUSH_MS`. */
  flush(nowMs: number): void {
    if (this.file.jobs > 0) this.file.overdue++
    this.#takeDeferred()
    if (this.#isDue(nowMs - this.#beganMs)) this.#replace(this.#keyframe, nowMs)
    else this.file.flush()
  }

  #isDue(ageMs: number): boolean {
    if (this.health === 'failed') return this.file.jobs === 0 && ageMs > RETRY_MS
    if (this.#content === 'inherited') return false
    if (this.#content === 'outdated' || this.#bytes > REWRITE.bytes) return true
    return this.#isIdle ? this.#content === 'ticks' && ageMs > IDLE_MS : ageMs > this.#rewriteMs
  }

  /** Replaces the ticks of a room that does not run by this state. */
  rewrite(state: () => MovingRoom, evenInherited = false): void {
    if (this.#content === 'inherited' && !evenInherited) return
    this.#takeDeferred()
    this.file.flush()
    this.#replace(state)
    this.#rewriteMs = Number.POSITIVE_INFINITY
  }

  /** Takes no more ticks. The file gets what `last` makes of the room's state. If that fails, the old file stays. */
  stop(last?: (keyframe: () => MovingRoom) => MovingRoom): void {
    const keyframe = this.#keyframe
    this.#takeDeferred()
    this.#keyframe = undefined
    this.#recordDeferred = undefined
    this.file.flush()
    if (keyframe !== undefined && last !== undefined) this.rewrite(() => last(keyframe))
  }

  #replace(state: (() => MovingRoom) | undefined, nowMs = this.#folder.disk.clock.now()): void {
    if (state === undefined || this.isSuperseded) return
    const { syncsAll } = this.#folder
    const { room, epoch, staggerMs } = this.#room
    this.#beganMs = nowMs
    let file: Uint8Array
    try {
      const now = state()
      this.level = now.level
      if (now.level !== undefined) this.#levelHash ??= hashLevel(now.level)
      file = packRestartFile({ room, epoch, levelHash: this.#levelHash }, now)
    } catch (error) {
      return this.#failed(error)
    }
    this.#rewriteMs = syncsAll && file.length <= FAILOVER_REWRITE.maxBytes ? FAILOVER_REWRITE.ms : REWRITE.ms
    if (this.#bytes === 0) this.#beganMs -= staggerMs % this.#rewriteMs
    this.#bytes = file.length
    this.#content = 'keyframe'
    if (this.health === 'failed') this.health = 'retrying'
    this.file.replace(file, this.level, () => this.#replaced())
  }

  #replaced(): void {
    this.#onWritten?.()
    this.#onWritten = undefined
    // A later keyframe has failed meanwhile, so this file lacks ticks.
    if (this.health === 'failed') return
    this.health = 'saved'
    for (const resolve of this.#waiting.splice(0)) resolve()
  }

  #failed(error: unknown): void {
    this.health = 'failed'
    // Without a lease, the disk is not at fault. The retry succeeds if the lease returns.
    if (!(error instanceof NoLeaseError) && this.#mayWrite) this.#folder.failed(this, error)
  }
}
