/** A server in virtual time whose process seems as busy as its players and other programs would make it. */
import { VirtualScheduler } from '@tickmesh/shared/internal'
import type { HostOptions } from '../../src/host/host-options.ts'
import type { Rules } from '../../src/index.ts'
import { type RawClient, TestServer } from '../raw-client.ts'
import { type Walkers, walkerRules, walkers } from '../test-game.ts'

export class BusyServer {
  readonly server: TestServer<Walkers>
  /** The share of the time that other programs take. */
  taken = 0
  /** By how much the clock has jumped while the process stood still. */
  stoodMs = 0
  /** After each 50 ms, the waiting process is throttled for this long, which its event loop takes for idle time. */
  throttledMs = 0
  readonly #holds: number
  #idleMs = 0
  #joined = 0

  /** `holds` players would take all the time. */
  constructor(holds: number, options: Partial<HostOptions> = {}, rules: Rules<Walkers> = walkerRules) {
    const scheduler = new VirtualScheduler()
    const timer = {
      nowMs: () => scheduler.now() + this.stoodMs,
      idleMs: () => this.#idleMs,
      wakeAt: (timeMs: number, run: () => void) => scheduler.at(timeMs - this.stoodMs, run),
    }
    this.#holds = holds
    // These clients send no inputs, and must stay all the same.
    const limits = { idleMs: 600_000, stuckMs: 600_000, ...options.limits }
    this.server = new TestServer(walkers, rules, { ...options, limits, timer }, scheduler)
  }

  /** All say hello at once, for rooms of four. */
  rush(count: number, more: object = {}): RawClient[] {
    return Array.from({ length: count }, () => {
      const client = this.server.connect()
      client.hello({ room: `room-${Math.floor(this.#joined++ / 4)}`, ...more })
      return client
    })
  }

  async run(ms: number): Promise<void> {
    for (let left = ms; left > 0; left -= 50) {
      this.#idleMs += 50 * Math.max(0, 1 - this.taken - this.server.host.stats.players / this.#holds)
      this.#idleMs += this.throttledMs
      this.stoodMs += this.throttledMs
      this.server.run(50)
      await new Promise((resolve) => setImmediate(resolve))
    }
  }
}
