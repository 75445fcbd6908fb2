/** A call of the rules that has returned a promise. As a promise, it settles when its last stretch is committed or undone. */
import type { CallContext } from '../api/departed-player-guard.ts'

export class AsyncCall implements PromiseLike<unknown> {
  /** True if a stretch that has changed something is committed. */
  hasCommitted = false
  /** True once a stretch is undone. The function may still run, but can change nothing. */
  hasFailed = false
  error: unknown
  /** Set when the function has returned. */
  outcome: { readonly value: unknown } | undefined
  /** True if it has changed saved data in the open stretch, and has not called `room.save()` since. */
  hasUnsavedChange = false
  readonly promise: PromiseLike<unknown>
  /** Undefined if the server cannot tell this function's later stretches from other code. */
  readonly context: CallContext | undefined
  readonly then: PromiseLike<unknown>['then']
  #resolve: (value: unknown) => void = () => {}
  #reject: (error: unknown) => void = () => {}

  constructor(promise: PromiseLike<unknown>, context: CallContext | undefined) {
    this.promise = promise
    this.context = context
    const done = new Promise((resolve, reject) => {
      this.#resolve = resolve
      this.#reject = reject
    })
    this.then = done.then.bind(done)
  }

  /** Only the first of these two calls counts. */
  succeed(): void {
    this.#resolve(this.outcome?.value)
  }

  fail(error: unknown): void {
    this.hasFailed = true
    this.error ??= error
    this.#reject(error)
  }
}
