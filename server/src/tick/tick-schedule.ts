/**
 * The schedule of one room: when its ticks are due, and when the tick loop has to wake up for it.
 *
 * Tick n is due at `tickZeroMs + n * 1000 / rate`. No tick runs before it is due, and only idle periods leave any out. If the room is
 * too far behind to catch up, all its later ticks are postponed.
 */
import { batchEndOf } from './tick-batch-end.ts'

/**
 * A room may catch up with this much lost time, by running its overdue ticks in a row. If more are overdue, its schedule
 * is postponed.
 */
const CATCH_UP_MS = 60
/** Rooms with a low tick rate may run this many overdue ticks in a row, even if that is more than `CATCH_UP_MS`. */
const CATCH_UP_TICKS = 4
/** An empty room may wait this long for the next tick of a played room, and has that much more time to catch up. */
export const EMPTY_PATIENCE_MS = 50
const NO_TURN = -1

/** The schedule of a room that has already run, perhaps on another shard. */
export interface Timeline {
  /** When tick 0 was due, in ms on the timer's clock. */
  readonly tickZeroMs: number
  readonly nextTick: number
}

export class TickSchedule {
  readonly rate: number
  nextTick: number
  /** When the next tick should run: when it is due, or the last tick of its batch. */
  #nextDueMs = 0
  /** When the loop has to wake up for this room next, on the timer's clock. */
  wakeMs = 0
  /** When tick 0 was due, in ms on the timer's clock. If the schedule is postponed, this time moves with it. */
  tickZeroMs = 0
  /** By how many ticks the schedule was postponed in total. */
  skippedTicks = 0
  /** How long the last tick took. */
  tickMs = 0
  /** True from `markEmpty` until `markActive`. */
  isEmpty = false
  /** The last tick before the room's idle period; -1: it is not idle. */
  idleTick = -1
  /** True from the early end of an idle period until the room's next tick. */
  isJustWoken = false
  /** Ticks wait for the next multiple of this number, and run together. */
  batchTicks = 1
  hasRun = false
  /** Ticks do not count as late before this time, because the room was empty until then. */
  #excusedMs = Number.NEGATIVE_INFINITY
  #dozingTicks = 1
  /** An empty room keeps its place in the queue until it has run this tick. */
  #turnEndTick = NO_TURN
  readonly #intervalMs: number

  constructor(rate: number, { tickZeroMs, nextTick }: Timeline) {
    this.rate = rate
    this.#intervalMs = 1000 / rate
    this.tickZeroMs = tickZeroMs
    this.nextTick = nextTick
    this.plan(nextTick)
  }

  dueMs(tick: number): number {
    return this.tickZeroMs + (tick * 1000) / this.rate
  }

  newestDueTick(nowMs: number): number {
    // At the very moment of a tick, the division alone may be off by one.
    const nearest = Math.round((nowMs - this.tickZeroMs) / this.#intervalMs)
    return this.dueMs(nearest) <= nowMs ? nearest : nearest - 1
  }

  /** Sets which tick runs next, and when the loop has to wake up for it. */
  plan(nextTick: number): void {
    this.nextTick = nextTick
    this.#nextDueMs = this.dueMs(batchEndOf(this.nextTick, this.batchTicks))
    if (!this.isEmpty || this.idleTick >= 0) this.wakeMs = this.#nextDueMs
    else if (nextTick > this.#turnEndTick) this.wakeMs = this.dueMs(nextTick + this.#dozingTicks - 1)
  }

  /** How late the next tick is if it starts now. */
  lateMs(nowMs: number): number {
    return Math.max(0, nowMs - Math.max(this.#nextDueMs, this.#excusedMs))
  }

  /** Call this before a tick. Postpones the schedule if the room cannot catch up, and returns by how many ticks. */
  skipOverdue(nowMs: number): number {
    const { isEmpty, rate } = this
    if (isEmpty && this.nextTick <= this.#turnEndTick) return 0
    const waitedMs = isEmpty ? nowMs - this.wakeMs - EMPTY_PATIENCE_MS : this.lateMs(nowMs)
    const max = Math.max(CATCH_UP_TICKS, Math.ceil((rate * CATCH_UP_MS) / 1000))
    const overdue = Math.floor(waitedMs / this.#intervalMs) + 1 - max
    const skipped = overdue > 0 ? this.#postpone(overdue) : 0
    // Ticks in a row find the room in the CPU's cache. The turn ends, so that a slow room cannot keep the others out.
    if (isEmpty) this.#turnEndTick = this.newestDueTick(nowMs)
    return skipped
  }

  /**
   * Postpones by at least `minTicks`, and returns by how many. A room that batches its ticks moves by whole batches, and
   * so keeps its slot. Otherwise one stall would push the batches of all rooms together.
   */
  #postpone(minTicks: number): number {
    const ticks = batchEndOf(minTicks, this.batchTicks)
    this.skippedTicks += ticks
    this.tickZeroMs += ticks * this.#intervalMs
    this.#nextDueMs = this.dueMs(batchEndOf(this.nextTick, this.batchTicks))
    return ticks
  }

  /** Postpones the schedule just enough that the next tick or batch is due after now. Returns by how many ticks. */
  shiftTo(nowMs: number): number {
    const skipped = this.#postpone(Math.max(0, Math.floor((nowMs - this.#nextDueMs) / this.#intervalMs) + 1))
    this.#excusedMs = Number.NEGATIVE_INFINITY
    this.replan()
    return skipped
  }

  /** Call this after a change of the state. An empty room gives up its turn. */
  replan(): void {
    this.#turnEndTick = NO_TURN
    this.plan(this.nextTick)
  }

  /** Returns false if the room already dozes in this way. */
  markEmpty(ticks: number): boolean {
    if (this.isEmpty && this.#dozingTicks === ticks) return false
    this.isEmpty = true
    this.#dozingTicks = ticks
    this.replan()
    return true
  }

  /** Returns how many ticks a starved room loses. It loses them now, before a welcome tells a client the schedule. */
  markActive(nowMs: number, isPaused: boolean): number {
    this.replan()
    const skipped = isPaused ? 0 : this.skipOverdue(nowMs)
    if (!isPaused) this.#excusedMs = nowMs
    this.isEmpty = false
    this.replan()
    return skipped
  }
}
