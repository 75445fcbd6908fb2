/** Times short tasks on a machine that other programs use, too. */

/** Reading the CPU time costs as much as a short task, so it is read only this often. */
const READ_EVERY_MS = 1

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
  return Math.max(0, toMs - fromMs - waitedMs)
}

function cpuMs(): number {
  const { user, system } = process.cpuUsage()
  return (user + system) / 1000
}
