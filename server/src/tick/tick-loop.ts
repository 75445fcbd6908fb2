/**
 * Runs the ticks of all rooms of a process, each room at its own rate.
 *
 * Tick n of a room is due at `tickZeroMs + n * 1000 / rate`. No tick runs before it is due, and none is left out. If a
 * room is too far behind to catch up, all its later ticks are postponed.
 */
import { NetError } from '@tickmesh/shared'
import { LogHistogram } from './log-histogram.ts'
import { mainRoom } from './main-room.ts'
import type { TickTimer } from './tick-timer.ts'
import { phaseInWidestGap } from './widest-gap.ts'

export interface TickedRoom {
  /** Runs one tick, which starts `lateMs` after it was due. */
  tick(tick: number, lateMs: number): void
  /**
   * Called when the room was too far behind to catch up, so that its schedule was postponed. The next tick and all
   * later ones are due `skippedTicks` intervals later than planned.
   */
  timelineShifted(skippedTicks: number): void
  /** Called when the loop has stopped the ticks of all rooms. The loop calls `released` when they continue. */
  ticksPaused?(): void
  /**
   * Called when the ticks of all rooms continue after a pause of `heldMs`. No tick is skipped: all later ones are
   * postponed.
   */
  released?(heldMs: number): void
}

/**
 * A room may catch up with this much lost time, by running its overdue ticks in a row. If more are overdue, its schedule
 * is postponed.
 */
const CATCH_UP_MS = 60
/**
 * After running ticks for this long, the loop pauses, so that the process can handle network messages, even if more
 * ticks are due.
 */
const MAX_RUN_MS = 8
/** Ticks that take at least this long are reported to `onLongTick`. */
const LONG_TICK_MS = 100
/** Of a longer pause, no more skipped ticks than this are counted as late. */
const MAX_SKIPPED_COUNTED = 1_000
/** Rooms with a low tick rate may run this many overdue ticks in a row, even if that is more than `CATCH_UP_MS`. */
const CATCH_UP_TICKS = 4
/** A dozing room is due this long after a room that is awake. Both then run in one wake-up, the awake room first. */
const BEHIND_MS = 0.001

/** A wake-up this shortly before the main room's tick is urgent too, because if it is late, it delays that tick. */
const NEAR_MAIN_MS = 1.5
/** How often the loop looks for its main room. */
const CHOOSE_MAIN_MS = 500

export interface TickLoopOptions {
  /** How many players are connected to a room. Without this function, the loop has no main room. */
  readonly playersOf?: ((room: TickedRoom) => number) | undefined
  /** Called when a room's `tick` has thrown an error. The loop has already removed the room. */
  readonly onFailure: (room: TickedRoom, error: unknown) => void
  /** Called after a tick that took so long that the whole process stood still. */
  readonly onLongTick?: ((room: TickedRoom, durationMs: number) => void) | undefined
  /**
   * Asked before each tick whether ticks may run. If it returns false, the ticks of all rooms stop until `release` is
   * called. Without this function, ticks may always run.
   */
  readonly mayRun?: (() => boolean) | undefined
  /** Called when the ticks of all rooms have stopped. They continue after `release`. */
  readonly onPaused?: (() => void) | undefined
}

/** The schedule of a room that has already run, perhaps on another shard. */
export interface Timeline {
  /** When tick 0 was due, in ms on the timer's clock. */
  readonly tickZeroMs: number
  readonly nextTick: number
}

/** The schedule of one room. */
class Entry {
  readonly room: TickedRoom
  readonly rate: number
  nextTick: number
  nextDueMs = 0
  /** When the loop has to wake up for this room next, on the timer's clock. */
  wakeMs = 0
  /** Ticks do not count as late before this time, because a dozing room delays them on purpose. */
  excusedMs = Number.NEGATIVE_INFINITY
  /** When tick 0 was due, in ms on the timer's clock. If the schedule is postponed, this time moves with it. */
  tickZeroMs = 0
  /** By how many ticks the schedule was postponed in total. */
  skippedTicks = 0
  removed = false
  paused = false
  #dozingTicks = 1
  readonly #intervalMs: number
  readonly #timer: TickTimer
  readonly #place: (entry: Entry) => boolean

  /**
   * `place` is called when `wakeMs`, `paused` or `removed` has changed. It returns false if the ticks of all rooms are
   * stopped.
   */
  constructor(
    room: TickedRoom,
    rate: number,
    { tickZeroMs, nextTick }: Timeline,
    timer: TickTimer,
    place: (entry: Entry) => boolean,
  ) {
    this.room = room
    this.rate = rate
    this.#intervalMs = 1000 / rate
    this.tickZeroMs = tickZeroMs
    this.nextTick = nextTick
    this.#timer = timer
    this.#place = place
    this.plan(nextTick, timer.nowMs())
  }

  dueMs(tick: number): number {
    return this.tickZeroMs + (tick * 1000) / this.rate
  }

  /** Sets which tick runs next, and when the loop has to wake up for it. */
  plan(nextTick: number, nowMs: number): void {
    this.nextTick = nextTick
    this.nextDueMs = this.dueMs(nextTick)
    this.wakeMs = this.nextDueMs
    if (this.#dozingTicks > 1 && this.nextDueMs > nowMs) {
      this.wakeMs = this.dueMs(nextTick + this.#dozingTicks - 1)
      this.excusedMs = this.wakeMs
    }
  }

  postpone(ticks: number): void {
    this.skippedTicks += ticks
    this.tickZeroMs += ticks * this.#intervalMs
  }

  /**
   * Postpones the schedule by whole ticks, so that the next tick is due within one interval from now. Returns the
   * number of ticks.
   */
  shiftTo(nowMs: number): number {
    const skipped = Math.max(0, Math.floor((nowMs - this.nextDueMs) / this.#intervalMs) + 1)
    this.postpone(skipped)
    this.excusedMs = Number.NEGATIVE_INFINITY
    this.plan(this.nextTick, nowMs)
    return skipped
  }

  /**
   * Saves wake-ups for a room that nobody watches. The room runs its ticks in groups of `ticks`, at the time when the
   * last tick of the group is due. The earlier ticks do not count as late.
   */
  doze(ticks: number): void {
    if (this.removed || this.#dozingTicks === ticks) return
    this.#dozingTicks = ticks
    if (this.paused) return
    const nowMs = this.#timer.nowMs()
    this.excusedMs = Math.min(this.excusedMs, nowMs)
    this.plan(this.nextTick, nowMs)
    this.#place(this)
  }

  /** Ends `doze`: each tick runs when it is due again. Overdue ticks run at once. */
  rouse(): void {
    this.doze(1)
  }

  /** Stops this room's ticks until `open` is called. This may be called from inside `tick`. */
  pause(): void {
    if (this.removed || this.paused) return
    this.paused = true
    this.#place(this)
  }

  /**
   * Postpones the schedule of a paused room, so that its next tick is due within one interval from now. The room stays
   * paused.
   */
  shift(): void {
    if (this.paused) this.shiftTo(this.#timer.nowMs())
  }

  /**
   * Continues the ticks of a paused room. If `shift` is true, the next tick is due within one interval from now.
   * Otherwise it is due at its planned time. Returns by how many ticks the schedule was postponed.
   */
  open(shift: boolean): number {
    if (this.removed || !this.paused) return 0
    this.paused = false
    const nowMs = this.#timer.nowMs()
    const skipped = shift ? this.shiftTo(nowMs) : 0
    this.plan(this.nextTick, nowMs)
    if (!this.#place(this)) this.room.ticksPaused?.()
    return skipped
  }

  /** Removes the room from the loop. This may be called from inside `tick`, and more than once. */
  remove(): void {
    if (this.removed) return
    this.removed = true
    if (!this.paused) this.#place(this)
  }
}

/** What a room uses of its schedule. */
export type TickHandle = Readonly<
  Pick<
    Entry,
    'rate' | 'tickZeroMs' | 'skippedTicks' | 'dueMs' | 'doze' | 'rouse' | 'pause' | 'shift' | 'open' | 'remove'
  >
>

export class TickLoop {
  /** Number of ticks that ran since the start or the last `resetLateness`. */
  ticks = 0
  /** How late ticks started, in all rooms. Also counts the ticks that were skipped. */
  readonly lateness = new LogHistogram()
  /** How long ticks took, in all rooms. */
  readonly durations = new LogHistogram()
  readonly #timer: TickTimer
  readonly #options: TickLoopOptions
  /** A binary heap, ordered by when the loop has to wake up for each room. The room that comes next is at index 0. */
  readonly #heap: Entry[] = []
  #cancelWake: (() => void) | undefined
  #wakeMs = Number.POSITIVE_INFINITY
  #running = false
  /** The room that ran last, of those that do not doze. */
  #awake: Entry | undefined
  /** The room whose ticks matter most. See `mainRoom`. */
  #main: Entry | undefined
  #chooseMainMs = Number.NEGATIVE_INFINITY
  /** Since when the ticks of all rooms are stopped; undefined if they run. */
  #pausedMs: number | undefined
  readonly #onWake = (): void => this.#run()
  readonly #onChange = (entry: Entry): boolean => this.#place(entry)

  constructor(timer: TickTimer, options: TickLoopOptions) {
    this.#timer = timer
    this.#options = options
  }

  /**
   * Stops the ticks of all rooms until `release` is called. Rooms can still be added and removed. Does nothing if the
   * ticks are already stopped.
   */
  pause(): void {
    if (this.#pausedMs !== undefined) return
    this.#pausedMs = this.#timer.nowMs()
    this.#arm()
    for (const { room } of [...this.#heap]) room.ticksPaused?.()
    this.#options.onPaused?.()
  }

  /**
   * Continues the ticks of all rooms where they stopped. Postpones the schedules of rooms whose next tick is overdue,
   * so that they do not have to catch up. Does nothing if the ticks are not stopped.
   */
  release(): void {
    const pausedMs = this.#pausedMs
    if (pausedMs === undefined) return
    this.#pausedMs = undefined
    const nowMs = this.#timer.nowMs()
    const heap = this.#heap
    for (const entry of heap) entry.shiftTo(nowMs)
    // A sorted array is a valid heap.
    heap.sort((a, b) => a.wakeMs - b.wakeMs)
    for (const { room } of [...heap]) room.released?.(nowMs - pausedMs)
    this.#arm()
  }

  resetLateness(): void {
    this.ticks = 0
    this.lateness.reset()
  }

  /** When the next tick will run, on the timer's clock. Infinite if there are no rooms, or if ticks are stopped. */
  get nextTickMs(): number {
    return this.#pausedMs === undefined ? (this.#heap[0]?.wakeMs ?? Number.POSITIVE_INFINITY) : Number.POSITIVE_INFINITY
  }

  /**
   * Runs `room` at `rate` ticks per second. The first tick comes within one interval, in the middle of the widest gap
   * between the ticks of other rooms. If all gaps are too narrow for another wake-up, the room ticks at the same moment
   * as some other rooms.
   */
  add(room: TickedRoom, rate: number, firstTick = 1): TickHandle {
    if (!(rate > 0 && rate <= 1000)) {
      throw new NetError(
        'BAD_ARGUMENT',
        `a tick rate of ${rate} is not possible.`,
        'Choose 1 to 1000 ticks per second.',
      )
    }
    const nowMs = this.#timer.nowMs()
    const awake = this.#heap.filter((entry) => !isAsleep(entry))
    const firstDueMs = nowMs + phaseInWidestGap(awake, nowMs, 1000 / rate, this.#main)
    const timeline = { tickZeroMs: firstDueMs - (firstTick * 1000) / rate, nextTick: firstTick }
    const entry = new Entry(room, rate, timeline, this.#timer, this.#onChange)
    this.#place(entry)
    return entry
  }

  /** Adds a room that already has a schedule. The room is paused until `open` is called. */
  addPaused(room: TickedRoom, rate: number, timeline: Timeline): TickHandle {
    const entry = new Entry(room, rate, timeline, this.#timer, this.#onChange)
    entry.paused = true
    return entry
  }

  #run(): void {
    const { mayRun, onLongTick } = this.#options
    this.#wakeMs = Number.POSITIVE_INFINITY
    this.#cancelWake = undefined
    this.#running = true
    let nowMs = this.#timer.nowMs()
    const untilMs = nowMs + MAX_RUN_MS
    if (nowMs >= this.#chooseMainMs) this.#chooseMain(nowMs)
    for (;;) {
      const entry = this.#heap[0]
      if (entry === undefined || entry.wakeMs > nowMs || nowMs > untilMs || this.#pausedMs !== undefined) break
      if (mayRun?.() === false) {
        this.pause()
        break
      }
      this.#runTick(entry, nowMs)
      const endMs = this.#timer.nowMs()
      this.durations.record(endMs - nowMs)
      if (endMs - nowMs >= LONG_TICK_MS) onLongTick?.(entry.room, endMs - nowMs)
      nowMs = endMs
    }
    this.#running = false
    this.#arm()
  }

  #chooseMain(nowMs: number): void {
    const { playersOf } = this.#options
    this.#chooseMainMs = nowMs + CHOOSE_MAIN_MS
    if (playersOf !== undefined) this.#main = mainRoom(this.#heap, playersOf)
  }

  #runTick(entry: Entry, nowMs: number): void {
    const { rate, nextTick: tick } = entry
    const intervalMs = 1000 / rate
    const due = Math.floor((nowMs - Math.max(entry.nextDueMs, entry.excusedMs)) / intervalMs) + 1
    const most = Math.max(CATCH_UP_TICKS, Math.ceil((rate * CATCH_UP_MS) / 1000))
    const skipped = Math.max(0, due - most)
    if (skipped > 0) entry.postpone(skipped)
    const lateMs = Math.max(0, nowMs - Math.max(entry.dueMs(tick), entry.excusedMs))
    this.ticks++
    this.lateness.record(lateMs)
    // The skipped ticks never ran, but players missed them. So they count with the time by which they were late.
    for (let n = 1; n <= skipped && n <= MAX_SKIPPED_COUNTED; n++) this.lateness.record(lateMs + n * intervalMs)
    entry.plan(tick + 1, nowMs)
    if (isAsleep(entry)) waitBehind(entry, this.#awake)
    else if (entry.nextDueMs > nowMs) this.#awake = entry
    siftDown(this.#heap, 0)
    try {
      if (skipped > 0) entry.room.timelineShifted(skipped)
      if (!entry.removed) entry.room.tick(tick, lateMs)
    } catch (error) {
      entry.remove()
      this.#options.onFailure(entry.room, error)
    }
  }

  #arm(): void {
    const dueMs = this.nextTickMs
    if (this.#running || dueMs === this.#wakeMs) return
    this.#cancelWake?.()
    this.#wakeMs = dueMs
    const isUrgent = this.#main !== undefined && this.#main.wakeMs - dueMs < NEAR_MAIN_MS
    this.#cancelWake =
      dueMs === Number.POSITIVE_INFINITY ? undefined : this.#timer.wakeAt(dueMs, this.#onWake, isUrgent)
  }

  /**
   * Moves an entry to its place in the heap, or takes it out if the room is paused or removed. Returns false if the
   * ticks of all rooms are stopped.
   */
  #place(entry: Entry): boolean {
    const heap = this.#heap
    if (isAsleep(entry)) waitBehind(entry, this.#awake)
    let at = heap.indexOf(entry)
    if (at < 0) at = heap.push(entry) - 1
    if (entry.paused || entry.removed) {
      if (entry === this.#awake) this.#awake = undefined
      if (entry === this.#main) this.#main = undefined
      const last = heap.pop()
      if (last !== undefined && last !== entry) heap[at] = last
    }
    siftUp(heap, at)
    siftDown(heap, at)
    this.#arm()
    return this.#pausedMs === undefined
  }
}

/** True while a dozing room waits for its next group of ticks. */
function isAsleep({ wakeMs, nextDueMs }: Entry): boolean {
  return wakeMs > nextDueMs
}

/**
 * Lets a dozing room wait for the next tick of a room that is awake, and run right after it. So its group of ticks
 * needs no wake-up of its own, and does not run just before that tick. Its sleep becomes twice as long at most.
 */
function waitBehind(dozing: Entry, awake: Entry | undefined): void {
  if (awake === undefined || isAsleep(awake)) return
  const { wakeMs, nextDueMs } = dozing
  const tick = Math.ceil(((wakeMs - BEHIND_MS - awake.tickZeroMs) * awake.rate) / 1000)
  const behindMs = awake.dueMs(tick) + BEHIND_MS
  if (behindMs - wakeMs > wakeMs - nextDueMs) return
  dozing.wakeMs = behindMs
  dozing.excusedMs = behindMs
}

function siftUp(heap: Entry[], start: number): void {
  const moving = heap[start]
  if (moving === undefined) return
  let at = start
  while (at > 0) {
    const parentAt = (at - 1) >> 1
    const parent = heap[parentAt]
    if (parent === undefined || parent.wakeMs <= moving.wakeMs) break
    heap[at] = parent
    at = parentAt
  }
  heap[at] = moving
}

function siftDown(heap: Entry[], start: number): void {
  const moving = heap[start]
  if (moving === undefined) return
  let at = start
  for (;;) {
    let childAt = 2 * at + 1
    let child = heap[childAt]
    if (child === undefined) break
    const right = heap[childAt + 1]
    if (right !== undefined && right.wakeMs < child.wakeMs) {
      child = right
      childAt++
    }
    if (moving.wakeMs <= child.wakeMs) break
    heap[at] = child
    at = childAt
  }
  heap[at] = moving
}
