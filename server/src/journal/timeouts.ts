/** Waits for work that may hang, such as writes to a disk. The work goes on when the wait ends. */
import type { TickTimer } from '../tick/tick-timer.ts'

/** How long a stop may take if its caller names no time: the default of `ops.drainMs`. */
export const STOP_MS = 30_000
/** Once the time is over, a stop still waits this long for the next journal. All are written side by side. */
export const DISK_MS = { min: 600, perRoom: 5 }

/** Returns whether the work was done in time. */
export function within(timer: TickTimer, ms: number, work: Promise<unknown> | undefined): Promise<boolean> {
  return new Promise((resolve, reject) => {
    const cancel = timer.wakeAt(timer.nowMs() + Math.max(0, ms), () => resolve(false))
    Promise.resolve(work)
      .finally(cancel)
      .then(() => resolve(true), reject)
  })
}

/** Waits for the last writes of a stop until `untilMs`, and longer while they progress. Returns how many fail or hang. */
export async function countUnwritten(timer: TickTimer, untilMs: number, writes: readonly unknown[]): Promise<number> {
  let [unwritten, progressMs] = [writes.length, timer.nowMs()]
  const all = Promise.all(
    writes.map(async (write) => {
      if ((await write) !== false) unwritten--
      progressMs = timer.nowMs()
    }),
  )
  const leftMs = () => Math.max(untilMs, progressMs + DISK_MS.min + DISK_MS.perRoom * writes.length) - timer.nowMs()
  while (leftMs() > 0) if (await within(timer, leftMs(), all)) break
  return unwritten
}
