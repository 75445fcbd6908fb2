/**
 * Measures how long this process was ready to run but had to wait for a CPU core, because other processes used it.
 * Works on Linux only; elsewhere the result is always 0.
 */
import { openSync, readSync } from 'node:fs'

/** How many earlier calls `lastMs` remembers. There is one per tick, so this is about a second. */
const KEPT = 64

export class RunQueueDelay {
  private readonly file: number | undefined
  private readonly bytes = Buffer.alloc(128)
  private readonly looks: { readonly atMs: number; readonly waitedMs: number }[] = []

  constructor() {
    try {
      this.file = openSync(`/proc/self/task/${process.pid}/schedstat`, 'r')
      this.lastMs(0)
    } catch {
      this.file = undefined
    }
  }

  /**
   * Returns how long the process waited for a CPU core during the last `ms` milliseconds. Call it at every tick,
   * because it needs the readings of earlier calls.
   */
  lastMs(ms: number): number {
    if (this.file === undefined) return 0
    const length = readSync(this.file, this.bytes, 0, this.bytes.length, 0)
    // The file has three numbers: the time on a CPU core, the time spent waiting for one, and the number of time
    // slices. The times are in nanoseconds.
    const waitedMs = Number(this.bytes.toString('latin1', 0, length).split(' ')[1] ?? 0) / 1e6
    const nowMs = performance.now()
    const before = this.looks.findLast(({ atMs }) => atMs <= nowMs - ms) ?? this.looks[0]
    this.looks.push({ atMs: nowMs, waitedMs })
    if (this.looks.length > KEPT) this.looks.shift()
    return waitedMs - (before?.waitedMs ?? waitedMs)
  }
}
