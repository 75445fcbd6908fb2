/**
 * Runs the ticks of all rooms of a process, each room by its own `TickSchedule`.
 *
 * Played rooms, which have a connected player or spectator, come first. Empty rooms get the time that is left, in short
 * slices, and a least share if none is left. Idle rooms only wait in a queue. No step looks at all rooms, except for
 * `pause` and `release`.
 */

import { NetError } from '@tickmesh/shared'
import { DroppedTickMonitor } from './dropped-tick-monitor.ts'
import { Headroom } from './headroom.ts'
import { LogHistogram } from './log-histogram.ts'
import type { MemoryHeadroom } from './memory-headroom.ts'
import { priorityRoom } from './overload-priority-room.ts'
import { RoomDeadlineHeap } from './room-deadline-heap.ts'
import { type RoomScheduler, ScheduledRoom, type TickedRoom, type TickHandle } from './scheduled-room.ts'
import { SnapshotExtras } from './snapshot-extras.ts'
import { TickBacklog } from './tick-backlog.ts'
import { batchEndOf } from './tick-batch-end.ts'
import { firstTickInMs, TickPhasePicker, ticksUntilFreeSlot } from './tick-phase-picker.ts'
import { EMPTY_PATIENCE_MS, TickSchedule, type Timeline } from './tick-schedule.ts'
import type { TickTimer } from './tick-timer.ts'

export type { TickedRoom, TickHandle }

/**
 * After running ticks for this long, the loop pauses, so that the process can handle network messages, even if more
 * ticks are due.
 */
const MAX_RUN_MS = 8
/** Ticks that take at least this long are reported to `onLongTick`. */
const LONG_TICK_MS = 100
/** Of a longer pause, no more skipped ticks than this are counted as late. */
const MAX_SKIPPED_COUNTED = 1_000
/** Empty rooms run for this long in one piece. Then the process handles network messages. */
const SLICE_MS = 1
/** Empty rooms get this share of the time even if played rooms need all of it, so that their timers run and they end. */
const MIN_SHARE = 0.05
/** A slice that took very long, perhaps because the process stood still, uses up the share of at most this time. */
const MAX_SHARE_PAUSE_MS = 1_000

/** A wake-up this shortly before the main room's tick is urgent too, because if it is late, it delays that tick. */
const NEAR_MAIN_MS = 1.5
/** How often the loop looks for its main room. */
const CHOOSE_MAIN_MS = 500

const isJustWoken = ({ schedule }: ScheduledRoom): boolean => schedule.isJustWoken

export interface TickLoopOptions {
  readonly memory?: MemoryHeadroom | undefined
  /** How many players are connected to a room. Without this function, the loop has no main room. */
  readonly playersOf?: ((room: TickedRoom) => number) | undefined
  /** Called when a room's `tick` has thrown an error. The loop has already removed the room. */
  readonly onFailure: (room: TickedRoom, error: unknown) => void
  /** Called with the room before each tick, and without one after it. */
  readonly onRunning?: ((room?: TickedRoom) => void) | undefined
  /** Called after a tick that took so long that the whole process stood still. */
  readonly onLongTick?: ((room: TickedRoom, durationMs: number) => void) | undefined
  /** Called when empty rooms begin to lose ticks, because too little time is left for them. */
  readonly onEmptyLosing?: ((share: number) => void) | undefined
  /**
   * Asked before each tick whether ticks may run. If it returns false, the ticks of all rooms stop until `release` is
   * called. Without this function, ticks may always run.
   */
  readonly mayRun?: (() => boolean) | undefined
  /** Called when the ticks of all rooms have stopped. They continue after `release`. */
  readonly onPaused?: (() => void) | undefined
}

export class TickLoop {
  /** Number of ticks that ran since the start or the last `resetLateness`. */
  ticks = 0
  /** How late the ticks of played rooms started. Also counts the ticks that were skipped. */
  readonly lateness = new LogHistogram()
  /** How long ticks took, in all rooms. */
  readonly durations = new LogHistogram()
  readonly headroom: Headroom
  readonly lostPlayed = new DroppedTickMonitor()
  readonly backlog = new TickBacklog()
  readonly extras = new SnapshotExtras()
  readonly lostEmpty = new DroppedTickMonitor((share) => this.#options.onEmptyLosing?.(share))
  readonly #timer: TickTimer
  readonly #options: TickLoopOptions
  readonly #played = new RoomDeadlineHeap<ScheduledRoom>()
  readonly #empty = new RoomDeadlineHeap<ScheduledRoom>()
  /** Played rooms that go idle. They have a queue of their own, because the loop looks through the other played rooms. */
  readonly #resting = new RoomDeadlineHeap<ScheduledRoom>()
  readonly #tickPhasePicker = new TickPhasePicker()
  #cancelWake: (() => void) | undefined
  #wakeMs = Number.POSITIVE_INFINITY
  #running = false
  /** From this time on, empty rooms may take their least share. */
  #shareDueMs = Number.NEGATIVE_INFINITY
  /** True if the last run left empty rooms that were due. */
  #hasBacklog = false
  /** The room whose ticks matter most. See `priorityRoom`. */
  #main: ScheduledRoom | undefined
  #chooseMainMs = Number.NEGATIVE_INFINITY
  /** Since when the ticks of all rooms are stopped; undefined if they run. */
  #pausedMs: number | undefined
  readonly #onWake = (): void => this.#run()
  readonly #keeper: RoomScheduler = {
    nowMs: () => this.#timer.nowMs(),
    place: (entry) => this.#place(entry),
    ticksUntilFreeSlot: (schedule, batchTicks) => this.#ticksUntilFreeSlot(schedule, batchTicks),
    skippedWhileEmpty: (ticks) => this.lostEmpty.lose(ticks),
  }

  constructor(timer: TickTimer, options: TickLoopOptions) {
    this.#timer = timer
    this.#options = options
    this.headroom = new Headroom(options.memory)
  }

  /**
   * Stops the ticks of all rooms until `release` is called. Rooms can still be added and removed. Does nothing if the
   * ticks are already stopped.
   */
  pause(): void {
    if (this.#pausedMs !== undefined) return
    this.#pausedMs = this.#timer.nowMs()
    this.#arm()
    for (const { room } of this.#all()) room.ticksPaused?.()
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
    const all = this.#all()
    for (const entry of all) {
      entry.schedule.shiftTo(nowMs)
      this.#put(entry)
    }
    for (const { room } of all) room.released?.(nowMs - pausedMs)
    this.#arm()
  }

  #all(): ScheduledRoom[] {
    return [...this.#played.entries, ...this.#resting.entries, ...this.#empty.entries]
  }

  nowMs(): number {
    return this.#timer.nowMs()
  }

  resetLateness(): void {
    this.ticks = 0
    this.lateness.reset()
  }

  /** The played rooms whose ticks run. */
  get played(): readonly { readonly room: TickedRoom }[] {
    return this.#played.entries
  }

  /** When the next tick of a played room will run, on the timer's clock. Infinite if there is none, or ticks are stopped. */
  get nextTickMs(): number {
    if (this.#pausedMs !== undefined) return Number.POSITIVE_INFINITY
    return this.#nextPlayed()?.wakeMs ?? Number.POSITIVE_INFINITY
  }

  /** True if no room with players runs a stream of ticks. */
  get isCalm(): boolean {
    return this.#played.entries.every(isJustWoken)
  }

  #nextPlayed(): ScheduledRoom | undefined {
    const awake = this.#played.first
    const resting = this.#resting.first
    return resting !== undefined && (awake === undefined || resting.wakeMs < awake.wakeMs) ? resting : awake
  }

  /**
   * Runs `room` at `rate` ticks per second. The first tick comes within one interval. If the room can run `batchTicks`
   * ticks at once, it may wait for that many intervals. See `tick-phase-picker.ts`.
   */
  add(room: TickedRoom, rate: number, firstTick = 1, batchTicks = 1): TickHandle {
    if (!(rate > 0 && rate <= 1000)) {
      throw new NetError(
        'BAD_ARGUMENT',
        `a tick rate of ${rate} is not possible.`,
        'Choose 1 to 1000 ticks per second.',
      )
    }
    const nowMs = this.#timer.nowMs()
    const neighbours = this.#tickPhasePicker.neighbours(this.#played.entries, nowMs)
    const firstDueMs = nowMs + firstTickInMs({ rate, batchTicks }, neighbours, nowMs, this.#main?.schedule)
    const timeline = { tickZeroMs: firstDueMs - (firstTick * 1000) / rate, nextTick: firstTick }
    const entry = new ScheduledRoom(room, new TickSchedule(rate, timeline), batchTicks, this.#keeper)
    this.#tickPhasePicker.opened(entry.schedule, nowMs)
    this.#place(entry)
    return entry
  }

  /** Adds a room that already has a schedule. The room is paused until `open` is called. */
  addPaused(room: TickedRoom, rate: number, timeline: Timeline, batchTicks = 1): TickHandle {
    const entry = new ScheduledRoom(room, new TickSchedule(rate, timeline), batchTicks, this.#keeper)
    entry.state = 'paused'
    return entry
  }

  #ticksUntilFreeSlot(schedule: TickSchedule, batchTicks: number): number {
    const nowMs = this.#timer.nowMs()
    const others = this.#tickPhasePicker.neighbours(this.#played.entries, nowMs).filter((room) => room !== schedule)
    this.#tickPhasePicker.opened(schedule, nowMs)
    const inMs = schedule.dueMs(batchEndOf(schedule.nextTick, batchTicks) + 1) - nowMs
    return ticksUntilFreeSlot({ rate: schedule.rate, batchTicks }, inMs, others, nowMs)
  }

  #run(): void {
    this.#wakeMs = Number.POSITIVE_INFINITY
    this.#cancelWake = undefined
    this.#running = true
    const startMs = this.#timer.nowMs()
    const second = Math.floor(startMs / 1000)
    this.lostPlayed.advance(second)
    this.lostEmpty.advance(second)
    if (startMs >= this.#chooseMainMs) this.#chooseMain(startMs)
    const hasPlayed = this.#runPlayed()
    this.#runEmpty(hasPlayed)
    this.#running = false
    this.#arm()
  }

  /** Returns whether a tick ran. */
  #runPlayed(): boolean {
    let nowMs = this.#timer.nowMs()
    const untilMs = nowMs + MAX_RUN_MS
    for (let hasRun = false; ; hasRun = true) {
      const entry = this.#nextPlayed()
      if (entry === undefined || entry.wakeMs > nowMs) {
        this.backlog.caughtUp()
        return hasRun
      }
      if (nowMs > untilMs || !this.#mayRun()) return hasRun
      nowMs = this.#runTick(entry, nowMs)
    }
  }

  /**
   * Runs one slice. A tick starts only if it will be over before a played room is due. There are two exceptions: the
   * least share, and the first tick after a played room, because no later moment would give a long tick more time.
   */
  #runEmpty(followsPlayed: boolean): void {
    const startMs = this.#timer.nowMs()
    const isShare = startMs >= this.#shareDueMs
    let nowMs = startMs
    for (let isFirst = true; ; isFirst = false) {
      const entry = this.#empty.first
      this.#hasBacklog = entry !== undefined && entry.wakeMs <= nowMs
      if (entry === undefined || !this.#hasBacklog || nowMs - startMs >= SLICE_MS) break
      const leftMs = this.nextTickMs - nowMs
      const isOwed = isShare && nowMs - entry.wakeMs > EMPTY_PATIENCE_MS
      const hasTime = leftMs > entry.schedule.tickMs || (isFirst && followsPlayed && leftMs > 0)
      if (!(hasTime || isOwed) || !this.#mayRun()) break
      nowMs = this.#runTick(entry, nowMs)
    }
    const pauseMs = Math.min(MAX_SHARE_PAUSE_MS, (nowMs - startMs) / MIN_SHARE)
    this.#shareDueMs = Math.max(this.#shareDueMs, startMs + pauseMs)
  }

  #mayRun(): boolean {
    if (this.#pausedMs === undefined && this.#options.mayRun?.() === false) this.pause()
    return this.#pausedMs === undefined
  }

  #chooseMain(nowMs: number): void {
    const { playersOf } = this.#options
    this.#chooseMainMs = nowMs + CHOOSE_MAIN_MS
    if (playersOf !== undefined) this.#main = priorityRoom(this.#played.entries, playersOf)
  }

  /** Returns the time at which the tick ended. */
  #runTick(entry: ScheduledRoom, nowMs: number): number {
    const { room, schedule } = entry
    const { isEmpty, nextTick: tick } = schedule
    const isShortOfTime = !isEmpty && this.backlog.startTick(schedule, nowMs)
    const skipped = schedule.skipOverdue(nowMs)
    // Lateness would raise an empty room's overload level, and its next player would get fewer snapshots.
    const lateMs = isEmpty ? 0 : schedule.lateMs(nowMs)
    this.ticks++
    const lost = isEmpty ? this.lostEmpty : this.lostPlayed
    // Two delays are no sign of load: that of a room's first tick, and that of the first tick after an idle period.
    if (schedule.hasRun && schedule.idleTick < 0) lost.count(skipped)
    else lost.excuse(skipped)
    if (!isEmpty) {
      this.lateness.record(lateMs)
      // The skipped ticks never ran, but players missed them. So they count with the time by which they were late.
      for (let n = 1; n <= skipped && n <= MAX_SKIPPED_COUNTED; n++)
        this.lateness.record(lateMs + (n * 1000) / entry.rate)
    }
    this.#resting.delete(entry)
    schedule.idleTick = -1
    schedule.isJustWoken = false
    schedule.hasRun = true
    schedule.plan(tick + 1)
    this.#put(entry)
    this.#options.onRunning?.(room)
    try {
      if (skipped > 0 && !isEmpty) room.timelineShifted(skipped)
      if (entry.state !== 'removed') room.tick(tick, lateMs, isShortOfTime)
    } catch (error) {
      entry.remove()
      this.#options.onFailure(room, error)
    }
    this.#options.onRunning?.()
    const endMs = this.#timer.nowMs()
    entry.schedule.tickMs = endMs - nowMs
    this.durations.record(endMs - nowMs)
    if (endMs - nowMs >= LONG_TICK_MS) this.#options.onLongTick?.(room, endMs - nowMs)
    return endMs
  }

  #arm(): void {
    if (this.#running) return
    let dueMs = this.nextTickMs
    const empty = this.#empty.first
    if (empty !== undefined && this.#pausedMs === undefined && this.#needsOwnWake(empty)) dueMs = empty.wakeMs
    if (dueMs === this.#wakeMs) return
    this.#cancelWake?.()
    this.#wakeMs = dueMs
    const isUrgent = this.#main !== undefined && this.#main.wakeMs - dueMs < NEAR_MAIN_MS
    // Precision keeps a stream of snapshots even. For one tick after an idle period, it would cost more than the tick.
    // Rooms with groups save wake-ups, so only the main one of them is worth it.
    const isGrouped = !isUrgent && (this.#played.first?.schedule.batchTicks ?? 1) > 1
    const isRough = isGrouped || this.isCalm
    this.#cancelWake =
      dueMs === Number.POSITIVE_INFINITY ? undefined : this.#timer.wakeAt(dueMs, this.#onWake, isUrgent, isRough)
  }

  /** False if an empty room is better run right after the next played room, which saves a wake-up of the process. */
  #needsOwnWake(empty: ScheduledRoom): boolean {
    const leftMs = this.nextTickMs - Math.max(empty.wakeMs, this.#timer.nowMs())
    return leftMs > empty.schedule.tickMs && (this.#hasBacklog || leftMs > EMPTY_PATIENCE_MS)
  }

  #put(entry: ScheduledRoom): void {
    const { isEmpty, idleTick, wakeMs } = entry.schedule
    const queue = isEmpty ? this.#empty : idleTick >= 0 ? this.#resting : this.#played
    entry.wakeMs = wakeMs
    queue.put(entry)
  }

  #place(entry: ScheduledRoom): boolean {
    this.#played.delete(entry)
    this.#resting.delete(entry)
    this.#empty.delete(entry)
    if (entry.state === 'running') this.#put(entry)
    else if (entry.state === 'removed') this.#tickPhasePicker.closed(entry.schedule)
    this.#arm()
    return this.#pausedMs === undefined
  }
}
