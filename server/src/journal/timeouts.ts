/** Waits for work that may hang, such as writes to a disk. The work goes on when the wait ends. */
import type { TickTimer } from '../tick/tick-timer.ts'

/** Returns whether the work was done in time. */
export function within(timer: TickTimer, ms: number, work: Promise<unknown> | undefined): Promise<boolean> {
  return new Promise((resolve, reject) => {
    const cancel = timer.wakeAt(timer.nowMs() + Math.max(0, ms), () => resolve(false))
    Promise.resolve(work)
      .finally(cancel)
      .then(() => resolve(true), reject)
  })
}

/** Waits until all jobs are done, or until none has finished for `ms`. */
export async function whileProgressing(timer: TickTimer, ms: number, jobs: readonly unknown[]): Promise<void> {
  let untilMs = timer.nowMs() + ms
  const all = Promise.all(
    jobs.map(async (job) => {
      await job
      untilMs = timer.nowMs() + ms
    }),
  )
  while (timer.nowMs() < untilMs) if (await within(timer, untilMs - timer.nowMs(), all)) return
}
