/**
 * The schedule of one room: when its ticks are due, and when the tick loop has to wake up for it.
 *
 * Tick n is due at `tickZeroMs + n * 1000 / rate`. No tick runs before it is due, and only rests leave any out. If the room is
 * too far behind to catch up, all its later ticks are postponed.
 */
import { groupEndOf } from './group-end.ts'

export interface TickedRoom {
  /** Runs one tick, which starts `lateMs` after it was due. */
  tick(tick: number, lateMs: number): void
  /**
   * Called when the room was too far behind to catch up, so that its schedule was postponed. The next tick and all
   * later ones are due `skippedTicks` intervals later than planned. An empty room is not told.
   */
  timelineShifted(skippedTicks: number): void
  /** Called when the room's rest ends before its time. The ticks up to `tick` are left out. */
  woken?(tick: number): void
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
/** Rooms with a low tick rate may run this many overdue ticks in a row, even if that is more than `CATCH_UP_MS`. */
const CATCH_UP_TICKS = 4
/** An empty room may wait this long for the next tick of a played room, and has that much more time to catch up. */
export const EMPTY_PATIENCE_MS = 50
const NO_TURN = -1

/** What a schedule needs of the tick loop. */
export interface ScheduleKeeper {
  nowMs(): number
  /** Call this when the wake-up or the state has changed. Returns false if the ticks of all rooms are stopped. */
  place(schedule: Schedule): boolean
  skippedWhileEmpty(ticks: number): void
}

/** The schedule of a room that has already run, perhaps on another shard. */
export interface Timeline {
  /** When tick 0 was due, in ms on the timer's clock. */
  readonly tickZeroMs: number
  readonly nextTick: number
}

export class Schedule {
  readonly room: TickedRoom
  readonly rate: number
  nextTick: number
  /** When the next tick should run: when it is due, or the last tick of its group. */
  nextDueMs = 0
  /** When the loop has to wake up for this room next, on the timer's clock. */
  wakeMs = 0
  /** When tick 0 was due, in ms on the timer's clock. If the schedule is postponed, this time moves with it. */
  tickZeroMs = 0
  /** By how many ticks the schedule was postponed in total. */
  skippedTicks = 0
  removed = false
  paused = false
  /** True from `doze` until `rouse`. */
  isEmpty = false
  /** The last tick before the room's rest; -1: it does not rest. */
  restTick = -1
  /** See `group`. */
  groupTicks = 1
  /** How long the last tick took. */
  tickMs = 0
  hasRun = false
  queueIndex = 0
  /** Ticks do not count as late before this time, because the room was empty until then. */
  #excusedMs = Number.NEGATIVE_INFINITY
  #dozingTicks = 1
  /** An empty room keeps its place in the queue until it has run this tick. */
  #turnEndTick = NO_TURN
  readonly #intervalMs: number
  readonly #loop: ScheduleKeeper

  constructor(room: TickedRoom, rate: number, { tickZeroMs, nextTick }: Timeline, loop: ScheduleKeeper) {
    this.room = room
    this.rate = rate
    this.#intervalMs = 1000 / rate
    this.tickZeroMs = tickZeroMs
    this.nextTick = nextTick
    this.#loop = loop
    this.plan(nextTick)
  }

  dueMs(tick: number): number {
    return this.tickZeroMs + (tick * 1000) / this.rate
  }

  #newestDueTick(nowMs: number): number {
    // At the very moment of a tick, the division alone may be off by one.
    const nearest = Math.round((nowMs - this.tickZeroMs) / this.#intervalMs)
    return this.dueMs(nearest) <= nowMs ? nearest : nearest - 1
  }

  /** Sets which tick runs next, and when the loop has to wake up for it. */
  plan(nextTick: number): void {
    this.nextTick = nextTick
    this.nextDueMs = this.dueMs(groupEndOf(this.nextTick, this.groupTicks))
    if (!this.isEmpty || this.restTick >= 0) this.wakeMs = this.nextDueMs
    else if (nextTick > this.#turnEndTick) this.wakeMs = this.dueMs(nextTick + this.#dozingTicks - 1)
  }

  /**
   * Lets ticks wait for the next multiple of `ticks`, and run together when that one is due. They do not count as late
   * until then. With 1, each tick runs when it is due.
   */
  group(ticks: number): void {
    if (this.removed || ticks === this.groupTicks) return
    this.groupTicks = ticks
    this.#planAnew()
    this.#loop.place(this)
  }

  /** How late the next tick is if it starts now. */
  lateMs(nowMs: number): number {
    return Math.max(0, nowMs - Math.max(this.nextDueMs, this.#excusedMs))
  }

  /** Call this before a tick. Postpones the schedule if the room cannot catch up, and returns by how many ticks. */
  skipOverdue(nowMs: number): number {
    const { isEmpty, rate } = this
    if (isEmpty && this.nextTick <= this.#turnEndTick) return 0
    const waitedMs = isEmpty ? nowMs - this.wakeMs - EMPTY_PATIENCE_MS : this.lateMs(nowMs)
    const most = Math.max(CATCH_UP_TICKS, Math.ceil((rate * CATCH_UP_MS) / 1000))
    const skipped = Math.max(0, Math.floor(waitedMs / this.#intervalMs) + 1 - most)
    if (skipped > 0) this.#postpone(skipped)
    // Ticks in a row find the room in the CPU's cache. The turn ends, so that a slow room cannot keep the others out.
    if (isEmpty) this.#turnEndTick = this.#newestDueTick(nowMs)
    return skipped
  }

  #postpone(ticks: number): void {
    this.skippedTicks += ticks
    this.tickZeroMs += ticks * this.#intervalMs
    this.nextDueMs = this.dueMs(groupEndOf(this.nextTick, this.groupTicks))
  }

  /**
   * Postpones the schedule by whole ticks, so that the next tick is due within one interval from now. Returns the
   * number of ticks.
   */
  shiftTo(nowMs: number): number {
    const skipped = Math.max(0, Math.floor((nowMs - this.nextDueMs) / this.#intervalMs) + 1)
    this.#postpone(skipped)
    this.#excusedMs = Number.NEGATIVE_INFINITY
    this.#planAnew()
    return skipped
  }

  #planAnew(): void {
    this.#turnEndTick = NO_TURN
    this.plan(this.nextTick)
  }

  /**
   * Marks the room as empty: no player or spectator is connected. It then runs only when no played room is due, and is
   * not told when it is late. To save wake-ups, it runs its ticks in groups of `ticks`, when the last one is due.
   */
  doze(ticks: number): void {
    if (this.removed || (this.isEmpty && this.#dozingTicks === ticks)) return
    this.isEmpty = true
    this.#dozingTicks = ticks
    this.#planAnew()
    this.#loop.place(this)
  }

  /** Leaves out the ticks between `tick`, which runs now, and `untilTick`. Returns false if that is not possible. */
  rest(tick: number, untilTick: number): boolean {
    if (this.removed || this.paused || this.nextTick !== tick + 1 || untilTick <= this.nextTick) return false
    this.restTick = tick
    this.nextTick = untilTick
    this.#planAnew()
    this.#loop.place(this)
    return true
  }

  /** While the room rests, the newest tick that was left out, or else the last one that ran. Otherwise -1. */
  get restedTick(): number {
    if (this.restTick < 0) return -1
    return Math.max(this.restTick, Math.min(this.#newestDueTick(this.#loop.nowMs()), this.nextTick - 1))
  }

  /** Ends `rest`: the room goes on with the next tick that is due. */
  wake(): void {
    const tick = this.restedTick
    if (tick < 0 || this.removed) return
    this.restTick = -1
    this.nextTick = tick + 1
    this.#planAnew()
    this.#loop.place(this)
    this.room.woken?.(tick)
  }

  /** Ends `rest` and `doze`: the room counts as played, and its overdue ticks run at once. */
  rouse(): void {
    this.wake()
    if (this.removed || !this.isEmpty) return
    if (!this.paused) {
      const nowMs = this.#loop.nowMs()
      // A room that got too little time loses those ticks now, before a welcome tells a client the schedule.
      this.#planAnew()
      this.#loop.skippedWhileEmpty(this.skipOverdue(nowMs))
      this.#excusedMs = nowMs
    }
    this.isEmpty = false
    this.#planAnew()
    this.#loop.place(this)
  }

  /** Stops this room's ticks until `open` is called. This may be called from inside `tick`. */
  pause(): void {
    if (this.removed || this.paused) return
    this.wake()
    this.paused = true
    this.#loop.place(this)
  }

  /**
   * Postpones the schedule of a paused room, so that its next tick is due within one interval from now. The room stays
   * paused.
   */
  shift(): void {
    if (this.paused) this.shiftTo(this.#loop.nowMs())
  }

  /**
   * Continues the ticks of a paused room. If `shift` is true, the next tick is due within one interval from now.
   * Otherwise it is due at its planned time. Returns by how many ticks the schedule was postponed.
   */
  open(shift: boolean): number {
    if (this.removed || !this.paused) return 0
    this.paused = false
    const skipped = shift ? this.shiftTo(this.#loop.nowMs()) : 0
    this.#planAnew()
    if (!this.#loop.place(this)) this.room.ticksPaused?.()
    return skipped
  }

  /** Removes the room from the loop. This may be called from inside `tick`, and more than once. */
  remove(): void {
    if (this.removed) return
    this.removed = true
    if (!this.paused) this.#loop.place(this)
  }
}

/** What a room uses of its schedule. */
export type TickHandle = Readonly<
  Pick<
    Schedule,
    | 'rate'
    | 'tickZeroMs'
    | 'skippedTicks'
    | 'dueMs'
    | 'groupTicks'
    | 'group'
    | 'doze'
    | 'rest'
    | 'restedTick'
    | 'wake'
    | 'rouse'
    | 'pause'
    | 'shift'
    | 'open'
    | 'remove'
  >
>
