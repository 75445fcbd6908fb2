/** Writes the times of a run into the checked-in table, as they would be on the machine that the budgets are for. */
import type { Sources } from '../rigs/test-files.ts'
import { filesWith, withMoreInProve } from './plan.ts'
import { type FileTimes, linesOf, PARTS, type Part, readTimes, TIMES_FILE, writeTimes } from './recorded-times.ts'
import type { FileResult } from './results.ts'

/** What `referenceMs` returns on the slow cores of the budgets: a Xeon at 2.0 GHz, with Node 20. */
const REFERENCE_MS = 77
/** Two measurements on one machine can differ by this factor. */
const NOISE = 1.3

/** The CPU time of a fixed piece of work, without compiler or garbage collector. The best of several tries is the least disturbed. */
function referenceMs(): number {
  const tries = Array.from({ length: 9 }, () => {
    const values = Float64Array.from({ length: 500_000 }, (_, at) => Math.sin(at))
    const before = process.cpuUsage()
    values.sort()
    const { user, system } = process.cpuUsage(before)
    return (user + system) / 1000
  })
  return Math.min(...tries)
}

/**
 * Returns the factor for the CPU times of a machine, by how long it takes for the reference. Without it, figures from a
 * fast machine would make room in the budget that CI does not have. A machine that seems slow may only be busy, so its
 * figures stay as they are.
 */
export function scaleOf(slowness = referenceMs() / REFERENCE_MS): number {
  return slowness < 1 / NOISE ? 1 / slowness : 1
}

/** Drops the figures of files and parts that no longer exist. */
function stillValid(times: ReadonlyMap<string, FileTimes>, sources: Sources): Map<string, FileTimes> {
  const valid = new Map<string, FileTimes>()
  for (const part of PARTS)
    for (const { path } of part === 'prove' ? withMoreInProve(sources) : filesWith(part, sources)) {
      const old = times.get(path)
      if (old?.[part] !== undefined) valid.set(path, { lines: old.lines, ...valid.get(path), [part]: old[part] })
    }
  return valid
}

/** Returns a line for the terminal. A file that failed keeps its figures, because it may have ended early. */
export function recordTimes(
  root: string,
  sources: Sources,
  part: Part,
  results: readonly FileResult[],
  scale: number,
): string {
  const times = stillValid(readTimes(root), sources)
  const passed = results.filter(({ failures }) => failures.length === 0)
  for (const { path, seconds, cpuSeconds = 0 } of passed) {
    const lines = linesOf(sources.get(path) ?? '')
    times.set(path, { ...times.get(path), lines, [part]: { wall: seconds, cpu: cpuSeconds * scale } })
  }
  writeTimes(root, times)
  const scaled = scale === 1 ? '' : ` CPU times count ${scale.toFixed(1)} times, for the speed of this machine.`
  return `Wrote the "${part}" times of ${passed.length} of ${results.length} files to ${TIMES_FILE}.${scaled}`
}
