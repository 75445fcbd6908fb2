/** Times short tasks on a machine that other programs use, too. */
import { GCProfiler } from 'node:v8'

/** Reading the CPU time costs as much as a short task, so it is read only this often. */
const READ_EVERY_MS = 1

const collections = new GCProfiler()
collections.start()
let readAtMs = performance.now()
let readCpuMs = cpuMs()

/** Returns how long the task took, in ms, without major garbage collections and the wait for a core. */
export function timeTask(task: () => void): number {
  const fromMs = performance.now()
  task()
  const toMs = performance.now()
  if (toMs - readAtMs < READ_EVERY_MS) return toMs - fromMs
  const nowCpuMs = cpuMs()
  const waitedMs = Math.max(0, toMs - readAtMs - (nowCpuMs - readCpuMs))
  readAtMs = toMs
  readCpuMs = nowCpuMs
  return Math.max(0, toMs - fromMs - waitedMs - majorCollectionsMs())
}

/** Since the last call. All shards share one heap, and a pause of seconds would get the shard that it hits removed. */
function majorCollectionsMs(): number {
  const major = collections.stop().statistics.filter(({ gcType }) => gcType === 'MarkSweepCompact')
  collections.start()
  return major.reduce((sum, { cost }) => sum + cost, 0) / 1000
}

function cpuMs(): number {
  const { user, system } = process.cpuUsage()
  return (user + system) / 1000
}
