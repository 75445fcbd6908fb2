/** The calls of `room.effectsDone` that wait. */
import { NetError } from '@tickmesh/shared'
import type { TickTimer } from '../../tick/tick-timer.ts'

/** Less than an `async` `onJoin` may take, so that a player who waits in vain hears why. */
const MAX_WAIT_MS = 8_000

export class KeyWaiters {
  readonly #checks = new Map<string, Set<() => void>>()

  /** Resolves once a check finds that `isDone`. Rejects with TIMED_OUT after 8 s. */
  wait(key: string, timer: TickTimer, isDone: () => boolean): Promise<void> {
    if (isDone()) return Promise.resolve()
    const done = new Promise<void>((resolve, reject) => {
      const checks = this.#checks.get(key) ?? new Set()
      const end = (settle: () => void): void => {
        cancel()
        checks.delete(check)
        if (checks.size === 0) this.#checks.delete(key)
        settle()
      }
      const cancel = timer.wakeAt(timer.nowMs() + MAX_WAIT_MS, () => end(() => reject(notDone())))
      const check = () => void (isDone() && end(resolve))
      this.#checks.set(key, checks.add(check))
    })
    done.catch(() => {})
    return done
  }

  has(key: string): boolean {
    return this.#checks.has(key)
  }

  /** Without a key, it checks all. */
  check(key?: string): void {
    for (const one of key === undefined ? this.#checks.keys() : [key])
      for (const check of this.#checks.get(one) ?? []) check()
  }
}

/** The player whose `onJoin` waits gets this text. */
function notDone(): NetError {
  const problem = `what was to be saved before is still not saved after ${MAX_WAIT_MS / 1000} s.`
  return new NetError('TIMED_OUT', problem, 'Try again in a minute.')
}
