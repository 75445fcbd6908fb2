/**
 * Resumes the stored rooms of a single server in slices. A room that a client asks for comes first. The others follow in
 * the background, and stay paused until a client comes or all are back, so that they take no time from the rest.
 * A room that does not fit into memory is deferred: it stays stored, keeps its rows, and tries again each second.
 */
import type { IncrementalWork } from '@tickmesh/shared/internal'
import type { ServerRoom } from '../features/server-room.ts'
import type { Store } from '../store/store-api.ts'
import type { TickTimer } from '../tick/tick-timer.ts'
import { type TimeSlicedJob, TimeSlicedJobs } from '../tick/time-sliced-jobs.ts'

export interface Resumed {
  readonly room: ServerRoom
  /** How long the room waits for its players. */
  readonly waitMs: number
}

interface QueueParts {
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
const RENEW_MS = 1_000

export class ResumeQueue {
  readonly #parts: QueueParts
  readonly #timeSlicedJobs: TimeSlicedJobs
  readonly #waiting = new Map<string, IncrementalWork>()
  /** Whether a client has asked for each deferred room. */
  readonly #deferred = new Map<string, boolean>()
  readonly #paused = new Map<string, Resumed>()
  readonly #resumed: ServerRoom[] = []
  readonly #roomOfRun = new Map<string, string>()
  readonly #jobs = new Map<IncrementalWork, Promise<void>>()
  readonly #all = this.#resumeAll()
  #retry: IncrementalWork | undefined
  #count = 0
  #reportedDeferred = -1
  #cancelRenewal = () => {}

  constructor(parts: QueueParts, ids: readonly string[]) {
    this.#parts = parts
    this.#timeSlicedJobs = new TimeSlicedJobs(parts.timer)
    for (const id of ids) {
      this.#waiting.set(id, this.#resume(id))
      if (parts.database !== undefined) for (const run of parts.runsOf(id)) this.#roomOfRun.set(run, id)
    }
    this.#renew()
    void this.#run(this.#all)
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
    return this.#waiting.size === 0 ? undefined : this.#run(this.#all)
  }

  /** The rooms that have not resumed stay stored. */
  stop(): void {
    for (const work of [this.#all, this.#retry, ...this.#waiting.values()]) work?.return()
    this.#clear()
  }

  #clear(): void {
    this.#cancelRenewal()
    for (const map of [this.#waiting, this.#deferred, this.#paused, this.#roomOfRun, this.#jobs]) map.clear()
    this.#resumed.length = 0
  }

  #run(work: IncrementalWork): Promise<void> {
    const start = () => new Promise<TimeSlicedJob<void>>((resolve) => this.#timeSlicedJobs.start(work, resolve))
    const job = this.#jobs.get(work) ?? start().then(({ result }) => result())
    this.#jobs.set(work, job)
    return job
  }

  *#resumeAll(): IncrementalWork {
    yield* this.#parts.finishEnded
    for (const work of this.#waiting.values()) {
      yield* work
      if (this.#waiting.size > 0) yield ROOM_VALUES
    }
    this.#endRound()
  }

  *#retryDeferred(): IncrementalWork {
    for (const [id] of [...this.#deferred].sort(([, a], [, b]) => Number(b) - Number(a))) {
      yield* this.#resume(id)
      this.#unpause(id)
      yield this.#deferred.has(id) ? 1 : ROOM_VALUES
    }
    this.#endRound()
  }

  #endRound(): void {
    for (const id of this.#paused.keys()) this.#unpause(id)
    this.#resumed.length = 0
    this.#jobs.clear()
    if (this.#deferred.size !== this.#reportedDeferred) this.#parts.deferred?.([...this.#deferred.keys()])
    this.#reportedDeferred = this.#deferred.size
    this.#retry = this.#deferred.size > 0 ? this.#retryDeferred() : undefined
    if (this.#retry !== undefined) return
    this.#parts.done(this.#count)
    this.#clear()
  }

  *#resume(id: string): IncrementalWork {
    const resumed = yield* this.#parts.resume(id)
    this.#waiting.delete(id)
    if (resumed === 'waits') return void this.#deferred.set(id, this.#deferred.get(id) === true)
    this.#deferred.delete(id)
    if (resumed === undefined) return
    this.#count++
    resumed.room.seats.reconnecting.cancel()
    this.#paused.set(id, resumed)
    this.#resumed.push(resumed.room)
  }

  #unpause(id: string): void {
    const paused = this.#paused.get(id)
    this.#paused.delete(id)
    if (paused?.room.time.state === 'waiting') paused.room.lifecycle.waitForPlayers(paused.waitMs)
  }

  /** While rooms wait, no seat expires, and no room loses its rows. A room whose row is wanted comes first. */
  #renew(): void {
    const { timer, database } = this.#parts
    const fromMs = timer.nowMs()
    const holdsRows = (id: string) => this.#waiting.has(id) || this.#paused.has(id) || this.#deferred.has(id)
    const runs = [...this.#roomOfRun].flatMap(([run, id]) => (holdsRows(id) ? run : []))
    if (runs.length > 0)
      database?.ask('renew', { runs }, (answer) => {
        for (const { run } of answer.ok ? answer.result.wanted : []) void this.want(this.#roomOfRun.get(run) ?? '')
      })
    this.#cancelRenewal = timer.wakeAt(fromMs + RENEW_MS, () => {
      for (const { seats, time } of this.#resumed)
        if (time.state === 'running') seats.disconnected.extendGrace(timer.nowMs() - fromMs)
      this.#renew()
      if (this.#retry !== undefined) void this.#run(this.#retry)
    })
  }
}
