/** Waits that a signal can end early. */
import type { Cancel, Scheduler } from '@tickmesh/shared/internal'

/** Calls `run` once: at `timeMs`, or when `signal` aborts. The caller must check whether it has aborted already. */
export function atOrAbort(
  scheduler: Scheduler,
  timeMs: number,
  signal: AbortSignal | undefined,
  run: () => void,
): Cancel {
  const stop = (): void => {
    cancel()
    signal?.removeEventListener('abort', done)
  }
  const done = (): void => {
    stop()
    run()
  }
  const cancel = scheduler.at(timeMs, done)
  signal?.addEventListener('abort', done)
  return stop
}

export function waitUntil(scheduler: Scheduler, timeMs: number, signal: AbortSignal | undefined): Promise<void> {
  return new Promise((resolve) => (signal?.aborted ? resolve() : atOrAbort(scheduler, timeMs, signal, resolve)))
}
