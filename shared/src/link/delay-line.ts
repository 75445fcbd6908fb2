/**
 * One direction of a simulated network. `Impairment` decides when each message arrives. Messages of the ordered stream
 * never overtake each other. Nothing is delivered during a call of `send`, `after` or `discard`.
 */
import type { Scheduler } from '../time/scheduler.ts'
import { BufferPool } from './buffer-pool.ts'
import { type Impairment, NEVER } from './impairment.ts'
import type { Lane } from './link.ts'

/** Timers can fire too early by this much, because of rounding errors. */
const ROUNDING_MS = 0.001

export interface DelayLineOptions {
  /** True if all messages share one ordered stream, as in a WebSocket. False if only reliable messages are ordered. */
  readonly ordered: boolean
  /** Called for each message that arrives. To keep `bytes` after the call, copy them. */
  readonly deliver: (lane: Lane, bytes: Uint8Array) => void
  readonly pool?: BufferPool
}

/** An entry in the ordered stream: bytes to deliver, or a function that runs after all earlier entries. */
interface Waiting {
  readonly arrivalMs: number
  readonly lane: Lane
  readonly byteLength: number
  readonly buffer: Uint8Array | undefined
  readonly run: (() => void) | undefined
  waits: boolean
  next: Waiting | undefined
}

export class DelayLine {
  readonly model: Impairment
  readonly #scheduler: Scheduler
  readonly #ordered: boolean
  readonly #deliver: (lane: Lane, bytes: Uint8Array) => void
  readonly #pool: BufferPool
  #first: Waiting | undefined
  #last: Waiting | undefined
  #bufferedBytes = 0
  #open = true

  constructor(scheduler: Scheduler, model: Impairment, options: DelayLineOptions) {
    this.model = model
    this.#scheduler = scheduler
    this.#ordered = options.ordered
    this.#deliver = options.deliver
    this.#pool = options.pool ?? new BufferPool()
  }

  /** Memory used by all messages that are on their way. This class does not limit it, so the caller must. */
  get heldBytes(): number {
    return this.#bufferedBytes
  }

  /** Bytes that wait in the simulated queue, or for the end of a freeze. */
  get queuedBytes(): number {
    return Math.ceil(this.model.queuedBytes(this.#scheduler.now()))
  }

  send(lane: Lane, bytes: Uint8Array): void {
    const nowMs = this.#scheduler.now()
    if (this.#ordered || lane === 'reliable') {
      this.#append(this.model.orderedArrival(nowMs, bytes.length), lane, this.#take(bytes), bytes.length, undefined)
      return
    }
    const arrivalMs = this.model.datagramArrival(nowMs, bytes.length)
    if (arrivalMs === NEVER) return
    this.#loose(arrivalMs, lane, bytes)
    const againMs = this.model.duplicateArrival(arrivalMs)
    if (againMs !== NEVER) this.#loose(againMs, lane, bytes)
  }

  /** Calls `run` after the usual delay, and after all earlier messages of the ordered stream have arrived. */
  after(run: () => void): void {
    this.#append(this.model.orderedArrival(this.#scheduler.now(), 0), 'reliable', undefined, 0, run)
  }

  /** Drops everything that is on its way or sent later. */
  discard(): void {
    this.#open = false
  }

  #take(bytes: Uint8Array): Uint8Array {
    const buffer = this.#pool.take(bytes)
    this.#bufferedBytes += buffer.length
    return buffer
  }

  #append(
    arrivalMs: number,
    lane: Lane,
    buffer: Uint8Array | undefined,
    byteLength: number,
    run: (() => void) | undefined,
  ): void {
    const waiting: Waiting = { arrivalMs, lane, byteLength, buffer, run, waits: true, next: undefined }
    if (this.#last === undefined) this.#first = waiting
    else this.#last.next = waiting
    this.#last = waiting
    this.#at(arrivalMs, () => this.#flush(waiting))
  }

  /** Delivers all entries up to `last` in order, even if the timer of a later one fires first. */
  #flush(last: Waiting): void {
    try {
      while (last.waits) {
        const waiting = this.#first ?? last
        waiting.waits = false
        this.#first = waiting.next
        if (this.#first === undefined) this.#last = undefined
        if (waiting.buffer !== undefined) this.#arrive(waiting.lane, waiting.buffer, waiting.byteLength)
        else if (this.#open) waiting.run?.()
      }
    } finally {
      if (last.waits) this.#at(last.arrivalMs, () => this.#flush(last))
    }
  }

  #loose(arrivalMs: number, lane: Lane, bytes: Uint8Array): void {
    const buffer = this.#take(bytes)
    const byteLength = bytes.length
    this.#at(arrivalMs, () => this.#arrive(lane, buffer, byteLength))
  }

  #arrive(lane: Lane, buffer: Uint8Array, byteLength: number): void {
    this.#bufferedBytes -= buffer.length
    try {
      if (this.#open) this.#deliver(lane, buffer.subarray(0, byteLength))
    } finally {
      this.#pool.give(buffer)
    }
  }

  /** Calls `run` at `timeMs`. Waits longer if the timer fires too early, or if the network is frozen at that time. */
  #at(timeMs: number, run: () => void): void {
    this.#scheduler.at(timeMs, () => {
      const nowMs = this.#scheduler.now()
      const dueMs = Math.max(timeMs, this.#open ? this.model.frozenUntil(nowMs) : 0)
      if (dueMs > nowMs + ROUNDING_MS) this.#at(dueMs, run)
      else run()
    })
  }
}
