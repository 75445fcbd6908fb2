/**
 * Puts a whole process on virtual time, for a framework that takes no clock as an argument. Its sockets stay real. Time
 * stands still while code runs and while loopback delivers, so the machine's load does not show in the results.
 */
import { setImmediate as nextLoopTurn, setTimeout as reallyWait } from 'node:timers/promises'
import { VirtualScheduler } from '@tickmesh/shared/internal'

/** Loopback delivers within the write. One turn of the event loop reads a message, one its answer, and one is spare. */
const LOOP_TURNS = 3

export class VirtualProcessClock {
  /** While true, time runs no faster than real time. Connecting needs that, because it waits for other threads. */
  isPaced = true
  readonly #scheduler = new VirtualScheduler()
  #hasFired = false

  /** Replaces the global clocks and timers for good. Create it before a framework is loaded. */
  constructor() {
    const epochMs = Date.now()
    performance.now = () => this.#scheduler.now()
    Date.now = () => epochMs + this.#scheduler.now()
    const clear = (timer?: { close?(): void }) => timer?.close?.()
    Object.assign(globalThis, {
      setTimeout: this.#startTimer.bind(this, false),
      setInterval: this.#startTimer.bind(this, true),
      clearTimeout: clear,
      clearInterval: clear,
    })
  }

  /** Advances time until `work` has settled. */
  async runUntil<Result>(work: Promise<Result>): Promise<Result> {
    let isSettled = false
    void Promise.allSettled([work]).then(() => {
      isSettled = true
    })
    while (!isSettled) {
      this.#hasFired = false
      this.#scheduler.runUntil(this.#scheduler.now() + 1)
      if (this.isPaced) await reallyWait(1)
      for (let turn = 0; this.#hasFired && turn < LOOP_TURNS; turn++) await nextLoopTurn()
    }
    return work
  }

  /** Like Node's timers, these wait whole milliseconds, and at least one. */
  #startTimer(repeats: boolean, run: (...args: unknown[]) => void, ms = 1, ...args: unknown[]) {
    let cancel = () => {}
    const timer = {
      ref: () => timer,
      unref: () => timer,
      close: () => cancel(),
      refresh: () => {
        cancel()
        cancel = this.#scheduler.at(this.#scheduler.now() + Math.max(1, Math.trunc(ms)), () => {
          this.#hasFired = true
          if (repeats) timer.refresh()
          run(...args)
        })
        return timer
      },
    }
    return timer.refresh()
  }
}
