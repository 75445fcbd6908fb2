/**
 * Distinguishes a saturated process from rooms that only wait for each other. While the work fits, the tick loop catches
 * up in every cycle, however the rooms collide, and fewer snapshots would not help. This needs no measure of CPU time,
 * so it also holds under a CPU quota, and when other threads or programs take the core.
 */
import type { TickSchedule } from './tick-schedule.ts'

/** A cycle is the time between two usual snapshots, or a room's own period if that is longer. */
const MIN_CYCLE_MS = 50
/**
 * If the loop wakes up later than this, sockets, other code or the system have kept it from running. A coarse timer, as
 * on Windows, is up to 16 ms late by itself.
 */
const LATE_WAKE_MS = 20

export class TickBacklog {
  /** For how long ticks have waited after late wake-ups, since the start. */
  starvedMs = 0
  #countedUntilMs = Number.NEGATIVE_INFINITY
  #state: 'caught up' | 'working' | 'woke late' = 'caught up'
  /** When the first tick of the backlog was due. */
  #sinceMs = 0

  /** Call this before each tick of a played room, and before it loses any. Returns whether the process is short of time. */
  startTick(schedule: TickSchedule, nowMs: number): boolean {
    const { rate, batchTicks } = schedule
    // A room that has migrated here brings its delay along.
    const lateMs = schedule.lateMs(nowMs) * Number(schedule.hasRun)
    if (this.#state === 'caught up') {
      this.#state = lateMs > LATE_WAKE_MS ? 'woke late' : 'working'
      this.#sinceMs = nowMs - lateMs
    }
    if (this.#state === 'woke late') {
      this.starvedMs += Math.min(lateMs, nowMs - this.#countedUntilMs)
      this.#countedUntilMs = nowMs
      return true
    }
    return nowMs - this.#sinceMs > Math.max(MIN_CYCLE_MS, (batchTicks * 1000) / rate)
  }

  /** Call this when no tick of a played room is due. */
  caughtUp(): void {
    this.#state = 'caught up'
  }
}
