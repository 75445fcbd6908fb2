/** Calls `rules.onTick`, and leaves it out for a while after a throw. */
import type { UntypedRules } from '../api/check-rules.ts'
import type { Match } from '../match/match.ts'
import { BackOff } from './back-off.ts'

interface Hooks {
  readonly rules: UntypedRules
  readonly room: object
  transact(player: undefined, run: () => unknown): unknown
  defer(promise: Promise<unknown>, call: { name: string; resume(continuation: () => unknown): void }): void
  failed(name: string, error: unknown, player: undefined): void
}

export class OnTickCaller {
  readonly #hooks: Hooks
  readonly #match: Match
  readonly #backOff: BackOff<'onTick'>
  readonly #run = (): unknown => this.#hooks.rules.onTick?.(this.#hooks.room)

  constructor(hooks: Hooks, match: Match) {
    this.#hooks = hooks
    this.#match = match
    this.#backOff = new BackOff(match.game.tickRate)
  }

  call(): void {
    if (this.#hooks.rules.onTick !== undefined && !this.#backOff.waits('onTick', this.#match.tick))
      this.#transact(this.#run)
  }

  #transact(run: () => unknown): void {
    try {
      const result = this.#hooks.transact(undefined, run)
      if (result instanceof Promise) this.#defer(result)
      else this.#backOff.forget('onTick')
    } catch (error) {
      this.#backOff.threw('onTick', this.#match.tick)
      this.#hooks.failed('onTick', error, undefined)
    }
  }

  // A function of its own: with its closure, `#transact` would allocate memory in every tick.
  #defer(promise: Promise<unknown>): void {
    this.#hooks.defer(promise, { name: 'onTick', resume: (continuation) => this.#transact(continuation) })
  }
}
