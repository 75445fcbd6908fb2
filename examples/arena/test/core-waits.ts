/** Finds the moments at which a shard had work, but got no core. Only Linux measures that. */
import { readFileSync } from 'node:fs'

const SAMPLE_MS = 20
/** A room catches up with a delay of four ticks, 67 ms. A shard that waits for most of that time may miss the limit. */
const MAX_WAIT_MS = 50
const WINDOW_MS = 80

/** The total time that the main thread has spent in the run queue. NaN if the process has ended. */
function waitedMs(pid: number): number {
  try {
    return Number(readFileSync(`/proc/${pid}/schedstat`, 'utf8').split(' ')[1]) / 1e6
  } catch {
    return Number.NaN
  }
}

/** Samples the processes until `stop` is called. `starvedMs` gets the end of each long wait, in Unix time. */
export function watchCoreWaits(pids: readonly number[]): { readonly starvedMs: readonly number[]; stop(): void } {
  const sample = () => ({ atMs: Date.now(), waits: pids.map(waitedMs) })
  const starvedMs: number[] = []
  let recent = [sample()]
  const timer = setInterval(() => {
    const now = sample()
    // The last sample always stays, because this process may have waited, too.
    recent = recent.filter(({ atMs }, at) => now.atMs - atMs <= WINDOW_MS || at === recent.length - 1)
    if (now.waits.some((ms, at) => ms - (recent[0]?.waits[at] ?? ms) > MAX_WAIT_MS)) starvedMs.push(now.atMs)
    recent.push(now)
  }, SAMPLE_MS)
  return { starvedMs, stop: () => clearInterval(timer) }
}
