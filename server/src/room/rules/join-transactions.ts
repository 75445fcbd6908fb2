/**
 * A room's copies lack a player who is still joining, so after a throw or a crash an `async` `onJoin` runs a second time.
 * Therefore what it does to its character and by effects, before its first `await`, waits here until the join is over.
 *
 * That is safe only while the hook has changed nothing else, which could be the other half of a trade. So any other change
 * commits the join in the same tick. Code after an `await` runs between two ticks, and its caller is unknown, so a change
 * there commits all joins.
 */
import { isAsyncFunction, isSameWorld } from '@tickmesh/shared/internal'
import type { Stay } from '../api/departed-player-guard.ts'
import type { Match } from '../match/match.ts'

/** Far more than a join needs. Beyond it, the join commits, so that the limits on effects apply. */
const MAX_DEFERRED = 256

export class JoinTransactions {
  /** What each join has deferred, in the order of its calls. */
  readonly #open = new Map<Stay, Set<() => void>>()
  readonly #match: Match
  readonly #onError: (error: unknown) => void
  /** The player whose `onJoin` runs now, before its first `await`. */
  #entered: Stay | undefined

  constructor(match: Match, onError: (error: unknown) => void) {
    this.#match = match
    this.#onError = onError
  }

  /** Call this with the rules' `onJoin`, and a function that calls it. */
  run(stay: Stay, onJoin: unknown, call: () => unknown): unknown {
    const { game, sim } = this.#match
    // No snapshot shows a change of `opaque`.
    if (!isAsyncFunction(onJoin) || game.opaque !== undefined) return call()
    sim.world.seal()
    const before = sim.world.ints.slice()
    const deferred = new Set<() => void>()
    this.#open.set(stay, deferred)
    this.#entered = stay
    const result = call()
    this.#entered = undefined
    if (deferred.size === 0 || !isSameWorld(game, before, sim.world.ints)) this.commit(stay)
    return result
  }

  /**
   * Takes an effect, or a write of the character of `owner`. Returns false if the caller must act at once. Passing the same
   * function again adds nothing.
   */
  defer(action: () => void, owner = this.#entered): boolean {
    const deferred = owner !== undefined && owner === this.#entered ? this.#open.get(owner) : undefined
    if (deferred !== undefined && deferred.size < MAX_DEFERRED) {
      deferred.add(action)
      return true
    }
    this.changed()
    this.commit(owner)
    return false
  }

  /** Call this before the rules change anything that cannot wait, other than a field or a grid. */
  changed(): void {
    if (this.#open.size === 0) return
    if (this.#match.inTick) this.commit(this.#entered)
    else this.#commitAll()
  }

  /** Call this before each tick. Finds the writes to fields and grids since the last one. */
  beforeTick(): void {
    if (this.#open.size === 0) return
    const { game, sim, history } = this.#match
    const stored = history.find(history.newestTick)
    if (stored === undefined || !isSameWorld(game, stored, sim.world.ints)) this.#commitAll()
  }

  /** Runs what the join has deferred. Its later calls act at once. */
  commit(stay: Stay | undefined): void {
    const deferred = stay && this.#open.get(stay)
    if (stay === undefined || deferred === undefined) return
    this.#open.delete(stay)
    for (const action of deferred) {
      try {
        action()
      } catch (error) {
        this.#onError(error)
      }
    }
  }

  #commitAll(): void {
    for (const stay of this.#open.keys()) this.commit(stay)
  }
}
