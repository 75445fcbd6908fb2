/**
 * Logs that a room cannot keep up. On a busy machine that happens several times a second in each room. So the first
 * time is logged at once, and after that one line in ten seconds sums up what happened.
 */
import type { Log } from '../../log/log-line.ts'

const QUIET_MS = 10_000

export class OverloadLog {
  private readonly room: string
  private readonly tickMs: number
  private readonly log: Log
  private readonly shiftLine: ThrottledLogLine
  private readonly levelLine: ThrottledLogLine
  private shifts = 0
  private skippedTicks = 0
  private level = 0
  private pressure = 0
  /** The overload level in the newest line, and how it has changed since. */
  private loggedLevel = 0
  private highestLevel = 0
  private changes = 0

  constructor(room: string, tickMs: number, log: Log) {
    this.room = room
    this.tickMs = tickMs
    this.log = log
    const quietTicks = Math.ceil(QUIET_MS / tickMs)
    this.shiftLine = new ThrottledLogLine(quietTicks, () => this.logShifts())
    this.levelLine = new ThrottledLogLine(quietTicks, () => this.logLevel())
  }

  /** Call this when the schedule was postponed, because the room could not keep up. */
  shifted(skippedTicks: number): void {
    this.shifts++
    this.skippedTicks += skippedTicks
    this.shiftLine.ask()
  }

  levelChanged(level: number, pressure: number): void {
    this.changes++
    this.level = level
    this.pressure = pressure
    this.highestLevel = Math.max(this.highestLevel, level)
    this.levelLine.ask()
  }

  endTick(): void {
    this.shiftLine.endTick()
    this.levelLine.endTick()
  }

  private logShifts(): void {
    const { shifts, skippedTicks, room } = this
    const often = shifts === 1 ? '' : ` ${shifts} times since the last line like this`
    const ms = Math.round(skippedTicks * this.tickMs)
    const message = `the room could not keep up${often}, because the machine was busy or asleep. Its ticks now run ${ms} ms (${skippedTicks} ticks) later. If this happens often, run fewer rooms on this machine, or do less in each tick.`
    this.shifts = 0
    this.skippedTicks = 0
    this.log({ level: 'warn', event: 'timeline-shifted', message, room })
  }

  private logLevel(): void {
    const { level, loggedLevel, highestLevel, changes, room } = this
    const often = changes === 1 ? '' : `; it changed ${changes} times, and was ${highestLevel} at most`
    const advice =
      level === 0
        ? 'Players get all snapshots again.'
        : 'From level 1 on, players get fewer snapshots. If this lasts, run fewer rooms on this machine, or do less in each tick.'
    const message = `the overload level is now ${level} of 3 (was ${loggedLevel}${often}). The load is ${this.pressure.toFixed(2)}, and above 1.00 is too much. ${advice}`
    this.loggedLevel = level
    this.highestLevel = level
    this.changes = 0
    this.log({ level: highestLevel > loggedLevel ? 'warn' : 'info', event: 'overload', message, room })
  }
}

/** Calls `write` at once when asked, but not again before `quietTicks` are over. */
class ThrottledLogLine {
  private readonly quietTicks: number
  private readonly write: () => void
  private ticksLeft = 0
  private isWaiting = false

  constructor(quietTicks: number, write: () => void) {
    this.quietTicks = quietTicks
    this.write = write
  }

  ask(): void {
    this.isWaiting = true
    this.writeIfDue()
  }

  endTick(): void {
    if (this.ticksLeft > 0) this.ticksLeft--
    this.writeIfDue()
  }

  private writeIfDue(): void {
    if (!this.isWaiting || this.ticksLeft > 0) return
    this.isWaiting = false
    this.ticksLeft = this.quietTicks
    this.write()
  }
}
