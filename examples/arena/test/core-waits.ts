/** Gives shards CPU priority, and detects when they are starved anyway. Linux only. */
import { readdirSync, readFileSync } from 'node:fs'
import { getPriority, setPriority } from 'node:os'

const SAMPLE_MS = 20
/** A room catches up with a delay of four ticks, 67 ms. A shard that waits for most of that time may miss the limit. */
const MAX_WAIT_MS = 50
const WINDOW_MS = 80

/** Only root may raise a priority. So this lowers that of all other threads in the processes that the test started. */
export function favourMainThreads(pids: readonly number[], parent = process.pid): void {
  const niceness = Math.min(19, getPriority() + 14)
  unlessEnded(() => {
    for (const thread of readdirSync(`/proc/${parent}/task`).map(Number))
      unlessEnded(() => {
        if (parent !== process.pid && !pids.includes(thread))
          setPriority(thread, Math.max(niceness, getPriority(thread)))
        const children = readFileSync(`/proc/${parent}/task/${thread}/children`, 'utf8').match(/\d+/g) ?? []
        for (const child of children) favourMainThreads(pids, Number(child))
      })
  })
}

function unlessEnded(inspect: () => void): void {
  try {
    inspect()
  } catch (error) {
    if (!/ENOENT|ESRCH/.test(String(error))) throw error
  }
}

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
