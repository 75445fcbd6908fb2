/**
 * The `async` functions of one room's rules that have not ended. They cannot move to another shard, so a planned migration
 * or a stop waits for them. This small object may outlive the room.
 */

/** A migration waits for a function until it has run for this long. Requests time out after 10 s by default. */
export const MAX_CALL_MS = 5_000
/** Timers and `onTick` go on meanwhile, and may never leave a gap. A migration waits this long for a gap. */
const MAX_GAP_MS = 500

export class PendingAsyncHooks {
  /** True if `room.call` has run since the last tick. What it has changed reaches other shards with the next one. */
  hasUnloggedCall = false
  readonly #calls = new Set<{ readonly sinceMs: number }>()
  #wait: { readonly sinceMs: number; untilMs: number } | undefined

  get running(): number {
    return this.#calls.size
  }

  /** True while a migration waits. Messages that could start further functions are then left to the next shard. */
  get areAwaited(): boolean {
    return this.#wait !== undefined
  }

  /** Whether a function runs that a migration or a stop would wait for. */
  isBusy(nowMs: number): boolean {
    return [...this.#calls].some(({ sinceMs }) => nowMs - sinceMs < MAX_CALL_MS)
  }

  /** Begins the wait even if no function runs, because the server waits for other rooms. */
  awaitForStop(nowMs: number): void {
    this.#wait = { sinceMs: nowMs, untilMs: nowMs + MAX_GAP_MS }
  }

  /** Counts a function as running until the result is called. */
  begin(nowMs: number): () => void {
    const call = { sinceMs: nowMs }
    this.#calls.add(call)
    return () => void this.#calls.delete(call)
  }

  /** Returns whether a migration has to wait. Call this again until it need not. `maxMs` is the most time that it can spare. */
  delayMigration(nowMs: number, maxMs = Number.POSITIVE_INFINITY): boolean {
    const young = [...this.#calls].filter(({ sinceMs }) => nowMs - sinceMs < MAX_CALL_MS)
    if (young.length === 0 && !this.hasUnloggedCall) return false
    this.#wait ??= { sinceMs: nowMs, untilMs: nowMs + MAX_GAP_MS }
    const wait = this.#wait
    if (young.some(({ sinceMs }) => sinceMs <= wait.sinceMs)) wait.untilMs = nowMs + MAX_GAP_MS
    return nowMs < Math.min(wait.untilMs, wait.sinceMs + maxMs)
  }

  /** Call this when the room stays after all, or ends. */
  stopWaiting(): void {
    this.#wait = undefined
  }
}
