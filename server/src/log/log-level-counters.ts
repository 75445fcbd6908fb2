/** Counts the log lines of a server by their level, so that metrics can tell of errors. */
import type { Log, LogLine } from './log-line.ts'

export type LineCounts = Readonly<Record<LogLine['level'], number>>

/** Returns a log that writes to another log, and the number of its lines, which goes on counting. */
export function countedLog(write: Log): { log: Log; lines: LineCounts } {
  const lines = { error: 0, warn: 0, info: 0 }
  const log: Log = (line) => {
    lines[line.level]++
    write(line)
  }
  return { log, lines }
}
