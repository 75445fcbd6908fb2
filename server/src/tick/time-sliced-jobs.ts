/**
 * Runs work that grows with the size of a world or level in short slices, so that ticks and sockets get their turns in
 * between. The first slice runs at once, and is all that a small world needs. After that, the jobs take turns.
 */
import type { IncrementalWork } from '@tickmesh/shared/internal'
import type { TickTimer } from './tick-timer.ts'

/** A slice ends after this time, or after so many values. In virtual time, only the values count. */
const SLICE_MS = 2
const SLICE_VALUES = 262_144
/** Slices begin at least this far apart. So in virtual time, too, ticks run between them. */
const PACE_MS = 1
/** A slice that is late gets one more length for each `LATE_MS`. So work has a fifth of the time of an overloaded process. */
const LATE_MS = 4 * SLICE_MS
const MAX_LENGTHS = 25

export class TimeSlicedJob<Result = unknown> {
  isDone = false
  /** Returns the result of the work, or throws its error. Call this when the job is done. */
  result: () => Result = () => {
    throw new Error('the job is not done')
  }
  readonly #work: IncrementalWork<Result>
  readonly #onDone: (job: TimeSlicedJob<Result>) => void

  constructor(work: IncrementalWork<Result>, onDone: (job: TimeSlicedJob<Result>) => void) {
    this.#work = work
    this.#onDone = onDone
  }

  /** Drops the rest of the work. Nobody is called. */
  cancel(): void {
    this.isDone = true
  }

  /** Returns how many values the step has handled. */
  step(): number {
    try {
      const { done, value } = this.#work.next()
      if (done !== true) return value
      this.result = () => value
    } catch (error) {
      this.result = () => {
        throw error
      }
    }
    this.isDone = true
    this.#onDone(this)
    return 0
  }
}

export class TimeSlicedJobs {
  readonly #timer: TickTimer
  /** The job whose turn is next comes first. */
  readonly #jobs: Pick<TimeSlicedJob, 'isDone' | 'step'>[] = []
  #cancelWake: (() => void) | undefined
  #lengths = 1

  constructor(timer: TickTimer) {
    this.#timer = timer
  }

  /** `onDone` may be called before this returns. */
  start<Result>(
    work: IncrementalWork<Result>,
    onDone: (job: TimeSlicedJob<Result>) => void = () => {},
  ): TimeSlicedJob<Result> {
    const job = new TimeSlicedJob(work, onDone)
    this.#slice(job, this.#lengths)
    return job
  }

  /** Does all work now, and later work at once. Call this when the server stops, so that no last save has to wait. */
  hurry(): void {
    this.#lengths = Number.POSITIVE_INFINITY
    this.#cancelWake?.()
    for (const job of this.#jobs.splice(0)) this.#slice(job, this.#lengths)
  }

  #slice(job: Pick<TimeSlicedJob, 'isDone' | 'step'>, lengths: number): void {
    const startMs = this.#timer.nowMs()
    for (let values = 0; !job.isDone && values < lengths * SLICE_VALUES;) {
      values += job.step()
      if (this.#timer.nowMs() - startMs >= lengths * SLICE_MS) break
    }
    if (!job.isDone) this.#jobs.push(job)
    if (this.#jobs.length === 0 || this.#cancelWake !== undefined || this.#lengths > 1) return
    const dueMs = Math.max(startMs + PACE_MS, this.#timer.nowMs())
    this.#cancelWake = this.#timer.wakeAt(dueMs, () => this.#goOn(this.#timer.nowMs() - dueMs), false, true)
  }

  #goOn(lateMs: number): void {
    this.#cancelWake = undefined
    const job = this.#jobs.shift()
    if (job !== undefined) this.#slice(job, Math.min(MAX_LENGTHS, Math.max(1, lateMs / LATE_MS)))
  }
}
