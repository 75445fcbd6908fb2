import type { Supervisor } from './supervisor.ts'

/** Under npm, one Ctrl-C arrives as two signals within this time. */
const SAME_SIGNAL_MS = 300

/** Returns a handler for signals. The first signal calls `stop`. A later one kills all shards, and ends this process. */
export function onShutdownSignal(supervisor: Pick<Supervisor, 'killAll'>, stop: () => Promise<void>): () => void {
  let firstMs: number | undefined
  return () => {
    if (firstMs === undefined) {
      firstMs = performance.now()
      void stop()
    } else if (performance.now() - firstMs > SAME_SIGNAL_MS) {
      supervisor.killAll()
      process.exit(1)
    }
  }
}
