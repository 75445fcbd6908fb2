/**
 * Tells a server's garbage and compiled code from the rest of its heap. Each process prints its heap spaces after a full
 * collection. The probe starts none, because that would free memory that a real server still has.
 */
import { sum } from '../../figures.ts'

const MARK = 'heap-probe '
/** In Node 24, V8 keeps bytecode and deoptimization data in trusted spaces. Type feedback stays among the objects. */
const COMPILED = /code|trusted/

/** Each process of the server loads this first. */
export const HEAP_PROBE = `
if (require('node:worker_threads').isMainThread) {
  const { PerformanceObserver, constants } = require('node:perf_hooks')
  new PerformanceObserver((list) => {
    if (!list.getEntries().some(({ detail }) => detail.kind === constants.NODE_PERFORMANCE_GC_MAJOR)) return
    const spaces = require('node:v8').getHeapSpaceStatistics().map((space) => [space.space_name, space.space_used_size])
    process.stdout.write('${MARK}' + JSON.stringify({ pid: process.pid, spaces }) + '\\n')
  }).observe({ entryTypes: ['gc'] })
}`

type Spaces = readonly (readonly [name: string, bytes: number])[]

export class CollectedHeaps {
  readonly #newest = new Map<number, Spaces>()

  /** Returns false if the line is not from the probe. */
  read(line: string): boolean {
    const [, report] = line.split(MARK)
    if (report === undefined) return false
    const { pid, spaces }: { pid: number; spaces: Spaces } = JSON.parse(report)
    this.#newest.set(pid, spaces)
    return true
  }

  /** What survived the last full collection of these processes. Those without one, such as shells, do not count. */
  of(pids: readonly number[]): { objectBytes: number; codeBytes: number } {
    const spaces = pids.flatMap((pid) => this.#newest.get(pid) ?? [])
    const bytes = (counts: (space: string) => boolean): number =>
      spaces.length === 0 ? Number.NaN : sum(spaces.map(([name, used]) => (counts(name) ? used : 0)))
    return {
      objectBytes: bytes((name) => !COMPILED.test(name) && !name.startsWith('new_')),
      codeBytes: bytes((name) => COMPILED.test(name)),
    }
  }
}
