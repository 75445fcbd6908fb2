/** The journals of a simulated shard. It writes them when `RestartJournals` would, but into its machine's memory. */
import type { TickTimer } from '@tickmesh/server/advanced'
import type { RoomEpoch } from '@tickmesh/server/cluster'
import type { JournalStore, StoredJournal } from '../../../../server/src/journal/journal-store.ts'

type Keyframe = StoredJournal['keyframe']
type TickRecord = StoredJournal['records'][number]

export interface JournalFile extends StoredJournal {
  readonly epoch: RoomEpoch
  readonly records: TickRecord[]
}

interface Writing {
  readonly epoch: RoomEpoch
  readonly keyframe: () => Keyframe
  readonly waiting: TickRecord[]
  isResting: boolean
  /** No record can follow the file's keyframe, because it lacks the level, or a rest has begun or ended. */
  isOutdated: boolean
}

/** A real shard writes every 250 ms. One that writes sooner loses no tick in most crashes, so more can be checked. */
const FLUSH_MS = [250, 20]
const MAX_SYNC_MS = 30
const MAX_RECORDS = 100
const written = new WeakSet<Keyframe>()

export const isFromDisk = (keyframe: Keyframe): boolean => written.has(keyframe)

export class JournalDisk implements JournalStore {
  readonly sync: JournalStore['sync']
  readonly #files: Map<string, JournalFile>
  readonly #rooms = new Map<string, Writing>()
  /** The files of rooms that have ended in this process. Only the next process finds them. */
  readonly #ended = new WeakSet<JournalFile>()

  constructor(files: Map<string, JournalFile>, timer: TickTimer, entropy: () => number, isSynced = false) {
    const sync = async (room: string): Promise<void> => {
      await new Promise<void>((resolve) => timer.wakeAt(timer.nowMs() + (entropy() % MAX_SYNC_MS), resolve))
      const writing = this.#rooms.get(room)
      if (writing !== undefined) this.#write(room, writing)
    }
    this.sync = isSynced ? sync : undefined
    this.#files = files
    let flushMs: number | undefined
    const flush = (): void => {
      flushMs ??= FLUSH_MS[entropy() % FLUSH_MS.length] ?? 0
      for (const [room, writing] of this.#rooms) this.#write(room, writing)
      timer.wakeAt(timer.nowMs() + flushMs, flush)
    }
    timer.wakeAt(timer.nowMs(), flush)
  }

  get found(): JournalStore['found'] {
    return [...this.#files].flatMap(([id, file]) =>
      this.#rooms.has(id) || this.#ended.has(file)
        ? []
        : { id, epoch: file.epoch, tick: file.keyframe.tick + file.records.length },
    )
  }

  began(room: string, epoch: RoomEpoch, keyframe: () => Keyframe): void {
    const writing = { epoch, keyframe, waiting: [], isResting: false, isOutdated: true }
    this.#rooms.set(room, writing)
    this.#write(room, writing)
  }

  record(room: string, { tick, journal, session, restsUntil, hasNewLevel }: TickRecord): void {
    const writing = this.#rooms.get(room)
    if (writing === undefined) return
    writing.isOutdated ||= hasNewLevel === true || writing.isResting || restsUntil !== undefined
    writing.isResting = restsUntil !== undefined
    if (!writing.isOutdated) writing.waiting.push({ tick, journal: journal.slice(), session: session.slice() })
  }

  ended(room: string, finished?: Promise<void>): void {
    if (!this.#rooms.delete(room)) return
    if (finished === undefined) return void this.#files.delete(room)
    const file = this.#files.get(room)
    if (file !== undefined) this.#ended.add(file)
    void finished.then(() => this.#files.get(room) === file && this.#files.delete(room))
  }

  shelved(room: string, last?: Keyframe): void {
    const writing = this.#rooms.get(room)
    this.#files.get(room)?.records.push(...(writing?.waiting ?? []))
    if (writing && last) this.#files.set(room, { epoch: writing.epoch, keyframe: structuredClone(last), records: [] })
    this.#rooms.delete(room)
  }

  load(room: string): StoredJournal | undefined {
    return this.#rooms.has(room) ? undefined : this.#files.get(room)
  }

  drop(room: string): void {
    if (!this.#rooms.has(room)) this.#files.delete(room)
  }

  setAside(room: string): string {
    this.drop(room)
    return `${room}.journal.lost`
  }

  #write(room: string, writing: Writing): void {
    const { records = [] } = this.#files.get(room) ?? {}
    records.push(...writing.waiting.splice(0))
    if (!writing.isOutdated && records.length < MAX_RECORDS) return
    const keyframe = structuredClone(writing.keyframe())
    written.add(keyframe)
    writing.isOutdated = false
    this.#files.set(room, { epoch: writing.epoch, keyframe, records: [] })
  }
}
