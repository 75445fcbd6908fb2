/**
 * Lets real time pass while `async` functions of a game wait for something real, such as a file or a database. In a test
 * it would otherwise take an hour of virtual time until a file is read.
 */

interface WaitingHost {
  /** How many `async` functions of the game run, and for how many of them players wait. */
  readonly hooks: { readonly running: number; readonly awaited: number }
}

/** Players wait for a function at most as long as a server lets them. After that, tests go on at full speed. */
const MAX_AWAITED_MS = 10_000
/** A function that nothing waits for, and that runs for more steps than this, waits for something real. */
const REAL_AFTER_STEPS = 10
/** For how many steps real time passes for it. */
const REAL_STEPS = 500

export class RealIoWaiter {
  readonly #host: WaitingHost
  /** For how many ms players have waited since such a function was done last. */
  #awaitedMs = 0
  #awaited = 0
  #running = 0
  /** How many steps there were since a function of the game has begun or ended. */
  #quietSteps = 0

  constructor(host: WaitingHost) {
    this.#host = host
  }

  /** Call this after each step of virtual time. Returns whether to call `pass` now. */
  isNeeded(): boolean {
    const { running, awaited } = this.#host.hooks
    this.#quietSteps = running === this.#running ? this.#quietSteps + 1 : 0
    this.#running = running
    if (awaited < this.#awaited) this.#awaitedMs = 0
    this.#awaited = awaited
    if (awaited > 0 && this.#awaitedMs < MAX_AWAITED_MS) return true
    return running > 0 && this.#quietSteps > REAL_AFTER_STEPS && this.#quietSteps < REAL_STEPS
  }

  /**
   * Lets everything run that is due in real time. While players wait for a function of the game, this takes `stepMs`, or
   * less if the function is done earlier. So a database has as much time as on a server.
   */
  async pass(stepMs: number): Promise<void> {
    const awaited = this.#awaited
    this.#awaitedMs += awaited > 0 ? stepMs : 0
    const endMs = performance.now() + stepMs
    do await new Promise((resolve) => setTimeout(resolve, 0))
    while (awaited > 0 && this.#host.hooks.awaited >= awaited && performance.now() < endMs)
  }
}
