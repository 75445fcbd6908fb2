/** The hooks about a room's stay in this process. They may run outside a tick, and are about no player. */
import { callGuarded } from '../../log/catch-game-errors.ts'
import type { Caller } from '../api/departed-player-guard.ts'
import type { HookRunner } from './hook-runner.ts'

export class LifecycleHooks {
  readonly #hooks: HookRunner
  readonly #caller: Caller | undefined
  /** True from `onCreate` or `onRestore` of this `room` object until its `onUnload`. */
  #isLoaded = false

  constructor(hooks: HookRunner, caller: Caller | undefined) {
    this.#hooks = hooks
    this.#caller = caller
  }

  /** Returns what the hook returns, and throws what it throws. */
  onCreate(): unknown {
    const { rules, room } = this.#load()
    return this.#asRoom(() => rules.onCreate?.(room))
  }

  /** Like `onCreate`. The tick loop has named the room already. */
  onRestore(): unknown {
    const { rules, room } = this.#load()
    return rules.onRestore?.(room)
  }

  onDrain(ms: number, newVersion: boolean): void {
    this.#hooks.call('onDrain', undefined, (rules, room) => rules.onDrain?.(room, ms, { newVersion }))
  }

  /** Call this when the room has closed, or is dropped. */
  onUnload(): void {
    const hooks = this.#hooks
    if (!this.#isLoaded) return
    this.#isLoaded = false
    callGuarded(
      () => this.#asRoom(() => hooks.rules.onUnload?.(hooks.room)),
      (error) => hooks.failed('onUnload', error, undefined),
    )
  }

  #load(): HookRunner {
    this.#isLoaded = true
    this.#hooks.hasBegun = true
    return this.#hooks
  }

  /** A hang or a crash in `run` is blamed on this match. */
  #asRoom(run: () => unknown): unknown {
    this.#caller?.running(this.#hooks.lateCalls.matchId)
    try {
      return run()
    } finally {
      this.#caller?.running()
    }
  }
}
