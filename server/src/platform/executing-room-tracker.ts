/** Knows which match's or effect's code runs now, so that a hang or a crash of the process can be blamed on it. */
import { AsyncLocalStorage } from 'node:async_hooks'

class ExecutingRoomTracker {
  /** Returns the room of a hook that continues after an `await`, if that is known without tracing. */
  ofAsyncHook: () => string | undefined = () => undefined
  /** The code of one room can cause a hook of another. Index 0 stands for no room. */
  readonly #stack: (string | undefined)[] = [undefined]
  #depth = 0
  readonly #storage = new AsyncLocalStorage<string | undefined>()
  #isTracing = false

  get id(): string | undefined {
    return this.#stack[this.#depth] ?? this.#storage.getStore()
  }

  /** Call this with a room before its code, and without one after it. */
  running(id?: string): void {
    if (id !== undefined) this.#stack[++this.#depth] = id
    else if (this.#depth > 0) this.#depth--
    if (this.#isTracing) this.#storage.enterWith(this.#stack[this.#depth])
  }

  /** Tracing follows a room into its promises and callbacks. It slows all of them down, so it is usually off. */
  trace(isOn: boolean): void {
    this.#isTracing = isOn
    if (!isOn) this.#storage.disable()
  }
}

export const executingRoomTracker = new ExecutingRoomTracker()
