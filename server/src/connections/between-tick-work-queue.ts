/**
 * Runs slow work that clients cause, such as creating a WebRTC peer, in the gaps between ticks. Jobs wait in a bounded
 * queue, in which addresses take turns.
 */
import type { TickTimer } from '../tick/tick-timer.ts'

export interface BackgroundWorkOptions {
  /**
   * A job starts only this long before the next tick, in ms; 4 by default. Choose the longest time that a job may take.
   */
  readonly gapMs?: number
  /** If the ticks leave no time for jobs, one job runs anyway each time this many ms have passed; 100 by default. */
  readonly patienceMs?: number
  /** How many jobs of one address may wait; 8 by default. */
  readonly maxPerAddress?: number
  /** How many jobs of all addresses together may wait; 256 by default. */
  readonly maxWaiting?: number
}

/** While the ticks leave no time for jobs, the queue of jobs is checked at least this often, in ms. */
const PAUSE_MS = 10

interface Waiting {
  readonly sinceMs: number
  readonly go: () => void
}

export class BetweenTickWorkQueue {
  readonly #timer: TickTimer
  readonly #nextTickMs: () => number
  readonly #options: Required<BackgroundWorkOptions>
  /** The waiting jobs of each address. The address whose turn is next comes first. */
  readonly #queues = new Map<string, Waiting[]>()
  #waiting = 0
  #busyUntilMs = Number.NEGATIVE_INFINITY
  #doneMs = Number.NEGATIVE_INFINITY
  #planned = false

  /** `nextTickMs` returns when the next tick of any room is due. */
  constructor(timer: TickTimer, nextTickMs: () => number, options: BackgroundWorkOptions = {}) {
    this.#timer = timer
    this.#options = { gapMs: 4, patienceMs: 100, maxPerAddress: 8, maxWaiting: 256, ...options }
    this.#nextTickMs = nextTickMs
  }

  get waiting(): number {
    return this.#waiting
  }

  /**
   * Runs `go` now if there is enough time before the next tick and no other job waits. Otherwise runs it later. If too
   * many jobs wait, returns false and never calls `go`.
   */
  when(address: string, go: () => void): boolean {
    const nowMs = this.#timer.nowMs()
    if (this.#waiting === 0 && this.#hasTime(nowMs)) {
      this.#do(go, nowMs)
      return true
    }
    const queue = this.#queues.get(address) ?? []
    if (queue.length >= this.#options.maxPerAddress || this.#waiting >= this.#options.maxWaiting) return false
    queue.push({ sinceMs: nowMs, go })
    this.#queues.set(address, queue)
    this.#waiting++
    this.#plan(nowMs)
    return true
  }

  #hasTime(nowMs: number): boolean {
    return nowMs >= this.#busyUntilMs && this.#nextTickMs() - nowMs >= this.#options.gapMs
  }

  #do(go: () => void, nowMs: number): void {
    // At most one job per millisecond, because the process has other work, too.
    this.#busyUntilMs = nowMs + 1
    this.#doneMs = nowMs
    go()
  }

  #plan(nowMs: number): void {
    if (this.#planned) return
    this.#planned = true
    // Check again after 1 ms. If there is no time before the next tick, check right after that tick instead, or after
    // `PAUSE_MS` if that is earlier.
    const nextMs = this.#nextTickMs()
    const lookMs =
      nextMs - nowMs >= this.#options.gapMs ? nowMs + 1 : Math.max(nowMs, Math.min(nextMs, nowMs + PAUSE_MS)) + 0.5
    this.#timer.wakeAt(Math.max(lookMs, this.#busyUntilMs), () => this.#look())
  }

  #look(): void {
    this.#planned = false
    const nowMs = this.#timer.nowMs()
    const [address, queue] = this.#queues.entries().next().value ?? []
    const first = queue?.[0]
    if (address === undefined || queue === undefined || first === undefined) return
    const isLong =
      nowMs - Math.max(first.sinceMs, this.#doneMs) >= this.#options.patienceMs && nowMs >= this.#busyUntilMs
    try {
      if (!this.#hasTime(nowMs) && !isLong) return
      queue.shift()
      this.#waiting--
      // The address goes to the end of the line.
      this.#queues.delete(address)
      if (queue.length > 0) this.#queues.set(address, queue)
      this.#do(first.go, nowMs)
    } finally {
      // Even if this job threw an error, the waiting jobs must run.
      if (this.#waiting > 0) this.#plan(this.#timer.nowMs())
    }
  }
}
