/** Remembers which call of the rules runs. Node passes that on to all code after an `await`. Browsers get `caller-browser.ts`. */
import { AsyncLocalStorage } from 'node:async_hooks'
// A test of a game may have replaced the global `setTimeout`.
import { setTimeout } from 'node:timers'
import { inspect } from 'node:util'
import v8 from 'node:v8'
import { executingRoomTracker } from '../platform/executing-room-tracker.ts'
import type { CallContext, Caller, PromiseState } from '../room/api/departed-player-guard.ts'

const CHECK_AFTER_MS = 1_000
const BRIEF = { depth: 0, customInspect: false, colors: false, maxStringLength: 0 }

/**
 * Promise hooks make every promise of the process slower. So they are stopped soon after the rules were called, unless
 * one of their functions is still waiting.
 */
export class NodeCaller implements Caller {
  readonly #storage = new AsyncLocalStorage<CallContext | undefined>()
  /** The calls since the last check that run or have waited. Each keeps its player in memory. */
  #called: CallContext[] = []
  /** True once a check has found a waiting function. Tracking one that never ends would keep its room in memory. */
  #keepsHooks = false
  readonly #later: (run: () => void) => void
  readonly #watchers = new WeakMap<object, () => void>()
  /** The watchers of the promises that were settled in this microtask. */
  readonly #due: (() => void)[] = []
  #stopHooks: (() => void) | undefined

  constructor(later: (run: () => void) => void) {
    this.#later = later
  }

  get context(): CallContext | undefined {
    return this.#storage.getStore()
  }

  set context(context: CallContext | undefined) {
    this.#storage.enterWith(context)
    // An outer call is set again when its inner one ends.
    while (this.#called.at(-1)?.isWaiting === false) this.#called.pop()
    if (context === undefined || this.#keepsHooks) return
    if (this.#stopHooks === undefined) this.#later(() => this.#check())
    this.#stopHooks ??= this.#startHooks()
    this.#called.push(context)
  }

  running(match?: string): void {
    executingRoomTracker.running(match)
  }

  /** The language tells a promise's state only in a later microtask, and a tick cannot wait for that. */
  stateOf(promise: PromiseLike<unknown>): PromiseState {
    if (!(promise instanceof Promise)) return 'pending'
    const [, state = 'fulfilled'] = /^[^{]*\{\s*<(pending|rejected)>/.exec(inspect(promise, BRIEF)) ?? []
    return state as PromiseState
  }

  watch(promise: PromiseLike<unknown>, run: () => void): void {
    this.#watchers.set(promise, run)
  }

  /** V8 reports only the end of an `await` that has begun while hooks were on. */
  #startHooks(): () => void {
    const settled = (promise: object): void => {
      const run = this.#watchers.get(promise)
      if (run !== undefined) this.#due.push(run)
    }
    const before = (): void => {
      while (this.#due.length > 0) this.#due.shift()?.()
    }
    try {
      return v8.promiseHooks.createHook({ settled, before }) as () => void
    } catch {
      // Bun has no such hooks.
      return () => {}
    }
  }

  #check(): void {
    this.#keepsHooks = this.#called.some(({ isWaiting }) => isWaiting)
    this.#called = []
    if (this.#keepsHooks) return
    this.#stopHooks?.()
    this.#stopHooks = undefined
  }
}

/** All servers of the process share this caller: each further set of hooks makes every promise slower. */
export const caller: Caller | undefined = new NodeCaller((run) => setTimeout(run, CHECK_AFTER_MS).unref())

executingRoomTracker.ofAsyncHook = () => {
  const context = caller.context
  // A socket or timer keeps the context of the call that created it, long after that call has ended.
  return context?.isWaiting === true ? context.matchId : undefined
}
