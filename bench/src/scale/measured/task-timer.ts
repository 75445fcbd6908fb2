/** Times short tasks on a machine that other programs use, too. */
import { GCProfiler } from 'node:v8'

/** Reading the CPU time costs as much as a short task, so it is read only this often. */
const READ_EVERY_MS = 1
/** A shorter task keeps the time of its garbage collection. */
const LONG_MS = 200

const collections = new GCProfiler()
collections.start()
let readAtMs = performance.now()
let readCpuMs = cpuMs()

/** Returns how long the task took, in ms, without the time for which the process waited for a core. */
export function timeTask(task: () => void): number {
  const fromMs = performance.now()
  task()
  const toMs = performance.now()
  if (toMs - readAtMs < READ_EVERY_MS) return toMs - fromMs
  const nowCpuMs = cpuMs()
  const waitedMs = Math.max(0, toMs - readAtMs - (nowCpuMs - readCpuMs))
  readAtMs = toMs
  readCpuMs = nowCpuMs
  const ms = toMs - fromMs - waitedMs
  return Math.max(0, ms < LONG_MS ? ms : ms - lastMajorCollectionMs())
}

/** All shards share one heap. At 100 shards, to collect it takes seconds, and the others would remove the shard that waits. */
function lastMajorCollectionMs(): number {
  const last = collections.stop().statistics.findLast(({ gcType }) => gcType === 'MarkSweepCompact')
  collections.start()
  return (last?.cost ?? 0) / 1000
}

function cpuMs(): number {
  const { user, system } = process.cpuUsage()
  return (user + system) / 1000
}
