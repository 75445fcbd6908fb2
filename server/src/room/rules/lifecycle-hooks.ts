/** The hooks about a room's stay in this process. They may run outside a tick, and are about no player. */
import type { HookRunner } from './hook-runner.ts'

export class LifecycleHooks {
  readonly #hooks: HookRunner
  /** True from `onCreate` or `onRestore` of this `room` object until its `onUnload`. */
  #isLoaded = false

  constructor(hooks: HookRunner) {
    this.#hooks = hooks
  }

  /** Returns what the hook returns, and throws what it throws. */
  onCreate(): unknown {
    return this.#load('onCreate')
  }

  /** Like `onCreate`. */
  onRestore(): unknown {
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

  #load(name: 'onCreate' | 'onRestore'): unknown {
    const hooks = this.#hooks
    this.#isLoaded = true
    hooks.hasBegun = true
    return hooks.transact(undefined, () => hooks.rules[name]?.(hooks.room), { holdsTicks: true })
  }
}
