/** A room's place in the tick loop. The room uses it to mark itself empty, go idle, pause and leave. */
import type { TickSchedule } from './tick-schedule.ts'

export interface TickedRoom {
  /**
   * Runs one tick, which starts `lateMs` after it was due. Unless the process `isShortOfTime`, the tick has only waited
   * for other ticks.
   */
  tick(tick: number, lateMs: number, isShortOfTime: boolean): void
  /**
   * Called when the room was too far behind to catch up, so that its schedule was postponed. The next tick and all
   * later ones are due `skippedTicks` intervals later than planned. An empty room is not told.
   */
  timelineShifted(skippedTicks: number): void
  /** Called when the loop has stopped the ticks of all rooms. The loop calls `released` when they continue. */
  ticksPaused?(): void
  /**
   * Called when the ticks of all rooms continue after a pause of `pausedMs`. No tick is skipped: all later ones are
   * postponed.
   */
  released?(pausedMs: number): void
}

/** What an entry needs of the tick loop. */
export interface RoomScheduler {
  nowMs(): number
  /** Call this when the wake-up or the state has changed. Returns false if the ticks of all rooms are stopped. */
  place(entry: ScheduledRoom): boolean
  /** Returns by how many ticks to postpone a room, so that its batches meet the fewest others. */
  ticksUntilFreeSlot(schedule: TickSchedule, batchTicks: number): number
  skippedWhileEmpty(ticks: number): void
}

export class ScheduledRoom {
  readonly room: TickedRoom
  readonly schedule: TickSchedule
  state: 'running' | 'paused' | 'removed' = 'running'
  /** The schedule's `wakeMs`, as it was when the entry got its place in a queue. */
  wakeMs = 0
  queueIndex = 0
  /** How many ticks the room runs at once, whenever it batches them. */
  readonly #batchSize: number
  readonly #loop: RoomScheduler
  #onWoken: ((tick: number) => void) | undefined

  constructor(room: TickedRoom, schedule: TickSchedule, batchSize: number, loop: RoomScheduler) {
    this.room = room
    this.schedule = schedule
    this.#batchSize = batchSize
    this.#loop = loop
  }

  get rate(): number {
    return this.schedule.rate
  }

  get tickZeroMs(): number {
    return this.schedule.tickZeroMs
  }

  get skippedTicks(): number {
    return this.schedule.skippedTicks
  }

  dueMs(tick: number): number {
    return this.schedule.dueMs(tick)
  }

  /**
   * Lets ticks wait for the next multiple of `ticks`, and run together when that tick is due. They do not count as late
   * until then. With 1, each tick runs when it is due.
   */
  batch(ticks: number): void {
    if (this.state === 'removed' || ticks === this.schedule.batchTicks) return
    this.schedule.batchTicks = ticks
    this.schedule.replan()
    this.#loop.place(this)
  }

  /**
   * Marks the room as empty: no player or spectator is connected. It then runs only when no played room is due, and is
   * not told when it is late. To save wake-ups, it runs its ticks in batches of `ticks`, when the last one is due.
   */
  markEmpty(ticks: number): void {
    if (this.state !== 'removed' && this.schedule.markEmpty(ticks)) this.#loop.place(this)
  }

  /**
   * Leaves out the ticks between `tick`, which runs now, and `untilTick`. Returns false if that is not possible.
   * If the idle period ends before its time, `onWoken` gets the last tick that was left out.
   */
  idle(tick: number, untilTick: number, onWoken?: (tick: number) => void): boolean {
    if (this.state !== 'running' || this.schedule.nextTick !== tick + 1 || untilTick <= this.schedule.nextTick)
      return false
    this.#onWoken = onWoken
    this.schedule.idleTick = tick
    this.schedule.nextTick = untilTick
    this.schedule.replan()
    this.#loop.place(this)
    return true
  }

  /** While the room is idle, the newest tick that was left out, or else the last one that ran. Otherwise -1. */
  get lastIdleTick(): number {
    if (this.schedule.idleTick < 0) return -1
    return Math.max(
      this.schedule.idleTick,
      Math.min(this.schedule.newestDueTick(this.#loop.nowMs()), this.schedule.nextTick - 1),
    )
  }

  /** Ends `idle`: the room goes on with the next tick that is due. */
  wake(): void {
    const tick = this.lastIdleTick
    if (tick < 0 || this.state === 'removed') return
    this.schedule.idleTick = -1
    this.schedule.isJustWoken = true
    this.schedule.nextTick = tick + 1
    this.schedule.replan()
    this.#loop.place(this)
    this.#onWoken?.(tick)
  }

  /** Ends `idle` and `markEmpty`: the room counts as played, and its overdue ticks run at once. */
  markActive(): void {
    this.wake()
    if (this.state === 'removed' || !this.schedule.isEmpty) return
    this.#loop.skippedWhileEmpty(this.schedule.markActive(this.#loop.nowMs(), this.state === 'paused'))
    this.#loop.place(this)
  }

  /** Stops this room's ticks until `open` is called. This may be called from inside `tick`. */
  pause(): void {
    if (this.state !== 'running') return
    this.wake()
    this.state = 'paused'
    this.#loop.place(this)
  }

  /**
   * Postpones the schedule of a paused room, so that its next tick or batch is the first after now. The room stays
   * paused.
   */
  shift(): void {
    if (this.state === 'paused') this.schedule.shiftTo(this.#loop.nowMs())
  }

  /**
   * Continues the ticks of a paused room. If `shift` is true, an overdue room takes a free slot within its next batch
   * period. Otherwise its next tick is due at its planned time. Returns by how many ticks the schedule was postponed.
   */
  open(shift: boolean): number {
    if (this.state !== 'paused') return 0
    this.state = 'running'
    const skipped = shift ? this.#shiftToFreeSlot() : 0
    this.schedule.replan()
    if (!this.#loop.place(this)) this.room.ticksPaused?.()
    return skipped
  }

  /** Rooms that resume together would otherwise all run their batches within one tick. */
  #shiftToFreeSlot(): number {
    const { schedule } = this
    const overdue = schedule.shiftTo(this.#loop.nowMs())
    // A room that batches its ticks already has kept its slot.
    if (overdue === 0 || schedule.batchTicks === this.#batchSize) return overdue
    const firstTick = schedule.nextTick + this.#loop.ticksUntilFreeSlot(schedule, this.#batchSize)
    // Half a tick earlier, so that rounding cannot add a tick.
    return overdue + schedule.shiftTo(schedule.dueMs(firstTick - 0.5))
  }

  /** Call this inside `tick`. The running tick gets the number `tick`, and later ones count on from it. */
  renumber(tick: number): void {
    if (this.state === 'removed') return
    const { schedule } = this
    schedule.tickZeroMs = schedule.dueMs(schedule.nextTick - 1 - tick)
    schedule.nextTick = tick + 1
    schedule.replan()
    this.#loop.place(this)
  }

  /** Removes the room from the loop. This may be called from inside `tick`, and more than once. */
  remove(): void {
    this.state = 'removed'
    this.#loop.place(this)
  }
}

/** What a room uses of its entry. */
export type TickHandle = Readonly<Omit<ScheduledRoom, 'room' | 'schedule' | 'state' | 'wakeMs' | 'queueIndex'>>
