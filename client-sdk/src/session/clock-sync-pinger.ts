/** Measures the server's clock with pings: several on a new link, later single ones while it is silent. */

import type { ClockSync } from '../clock-sync/clock-sync.ts'
import type { ClientHost } from '../platform/client-host.ts'

const BURST = 5
const BURST_INTERVAL_MS = 40
/** At most this many pings wait for an answer. Older ones count as lost. */
const MAX_PINGS = 16

export class ClockSyncPinger {
  lastMs = 0
  readonly #host: ClientHost
  readonly #clock: ClockSync
  readonly #send: (message: object) => void
  readonly #sentMs = new Map<number, number>()
  #lastId = 0

  constructor(host: ClientHost, clock: ClockSync, send: (message: object) => void) {
    this.#host = host
    this.#clock = clock
    this.#send = send
  }

  burst(): void {
    for (let n = 0; n < BURST; n++) this.#host.at(this.#host.now() + n * BURST_INTERVAL_MS, () => this.ping())
  }

  /** `ack` is the tick of a snapshot that the ping acknowledges. `asksLoss` asks whether inputs get lost. */
  ping(ack?: number, asksLoss?: true): void {
    this.#lastId = (this.#lastId + 1) % 65_536
    this.lastMs = this.#host.now()
    this.#sentMs.set(this.#lastId, this.lastMs)
    for (const id of this.#sentMs.keys()) if (this.#sentMs.size > MAX_PINGS) this.#sentMs.delete(id)
    this.#send({ t: 'ping', id: this.#lastId, ack, drift: this.#clock.driftDetector?.driftPct, asksLoss })
  }

  /** Returns when the ping was sent that this answers; NaN if that is unknown. */
  onPong(id: number, serverMs: number, nowMs: number): number {
    const sentMs = this.#sentMs.get(id)
    if (sentMs === undefined) return Number.NaN
    this.#sentMs.delete(id)
    this.#clock.onSample(sentMs, serverMs, serverMs, nowMs)
    return sentMs
  }
}
