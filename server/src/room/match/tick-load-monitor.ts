/** Measures how long a room's ticks take and how late they start, and derives the room's overload level from that. */
import type { Log } from '../../log/log-line.ts'
import { LogHistogram } from '../../tick/log-histogram.ts'
import { OverloadGovernor } from '../../tick/overload-governor.ts'
import { OverloadLog } from './overload-log.ts'

const DURATION_WEIGHT = 1 / 64

export class TickLoadMonitor {
  readonly governor = new OverloadGovernor()
  readonly lateness = new LogHistogram()
  durationMeanMs = 0
  lateMs = 0
  readonly log: OverloadLog
  private readonly tickMs: number

  constructor(room: string, tickMs: number, log: Log) {
    this.log = new OverloadLog(room, tickMs, log)
    this.tickMs = tickMs
  }

  /** The room has gone idle. No tick would lower its overload level, and the health check would keep counting it. */
  relieve(): void {
    if (this.governor.level === 0) return
    this.governor.reset()
    this.log.levelChanged(0, 0)
  }

  /** A late tick is a sign of overload only if the process `isShortOfTime`. */
  measure(durationMs: number, lateMs: number, isShortOfTime: boolean): void {
    const before = this.governor.level
    const level = this.governor.update(durationMs, lateMs * Number(isShortOfTime), this.tickMs)
    this.durationMeanMs += (durationMs - this.durationMeanMs) * DURATION_WEIGHT
    this.lateness.record(lateMs)
    if (level !== before) this.log.levelChanged(level, this.governor.pressure)
    this.log.endTick()
  }
}
