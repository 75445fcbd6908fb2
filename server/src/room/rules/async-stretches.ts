/**
 * Makes each stretch between two `await`s of the rules a transaction. The first change after an `await` opens it. It ends
 * when its function does, or when the promises that were ready have had their turn: the function then waits again.
 *
 * Stretches of several functions can alternate before the first is known to be over. They then nest, and a failure also
 * fails the functions that have built on it.
 */
import { NetError } from '@tickmesh/shared'
import type { CallContext, Caller } from '../api/departed-player-guard.ts'
import type { Match } from '../match/match.ts'
import { AsyncCall } from './async-call.ts'

/** A result or an error passes this many turns of promises on its way out of nested `async` functions. */
const TURNS = 30

/** How many rooms of this process have an open stretch. Virtual time must not pass meanwhile. */
export const openStretches = { count: 0 }

export class AsyncStretches {
  /** How many calls of the rules are on the stack. */
  running = 0
  readonly #match: Match
  readonly #caller: Caller | undefined
  readonly #pending = new Set<AsyncCall>()
  readonly #byContext = new WeakMap<CallContext, AsyncCall>()
  /** The function of each open transaction, outermost first. */
  readonly #open: AsyncCall[] = []
  #turnsLeft = 0
  readonly #beforeChange = (): void => this.#enter()

  constructor(match: Match, caller: Caller | undefined) {
    this.#match = match
    this.#caller = caller
  }

  /**
   * Ends the transaction of a function that has just returned a promise. `finish` gets the function's result, as a part
   * of its last stretch.
   */
  endFirst(
    promise: PromiseLike<unknown>,
    context: CallContext | undefined,
    hasChanged: boolean,
    finish?: (result: unknown) => void,
  ): AsyncCall {
    const { transaction } = this.#match
    const call = new AsyncCall(promise, context)
    const state = this.#caller?.stateOf(promise)
    this.#follow(call, finish)
    try {
      if (state !== 'rejected') transaction.finish()
      if (state === 'pending' && transaction.hasUnsavedChange && !context?.holdsTicks) throw awaitedAfterChange()
    } catch (error) {
      call.fail(error)
    }
    call.hasFailed ||= state === 'rejected'
    call.hasCommitted = hasChanged && !call.hasFailed
    if (call.hasFailed) transaction.rollBack()
    else transaction.commit()
    return call
  }

  #follow(call: AsyncCall, finish: ((result: unknown) => void) | undefined): void {
    const { transaction } = this.#match
    const { context } = call
    this.#pending.add(call)
    transaction.listeners.beforeChange = this.#beforeChange
    if (context !== undefined) {
      this.#byContext.set(context, call)
      context.isWaiting = true
    }
    // The next function may read before it writes, and must not see what this one has left.
    this.#caller?.watch(call.promise, () => this.#undoIfFailed(call))
    const end = (): void => {
      if (context !== undefined) context.isWaiting = false
      this.#pending.delete(call)
      if (this.#pending.size === 0) transaction.listeners.beforeChange = undefined
      if (!this.#open.includes(call)) call.succeed()
      else if (this.#open.every(({ outcome }) => outcome !== undefined)) this.close()
    }
    void Promise.resolve(call.promise)
      .then((value) => {
        call.outcome = { value }
        if (!call.hasFailed) finish?.(value)
      })
      .catch((error: unknown) => this.#fail(call, error))
      .then(end)
  }

  #enter(): void {
    // A room that has failed never ends its tick.
    if (this.running > 0 || (this.#match.inTick && !this.#match.isOver)) return
    const context = this.#caller?.context
    const call = context?.isWaiting === true ? this.#byContext.get(context) : this.#unfollowed()
    if (call === undefined) return this.close()
    const other = this.#open.at(-1)
    if (other !== undefined && other !== call) {
      this.#endKnown()
      // The function may have read what is undone only now.
      if (other.hasFailed) this.#fail(call, builtOnFailure())
    }
    if (call.hasFailed) throw call.error ?? builtOnFailure()
    if (call !== this.#open.at(-1)) {
      const { transaction } = this.#match
      transaction.begin()
      transaction.hasUnsavedChange = call.hasUnsavedChange
      this.#open.push(call)
    }
    const isCounting = this.#turnsLeft > 0
    this.#turnsLeft = TURNS
    if (!isCounting) void this.#closeWhenQuiet()
  }

  /**
   * A frequent function has no context when it first returns a promise. While it waits, it stands for all changes without
   * one. If such a function has failed, they are refused, because they may be the rest of its work.
   */
  #unfollowed(): AsyncCall | undefined {
    if (this.#caller === undefined) return undefined
    const unfollowed = [...this.#pending].filter(({ context }) => context === undefined)
    return unfollowed.find(({ hasFailed }) => hasFailed) ?? unfollowed[0]
  }

  async #closeWhenQuiet(): Promise<void> {
    openStretches.count++
    while (--this.#turnsLeft > 0) await undefined
    openStretches.count--
    this.#endKnown()
    // A change without a context may be that of other code, which has not awaited.
    const waiting = this.#open.find(
      (call) => call.outcome === undefined && call.hasUnsavedChange && call.context && !call.context.holdsTicks,
    )
    if (waiting !== undefined) this.#fail(waiting, awaitedAfterChange())
    this.close()
  }

  /** Ends what has thrown, and commits the rest. Call this before other code changes the room. */
  close(): void {
    if (this.#open.length === 0) return
    this.#endKnown()
    this.#commitAll()
  }

  /** A function that has returned may still fail the checks at the end of its transaction. */
  #undoIfFailed(call: AsyncCall): void {
    if (!this.#open.includes(call)) return
    const state = this.#caller?.stateOf(call.promise)
    if (state === 'rejected') this.#undo(call)
    else if (state === 'fulfilled' && call === this.#open.at(-1)) this.#finish(call)
  }

  /** Runs the checks of the newest stretch. Returns false if they have undone it. */
  #finish(call: AsyncCall): boolean {
    try {
      this.#match.transaction.finish()
      return true
    } catch (error) {
      this.#fail(call, error)
      return false
    }
  }

  /** Ends the newest stretch, if its function is known to be over. */
  #endKnown(): void {
    const call = this.#open.at(-1)
    if (call === undefined) return
    const { transaction } = this.#match
    const state = this.#caller?.stateOf(call.promise)
    if (state === 'rejected') return this.#undo(call)
    if (!this.#finish(call)) return
    call.hasUnsavedChange = transaction.hasUnsavedChange
    if (state === 'fulfilled' && this.#open.every((other) => other === call)) this.#commitAll()
  }

  #commitAll(): void {
    for (const call of this.#open.splice(0)) {
      this.#match.transaction.commit()
      call.hasCommitted = true
      if (call.context === undefined) for (const other of this.#pending) other.hasCommitted ||= !other.context
      call.hasUnsavedChange = false
      if (!this.#pending.has(call)) call.succeed()
    }
  }

  #fail(call: AsyncCall, error: unknown): void {
    this.#undo(call)
    call.fail(error)
  }

  #undo(call: AsyncCall): void {
    const { transaction } = this.#match
    call.hasFailed = true
    // Calls without a context cannot be told apart.
    while (this.#open.some(({ context }) => context === call.context)) {
      const newest = this.#open.pop() as AsyncCall
      transaction.rollBack()
      transaction.hasUnsavedChange = this.#open.at(-1)?.hasUnsavedChange ?? false
      if (newest !== call) this.#fail(newest, builtOnFailure())
    }
  }
}

function awaitedAfterChange(): NetError {
  return new NetError(
    'BAD_STATE',
    'the function changed a character, a saved field or a persistent world, and then awaited. A crash during the wait would leave half of its work, so the change is undone.',
    'Make all such changes after the last `await`, or `await room.save()` right after them. To take a price before a call to your backend, queue an effect that answers: see `rules.answers`.',
  )
}

function builtOnFailure(): NetError {
  return new NetError(
    'BAD_STATE',
    'the function is undone, because it went on together with another `async` function that has failed.',
    'Fix that function. The log has its error, too.',
  )
}
