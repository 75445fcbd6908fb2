/** What a row of the bench is, and the clocks that time it. */
import { CoreRoom } from '../../../server/src/room/room.ts'

export interface Cell {
  readonly cpuMs: number
  /** Further figures, such as `{ 'kB/s': 4.6 }`. */
  readonly also?: Readonly<Record<string, number>>
}

export interface Row {
  /** The timed work. After a colon follows what the size counts. */
  readonly name: string
  /** A row without a size has the same number twice, and is measured once. */
  readonly sizes: readonly [number, number]
  /** The work runs in other processes, or only once in a process, so a warm-up would be wasted. */
  readonly isCold?: boolean
  /** `tarball` is the package that `--package` names. */
  measure(size: number, tarball?: string): Promise<Cell>
}

/** `server` is the time in rooms' ticks, and `clients` the rest. */
export type Part = 'all' | 'server' | 'clients'

/** Leaves out V8's compiler threads, whose work does not grow with the size. */
function threadMs(): number {
  const { user, system } = process.threadCpuUsage()
  return (user + system) / 1000
}

/** The main thread's CPU time for `work`. */
export async function timed(work: () => unknown, part: Part = 'all'): Promise<Cell> {
  const { tick } = CoreRoom.prototype
  let server = 0
  if (part !== 'all')
    CoreRoom.prototype.tick = function (...given) {
      const from = threadMs()
      tick.apply(this, given)
      server += threadMs() - from
    }
  globalThis.gc?.()
  const from = threadMs()
  try {
    await work()
  } finally {
    CoreRoom.prototype.tick = tick
  }
  const all = threadMs() - from
  return { cpuMs: { all, server, clients: all - server }[part] }
}
