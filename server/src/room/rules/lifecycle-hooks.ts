/** The hooks about a room's time in this process. They may run outside a tick, and are about no player. */
import type { Continuation, HookRunner } from './hook-runner.ts'

export class LifecycleHooks {
  readonly #hooks: HookRunner
  /** True from `onCreate` or `onRestore` of this `room` object until its `onUnload`. */
  #isLoaded = false

  constructor(hooks: HookRunner) {
    this.#hooks = hooks
  }

  /** Throws what the hook throws. If it is `async`, returns a promise that settles when all of it has run. */
  onCreate(): Promise<void> | undefined {
    return this.#load('onCreate')
  }

  /** Like `onCreate`. */
  onRestore(): Promise<void> | undefined {
    return this.#load('onRestore')
  }

  onDrain(ms: number, newVersion: boolean): void {
    this.#hooks.call('onDrain', undefined, (rules, room) => rules.onDrain?.(room, ms, { newVersion }))
  }

  /** Call this when the room has closed, or is dropped. */
  onUnload(): void {
    if (!this.#isLoaded) return
    this.#isLoaded = false
    this.#hooks.call('onUnload', undefined, (rules, room) => rules.onUnload?.(room))
  }

  #load(name: 'onCreate' | 'onRestore'): Promise<void> | undefined {
    const hooks = this.#hooks
    this.#isLoaded = true
    hooks.hasBegun = true
    return this.#call(name, () => hooks.rules[name]?.(hooks.room))
  }

  #call(name: string, run: () => unknown): Promise<void> | undefined {
    const result = this.#hooks.transact(undefined, run)
    if (!(result instanceof Promise)) return undefined
    return new Promise((resolve) => {
      const resume = async (continuation: Continuation) => this.#call(name, continuation)
      this.#hooks.defer(result, {
        name,
        resumesWithoutTick: true,
        resume: (continuation) => resolve(resume(continuation)),
      })
    })
  }
}
