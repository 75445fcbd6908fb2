/**
 * Only edition 3 runs this, because the manual of 0.6.0 promises it.
 *
 * A watch survives a migration, but a callback of `room.after` or `room.every` that would end it does not. So the copies
 * of a room get that callback's due tick as the end of the watch. A callback counts as ending a player's watch if:
 *
 * - the same call of the rules has started both, or a callback that counts has started it;
 * - or it belongs to no particular watch, runs once, and its code has `.watch(undefined)`.
 */
import type { ServerPlayer } from '../../../room/players/player.ts'
import type { HookRunner } from '../../../room/rules/hook-runner.ts'
import type { Callback, CallbackObserver } from '../../../room/rules/tick-timers.ts'

/** Minifiers write `void 0`. */
const ENDS_A_WATCH = /\.watch\(\s*(undefined|void 0)\s*\)/

export class KillCamDeadlines implements CallbackObserver {
  /** Set when a deadline may have changed. */
  hasChanged = false
  readonly #hookRunner: Pick<HookRunner, 'callId'>
  /** The waiting callbacks that count, each with its watchers. An empty set stands for all. */
  readonly #watchersOf = new Map<Callback, Set<ServerPlayer>>()
  /** What the latest call of the rules has started. */
  readonly #call = { id: -1, watchers: new Set<ServerPlayer>(), callbacks: new Set<Callback>() }

  constructor(hookRunner: Pick<HookRunner, 'callId'>) {
    this.#hookRunner = hookRunner
  }

  /** The tick in which the first callback that may end this player's watch is due. Infinite if there is none. */
  tickOf(watcher: ServerPlayer): number {
    let tick = Number.POSITIVE_INFINITY
    for (const [{ dueTick }, watchers] of this.#watchersOf)
      if (watchers.size === 0 || watchers.has(watcher)) tick = Math.min(tick, dueTick)
    return tick
  }

  watchBegan(watcher: ServerPlayer): void {
    const { watchers, callbacks } = this.#currentCall()
    watchers.add(watcher)
    for (const callback of callbacks) this.#pair(callback, (this.#watchersOf.get(callback) ?? new Set()).add(watcher))
  }

  /** The player's next watch has nothing to do with the callbacks of this one. */
  watchEnded(watcher: ServerPlayer): void {
    this.#call.watchers.delete(watcher)
    for (const [callback, watchers] of this.#watchersOf)
      if (watchers.delete(watcher) && watchers.size === 0) this.#watchersOf.delete(callback)
  }

  started(callback: Callback, startedBy: Callback | undefined): void {
    const call = this.#currentCall()
    call.callbacks.add(callback)
    const watchers = new Set([...call.watchers, ...((startedBy && this.#watchersOf.get(startedBy)) ?? [])])
    if (watchers.size > 0 || (callback.everyTicks === 0 && ENDS_A_WATCH.test(`${callback.run}`)))
      this.#pair(callback, watchers)
  }

  repeated(callback: Callback): void {
    if (this.#watchersOf.has(callback)) this.hasChanged = true
  }

  ended(callback: Callback): void {
    this.#call.callbacks.delete(callback)
    if (this.#watchersOf.delete(callback)) this.hasChanged = true
  }

  #pair(callback: Callback, watchers: Set<ServerPlayer>): void {
    this.#watchersOf.set(callback, watchers)
    this.hasChanged = true
  }

  #currentCall() {
    const call = this.#call
    if (call.id !== this.#hookRunner.callId) {
      call.id = this.#hookRunner.callId
      call.watchers.clear()
      call.callbacks.clear()
    }
    return call
  }
}
