/**
 * The timers of a process on a simulated machine. They follow the machine's own clock and may fire late, but never
 * early. They wait while the process is frozen, and never fire once it has died.
 */
import type { TickTimer } from '@tickmesh/server/host'
import type { VirtualScheduler } from '@tickmesh/shared/internal'
import type { ServerHome } from './gameplay-api.ts'

const LATE_MS = 0.15

export class MachineTimer implements TickTimer {
  readonly #machine: ServerHome
  readonly #time: VirtualScheduler
  readonly #boot: number

  constructor(machine: ServerHome, time: VirtualScheduler) {
    this.#machine = machine
    this.#time = time
    this.#boot = machine.boot
  }

  nowMs(): number {
    return this.#machine.clock.localMs
  }

  wakeAt(timeMs: number, run: () => void): () => void {
    const machine = this.#machine
    const time = this.#time
    let wanted = true
    const cancel = time.at(Math.max(time.now(), machine.clock.trueAt(timeMs)) + LATE_MS, () => {
      if (machine.boot !== this.#boot) return
      machine.accept(() => {
        if (wanted) run()
      })
    })
    return () => {
      wanted = false
      cancel()
    }
  }
}
