/**
 * Decides when a client that lost WebRTC during play tries it again, while another link carries the room. The waits grow
 * with each try, even if WebRTC worked in between.
 */
import type { Scheduler } from '@tickmesh/shared/internal'

/** The last wait repeats. */
const WAITS_MS = [30_000, 120_000, 300_000] as const

export class WebRtcRetries {
  readonly #scheduler: Scheduler
  readonly #retry: () => void
  /** -1 if WebRTC has not failed. */
  #tries = -1
  #cancel = () => {}

  constructor(scheduler: Scheduler, retry: () => void) {
    this.#scheduler = scheduler
    this.#retry = retry
  }

  failed(): void {
    this.#tries = Math.max(0, this.#tries)
  }

  /** Calls `retry` after the next wait, if WebRTC has failed. */
  start(): void {
    this.stop()
    if (this.#tries < 0) return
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
