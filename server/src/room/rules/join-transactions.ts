/**
 * Makes an `async` `onJoin` atomic. A room's copies lack a player who is still joining, so after a throw or a crash the
 * client joins again, and `onJoin` runs a second time. Therefore its effects and the changes to its player's character
 * wait here until the join is over. One tick then records them together with the player.
 *
 * Effects with a key do not wait: they overwrite, so a repeat does no harm, and they must keep their order.
 */
import type { Caller, Stay } from '../api/departed-player-guard.ts'

/** Far more than a join needs. Beyond it, the join commits, so that the limits on effects apply. */
const MAX_DEFERRED = 256

interface Transaction {
  /** In the order of the calls. The value says whether it is an effect with a key. */
  readonly deferred: Map<() => void, boolean>
}

export class JoinTransactions {
  readonly #open = new Map<Stay, Transaction>()
  readonly #caller: Caller | undefined
  readonly #onError: (error: unknown) => void
  /** The player whose `onJoin` runs now, before its first `await`. */
  #entered: Stay | undefined

  constructor(caller: Caller | undefined, onError: (error: unknown) => void) {
    this.#caller = caller
    this.#onError = onError
  }

  /** Call this before `onJoin`, and then `suspend` or `commit`. */
  begin(stay: Stay): void {
    this.#open.set(stay, { deferred: new Map() })
    this.#entered = stay
  }

  /** Call this when `onJoin` has returned a promise. */
  suspend(): void {
    this.runKeyed()
    this.#entered = undefined
  }

  /** Runs what the join has deferred. Its later calls act at once. */
  commit(stay: Stay | undefined, onError = this.#onError): void {
    const transaction = stay && this.#open.get(stay)
    if (stay === undefined || transaction === undefined) return
    this.#open.delete(stay)
    if (this.#entered === stay) this.#entered = undefined
    for (const run of transaction.deferred.keys()) attempt(run, onError)
  }

  /**
   * Returns the player whose `onJoin` has made the present call. Without a `Caller`, that is unknown after an `await`. All
   * joins then commit, because holding back only half of a payment would be worse.
   */
  calling(isInTick: boolean): Stay | undefined {
    if (this.#open.size === 0 || this.#entered !== undefined) return this.#entered
    if (this.#caller === undefined && !isInTick) for (const stay of this.#open.keys()) this.commit(stay)
    const stay = this.#caller?.stay
    return stay !== undefined && this.#open.has(stay) ? stay : undefined
  }

  /** Returns false if the caller must act at once. Passing the same function again adds nothing. */
  defer(stay: Stay | undefined, run: () => void, hasKey = false): boolean {
    const deferred = stay && this.#open.get(stay)?.deferred
    // An `onJoin` that turns out not to be `async` keeps the order of all its effects.
    if (deferred === undefined || (hasKey && stay !== this.#entered)) return false
    if (deferred.set(run, hasKey).size > MAX_DEFERRED) this.commit(stay)
    return true
  }

  /** Queues the keyed effects of the running `onJoin`, before it waits for them. */
  runKeyed(): void {
    const deferred = this.#entered && this.#open.get(this.#entered)?.deferred
    for (const [run, hasKey] of deferred ?? []) if (hasKey && deferred?.delete(run)) attempt(run, this.#onError)
  }
}

function attempt(run: () => void, onError: (error: unknown) => void): void {
  try {
    run()
  } catch (error) {
    onError(error)
  }
}
