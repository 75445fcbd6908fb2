/** Remembers for which player code was called. Node passes that on to all code that runs after an `await`. */
import { AsyncLocalStorage } from 'node:async_hooks'
import { executingRoomTracker } from './platform/executing-room-tracker.ts'
import type { Caller, Stay } from './room/api/departed-player-guard.ts'

const CHECK_AFTER_MS = 1_000

/**
 * Before Node 24, an enabled storage makes each timer and each read from a socket slower. So it is disabled soon after
 * the rules were called, unless one of their functions is still waiting.
 */
export class AsyncCallContext implements Caller {
  readonly #storage = new AsyncLocalStorage<Stay | undefined>()
  /** The players for whom the rules were called since the last check. */
  readonly #called = new Set<Stay>()
  /** True once a check has found a waiting function. Tracking one that never ends would keep its room in memory. */
  #staysEnabled = false

  get stay(): Stay | undefined {
    return this.#storage.getStore()
  }

  set stay(stay: Stay | undefined) {
    this.#storage.enterWith(stay)
    if (stay === undefined || this.#staysEnabled) return
    if (this.#called.size === 0) setTimeout(() => this.#check(), CHECK_AFTER_MS).unref()
    this.#called.add(stay)
  }

  running(match?: string): void {
    executingRoomTracker.running(match)
  }

  #check(): void {
    this.#staysEnabled = [...this.#called].some(({ runningHooks }) => runningHooks > 0)
    this.#called.clear()
    if (!this.#staysEnabled) this.#storage.disable()
  }
}

/** All servers of the process share this caller: in Node 20, each further storage makes every promise slower. */
export const asyncCallContext: Caller = new AsyncCallContext()

executingRoomTracker.ofAsyncHook = () => {
  const { stay } = asyncCallContext
  // A socket or timer keeps the stay of the hook that created it, long after that hook has ended.
  return stay !== undefined && (stay.runningHooks > 0 || stay.isJoining) ? stay.lateCalls?.matchId : undefined
}
