/** Knows which match's or effect's code runs now, so that a hang or a crash of the process can be blamed on it. */
import { AsyncLocalStorage } from 'node:async_hooks'

class ExecutingRoomTracker {
  /** The code of one room can cause a hook of another. Index 0 stands for no room. */
  readonly #stack: (string | undefined)[] = [undefined]
  #depth = 0
  readonly #storage = new AsyncLocalStorage<string | undefined>()
  readonly #effect = new AsyncLocalStorage<() => string | undefined>()
  #isTracing = false

  get id(): string | undefined {
    // Timers and sockets keep their context after tracing has ended.
    const traced = this.#isTracing ? this.#storage.getStore() : undefined
    return this.#stack[this.#depth] ?? traced ?? this.#effect.getStore()?.()
  }

  /** Call this with a room before its code, and without one after it. */
  running(id?: string): void {
    if (id !== undefined) this.#stack[++this.#depth] = id
    else if (this.#depth > 0) this.#depth--
    if (this.#isTracing) this.#storage.enterWith(this.#stack[this.#depth])
  }

  /**
   * Follows an effect's call past its `await`s, even without tracing. `idWhileRunning` must return undefined once the call
   * has finished, because a connection that it has opened keeps its context.
   */
  follow<Result>(idWhileRunning: () => string | undefined, call: () => Result): Result {
    return this.#effect.run(idWhileRunning, call)
  }

  /** Tracing follows a room into its promises and callbacks. That allocates in each call of a room's code, so it is usually off. */
  trace(isOn: boolean): void {
    this.#isTracing = isOn
    if (!isOn) this.#storage.disable()
  }
}

export const executingRoomTracker = new ExecutingRoomTracker()
