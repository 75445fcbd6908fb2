/** A call of the rules that has returned a promise. As a promise, it settles when its last stretch is committed or undone. */
import type { CallContext } from '../api/departed-player-guard.ts'

interface Settle {
  resolve?(value: unknown): void
  reject?(error: unknown): void
}

export class AsyncCall extends Promise<unknown> {
  static override readonly [Symbol.species] = Promise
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
  readonly #settle: Settle

  constructor(promise: PromiseLike<unknown>, context: CallContext | undefined) {
    const settle: Settle = {}
    super((resolve, reject) => Object.assign(settle, { resolve, reject }))
    this.#settle = settle
    this.promise = promise
    this.context = context
  }

  /** Only the first of these two calls counts. */
  succeed(): void {
    this.#settle.resolve?.(this.outcome?.value)
  }

  fail(error: unknown): void {
    this.hasFailed = true
    this.error ??= error
    this.#settle.reject?.(error)
  }
}
