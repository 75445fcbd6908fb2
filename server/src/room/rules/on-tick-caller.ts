/** Calls `rules.onTick`, leaves it out for a while after a throw, and records whether it has done anything. */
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
  /** The last tick in which `onTick` has written, drawn a random number, thrown, or returned a promise. */
  actedInTick = -1
  /** True if its last call has returned a promise. */
  isAsync = false
  /** The bare function, without a transaction. */
  readonly run = (): unknown => this.#hooks.rules.onTick?.(this.#hooks.room)
  readonly #hooks: Hooks
  readonly #match: Match
  readonly #backOff: BackOff<'onTick'>

  constructor(hooks: Hooks, match: Match) {
    this.#hooks = hooks
    this.#match = match
    this.#backOff = new BackOff(match.game.tickRate)
  }

  /** While a player catches up, this may be called again within a tick. */
  call(): void {
    if (this.#hooks.rules.onTick === undefined) return
    const { transaction, random, tick } = this.#match
    if (this.#backOff.waits('onTick', tick)) return
    const { writes } = transaction
    const { drawn } = random
    this.#transact(this.run)
    if (transaction.writes !== writes || random.drawn !== drawn || this.isAsync || this.#backOff.has('onTick'))
      this.actedInTick = tick
  }

  #transact(run: () => unknown): void {
    try {
      const result = this.#hooks.transact(undefined, run)
      this.isAsync = result instanceof Promise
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
