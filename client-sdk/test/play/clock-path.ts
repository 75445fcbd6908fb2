/**
 * Compares a client's clock with the true server time. The path is impaired, and the client's local clock may drift,
 * jump or stop. Everything runs on virtual time, and the same seed always gives the same result.
 */

import type { ImpairmentOptions } from '@tickmesh/shared'
import { Impairment } from '@tickmesh/shared/internal'
import { ClockSync } from '../../src/clock-sync/clock-sync.ts'

const EXCHANGE_MS = 50
/** The clock counts as right while it is off by no more than this, in ms. */
const RIGHT_MS = 16
/** How often the clock is compared with the true time. */
const LOOK_MS = 10

interface Exchange {
  readonly sentLocalMs: number
  readonly serverMs: number
  readonly arrivesMs: number
}

export interface Path {
  readonly up: ImpairmentOptions
  readonly down: ImpairmentOptions
}

/** Returns a path with the same delay, jitter and loss in both directions. */
export function symmetric(options: ImpairmentOptions): Path {
  return { up: options, down: options }
}

export class ClockPath {
  readonly clock = new ClockSync()
  /** The errors of the clock during the last `run`, in ms. A positive error means that the clock was ahead. */
  errors: number[] = []
  exchangesUntilRight = 0
  exchanges = 0
  /** How often the clock ran backwards without being corrected. */
  backwards = 0
  lieMs = 0
  #trueMs = 1_000
  #localMs = 7_000
  #rate: number
  #serverAheadMs = 1_234_567.25
  #onTheWay: Exchange[] = []
  #up: Impairment
  #down: Impairment
  #lastServerMs = Number.NEGATIVE_INFINITY
  #lastSteps = 0

  constructor(path: Path, seed: number, driftPpm = 0) {
    this.#rate = 1 / (1 + driftPpm * 1e-6)
    this.#up = new Impairment({ ...path.up, seed })
    this.#down = new Impairment({ ...path.down, seed: seed + 1_000 })
  }

  get localMs(): number {
    return this.#localMs
  }

  get serverMs(): number {
    return this.#trueMs + this.#serverAheadMs
  }

  reroute(path: Path): void {
    this.#up = new Impairment({ ...path.up, seed: 77 })
    this.#down = new Impairment({ ...path.down, seed: 78 })
  }

  setLocalClock(byMs: number): void {
    this.#localMs += byMs
  }

  /** On some machines the local clock stands still while they sleep. */
  sleep(ms: number, localClock: 'runs' | 'stands'): void {
    this.#trueMs += ms
    if (localClock === 'runs') this.#localMs += ms * this.#rate
  }

  run(seconds: number): void {
    this.errors = []
    this.exchanges = 0
    this.exchangesUntilRight = 0
    const endMs = this.#trueMs + seconds * 1_000
    let lookMs = this.#trueMs
    let sendMs = this.#trueMs
    for (;;) {
      const arrivesMs = this.#onTheWay[0]?.arrivesMs ?? Number.POSITIVE_INFINITY
      const nextMs = Math.min(lookMs, sendMs, arrivesMs)
      if (nextMs >= endMs) return
      this.#goOn(Math.max(nextMs, this.#trueMs))
      this.clock.observe(this.#localMs)
      if (arrivesMs <= this.#trueMs) this.#receive()
      if (sendMs <= this.#trueMs) {
        this.#send()
        sendMs += EXCHANGE_MS
      }
      if (lookMs <= this.#trueMs) {
        this.#compare()
        lookMs += LOOK_MS
      }
    }
  }

  #goOn(toMs: number): void {
    this.#localMs += (toMs - this.#trueMs) * this.#rate
    this.#trueMs = toMs
  }

  #send(): void {
    const there = this.#up.datagramArrival(this.#trueMs, 20)
    if (there === Number.POSITIVE_INFINITY) return
    const back = this.#down.datagramArrival(there, 20)
    if (back === Number.POSITIVE_INFINITY) return
    this.#onTheWay.push({
      sentLocalMs: this.#localMs,
      serverMs: there + this.#serverAheadMs + this.lieMs,
      arrivesMs: back,
    })
    this.#onTheWay.sort((a, b) => a.arrivesMs - b.arrivesMs)
    this.lieMs = 0
  }

  #receive(): void {
    const exchange = this.#onTheWay.shift()
    if (exchange === undefined) return
    this.exchanges++
    const { sentLocalMs, serverMs } = exchange
    this.clock.onServerTime(serverMs, this.#localMs)
    this.clock.onSample(sentLocalMs, serverMs, serverMs, this.#localMs)
  }

  #compare(): void {
    if (this.clock.steps === 0) return
    const serverMs = this.clock.serverNow(this.#localMs)
    if (serverMs < this.#lastServerMs && this.clock.steps === this.#lastSteps) this.backwards++
    this.#lastServerMs = serverMs
    this.#lastSteps = this.clock.steps
    const errorMs = serverMs - this.serverMs
    this.errors.push(errorMs)
    if (Math.abs(errorMs) > RIGHT_MS) this.exchangesUntilRight = this.exchanges
  }
}

export function quantile(errors: readonly number[], q: number): number {
  const sorted = errors.map(Math.abs).sort((a, b) => a - b)
  return sorted[Math.min(sorted.length - 1, Math.floor(q * sorted.length))] ?? 0
}
