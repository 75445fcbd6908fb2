/**
 * The two clocks of a simulated machine. Timers use the local clock, which runs slightly too fast or too slow, but
 * never jumps. The wall clock can jump.
 */
import type { VirtualScheduler } from '@tickmesh/shared/internal'

export class MachineClock {
  /** Until when the machine's process has last stood still, in the simulation's time. */
  stoodStillMs = Number.NEGATIVE_INFINITY
  readonly #time: VirtualScheduler
  #rate: number
  #trueMs = 0
  #localMs: number
  #wallAheadMs: number

  constructor(time: VirtualScheduler, localAtZeroMs: number, rate: number, wallAheadMs: number) {
    this.#time = time
    this.#localMs = localAtZeroMs
    this.#rate = rate
    this.#wallAheadMs = wallAheadMs
  }

  get localMs(): number {
    return this.#localMs + (this.#time.now() - this.#trueMs) * this.#rate
  }

  get wallMs(): number {
    return this.localMs + this.#wallAheadMs
  }

  /** Returns the true time at which the local clock will show `localMs`, if its speed does not change until then. */
  trueAt(localMs: number): number {
    return this.#trueMs + (localMs - this.#localMs) / this.#rate
  }

  setRate(rate: number): void {
    this.#localMs = this.localMs
    this.#trueMs = this.#time.now()
    this.#rate = rate
  }

  stepWall(byMs: number): void {
    this.#wallAheadMs += byMs
  }
}
