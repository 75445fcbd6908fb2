/** Measures CPU time, with that of the programs that this process has started. */
import { existsSync, readdirSync, readFileSync } from 'node:fs'

/** Linux reports times in hundredths of a second on every architecture that Node supports. */
const TICKS_PER_SECOND = 100

/** A process can end at any moment. Its parent then has its time. */
function unlessEnded(read: () => string[]): string[] {
  try {
    return read()
  } catch {
    return []
  }
}

/** The time of a process, of its children that have ended, and of those that still run. */
function secondsOfTree(pid: string): number {
  const read = (file: string) => readFileSync(`/proc/${pid}/${file}`, 'utf8')
  // The program's name is the second field, and may contain spaces. The 14th to the 17th fields are the times.
  const times = unlessEnded(() => read('stat').split(') ').at(-1)?.split(' ').slice(11, 15) ?? [])
  const children = unlessEnded(() => readdirSync(`/proc/${pid}/task`)).flatMap((thread) =>
    unlessEnded(() => read(`task/${thread}/children`).match(/\d+/g) ?? []),
  )
  const own = times.reduce((sum, ticks) => sum + Number(ticks), 0) / TICKS_PER_SECOND
  return children.reduce((sum, child) => sum + secondsOfTree(child), own)
}

/** Returns undefined on systems other than Linux. */
export function cpuSeconds(): number | undefined {
  return existsSync('/proc/self/stat') ? secondsOfTree('self') : undefined
}
