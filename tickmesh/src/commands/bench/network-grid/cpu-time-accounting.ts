/** Divides the time of one process between the server, the clients and the bench itself. */
import { readFileSync } from 'node:fs'

export type Side = 'server' | 'client' | 'bench'

export class CpuTimeAccounting {
  readonly #spentMs: Record<Side, number> = { server: 0, client: 0, bench: 0 }
  #side: Side = 'bench'
  #sinceMs = performance.now()
  #startCpuMs = cpuMs()

  /** Counts from now on. */
  restart(): void {
    this.#sinceMs = performance.now()
    this.#startCpuMs = cpuMs()
    Object.assign(this.#spentMs, { server: 0, client: 0, bench: 0 })
  }

  /** Returns the side that ran until now. */
  switchTo(side: Side): Side {
    const before = this.#side
    const nowMs = performance.now()
    this.#spentMs[before] += nowMs - this.#sinceMs
    this.#sinceMs = nowMs
    this.#side = side
    return before
  }

  as<Result>(side: Side, run: () => Result): Result {
    const before = this.switchTo(side)
    try {
      return run()
    } finally {
      this.switchTo(before)
    }
  }

  /** On a busy machine the process also waits for a core. That time is taken out. */
  read(): { readonly serverMs: number; readonly clientMs: number } {
    this.switchTo(this.#side)
    const { server, client, bench } = this.#spentMs
    const share = Math.min(1, (cpuMs() - this.#startCpuMs) / (server + client + bench))
    return { serverMs: server * share, clientMs: client * share }
  }
}

/** The CPU time of this thread. Only Linux shows it. Elsewhere it is that of the process, with the compiler's threads. */
function cpuMs(): number {
  try {
    const nanos = Number.parseInt(readFileSync('/proc/thread-self/schedstat', 'utf8'), 10)
    if (nanos > 0) return nanos / 1e6
  } catch {
    // The time of the process follows.
  }
  const { user, system } = process.cpuUsage()
  return (user + system) / 1000
}
