/**
 * Resumes the stored rooms of a single server in slices. A room that a client asks for does not wait for its turn. The
 * others stay paused until a client comes or all are back, so that they take no time from the rest.
 * A room that does not fit into memory is deferred: it stays stored, keeps its rows, and is queued again each second.
 */
import type { IncrementalWork } from '@tickmesh/shared/internal'
import type { ServerRoom } from '../features/server-room.ts'
import type { Store } from '../store/store-api.ts'
import type { TickTimer } from '../tick/tick-timer.ts'
import { type TimeSlicedJob, TimeSlicedJobs } from '../tick/time-sliced-jobs.ts'
import { HeldRows, RENEW_MS } from './held-rows.ts'
import { ResumeQueue } from './resume-queue.ts'

export interface Resumed {
  readonly room: ServerRoom
  /** How long the room waits for its players. */
  readonly waitMs: number
}

interface ResumingParts {
  readonly timer: TickTimer
  readonly database?: Store | undefined
  /** The database runs that hold a stored room's rows. */
  runsOf(id: string): string[]
  /** Must not throw. */
  resume(id: string): IncrementalWork<Resumed | 'waits' | undefined>
  /** Comes first, because an ended match may hold rows that new rooms need. */
  readonly finishEnded: IncrementalWork
  /** Called when all other rooms have resumed, and again whenever fewer wait. */
  deferred?(ids: readonly string[]): void
  done(resumed: number): void
}

/** Building a room costs about as much as handling this many values in other long work. */
const ROOM_VALUES = 65_536

export class ResumingRooms {
  readonly #parts: ResumingParts
  readonly #timeSlicedJobs: TimeSlicedJobs
  readonly #queue = new ResumeQueue<string>()
  readonly #waiting = new Map<string, IncrementalWork>()
  /** Whether a client has asked for each deferred room. */
  readonly #deferred = new Map<string, boolean>()
  readonly #paused = new Map<string, Resumed>()
  readonly #resumed: ServerRoom[] = []
  readonly #rows = new HeldRows((id) => this.#waiting.has(id) || this.#paused.has(id) || this.#deferred.has(id))
  readonly #jobs = new Map<IncrementalWork, Promise<void>>()
  #round = this.#resumeQueued()
  #count = 0
  #reportedDeferred = -1
  #cancelRenewal = () => {}

  constructor(parts: ResumingParts, ids: readonly string[]) {
    this.#parts = parts
    this.#timeSlicedJobs = new TimeSlicedJobs(parts.timer)
    for (const id of ids) {
      this.#waiting.set(id, this.#resume(id))
      this.#queue.add(id, id)
      const runs = parts.database === undefined ? [] : parts.runsOf(id)
      this.#rows.hold(id, () => runs)
    }
    this.#renew(parts.timer.nowMs())
    void this.#run(this.#round)
  }

  /** Resolves when the room has resumed, or is deferred or given up. Undefined if that is so already. */
  want(id: string): Promise<void> | undefined {
    if (this.#deferred.has(id)) this.#deferred.set(id, true)
    const work = this.#waiting.get(id)
    return work === undefined ? void this.#unpause(id) : this.#run(work).then(() => this.#unpause(id))
  }

  /** Whether this room waits for memory, or without an id, whether any does. */
  isDeferred(id?: string): boolean {
    return id === undefined ? this.#deferred.size > 0 : this.#deferred.has(id)
  }

  /** Like `want`, for all rooms. */
  wantAll(): Promise<void> | undefined {
    return this.#waiting.size === 0 ? undefined : this.#run(this.#round)
  }

  /** The rooms that have not resumed stay stored. */
  stop(): void {
    for (const work of [this.#round, ...this.#waiting.values()]) work.return()
    this.#clear()
  }

  #clear(): void {
    this.#cancelRenewal()
    for (const map of [this.#queue, this.#waiting, this.#deferred, this.#paused, this.#jobs]) map.clear()
    this.#resumed.length = 0
  }

  #run(work: IncrementalWork): Promise<void> {
    const start = () => new Promise<TimeSlicedJob<void>>((resolve) => this.#timeSlicedJobs.start(work, resolve))
    return this.#jobs.getOrInsertComputed(work, () => start().then(({ result }) => result()))
  }

  *#resumeQueued(): IncrementalWork {
    for (const [id, isWanted] of this.#deferred) this.#queue.add(id, id, isWanted)
    yield* this.#parts.finishEnded
    for (let id = this.#queue.take(); id !== undefined; id = this.#queue.take()) {
      yield* this.#waiting.get(id) ?? this.#resume(id)
      if (this.#queue.size > 0) yield this.#deferred.has(id) ? 1 : ROOM_VALUES
    }
    this.#endRound()
  }

  #endRound(): void {
    for (const id of this.#paused.keys()) this.#unpause(id)
    this.#resumed.length = 0
    this.#jobs.clear()
    if (this.#deferred.size !== this.#reportedDeferred) this.#parts.deferred?.([...this.#deferred.keys()])
    this.#reportedDeferred = this.#deferred.size
    this.#round = this.#resumeQueued()
    if (this.#deferred.size > 0) return
    this.#parts.done(this.#count)
    this.#clear()
  }

  *#resume(id: string): IncrementalWork {
    const resumed = yield* this.#parts.resume(id)
    this.#waiting.delete(id)
    this.#queue.delete(id)
    if (resumed === 'waits') return void this.#deferred.set(id, this.#deferred.get(id) === true)
    const wasDeferred = this.#deferred.delete(id)
    if (resumed === undefined) return
    this.#count++
    resumed.room.seats.reconnecting.cancel()
    this.#paused.set(id, resumed)
    this.#resumed.push(resumed.room)
    if (wasDeferred) this.#unpause(id)
  }

  #unpause(id: string): void {
    const paused = this.#paused.get(id)
    this.#paused.delete(id)
    if (paused?.room.time.state === 'waiting') paused.room.lifecycle.waitForPlayers(paused.waitMs)
  }

  /** While rooms wait, no seat expires, and no room loses its rows. A room whose row is wanted comes first. */
  #renew(dueMs: number): void {
    const { timer, database } = this.#parts
    // The timer may be early.
    const fromMs = Math.max(dueMs, timer.nowMs())
    this.#rows.renew(fromMs, database, (id) => void this.want(id))
    this.#cancelRenewal = timer.wakeAt(fromMs + RENEW_MS, () => {
      for (const { seats, time } of this.#resumed)
        if (time.state === 'running') seats.disconnected.extendGrace(timer.nowMs() - fromMs)
      this.#renew(fromMs + RENEW_MS)
      void this.#run(this.#round)
    })
  }
}
