/** Decides when a client tries to switch to WebRTC, or back from it: at once, and then with growing waits. */
import type { Scheduler } from '@tickmesh/shared/internal'

/** The last wait repeats. */
const WAITS_MS = [0, 1_000, 10_000, 30_000, 120_000] as const

export class WebRtcRetries {
  readonly #scheduler: Scheduler
  readonly #retry: () => void
  #tries = 0
  #cancel = () => {}

  constructor(scheduler: Scheduler, retry: () => void) {
    this.#scheduler = scheduler
    this.#retry = retry
  }

  /** Forgets earlier tries, because the network or the server may be a different one now. */
  reset(): void {
    this.#tries = 0
  }

  /** Calls `retry` after the next wait. */
  start(): void {
    this.stop()
    const waitMs = WAITS_MS[Math.min(this.#tries, WAITS_MS.length - 1)] ?? 0
    this.#cancel = this.#scheduler.at(this.#scheduler.now() + waitMs, () => {
      this.#tries++
      this.#retry()
    })
  }

  stop(): void {
    this.#cancel()
  }
}
