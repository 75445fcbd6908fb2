import { failureLine } from '../../log/game-error-log-line.ts'
import type { RoomOptions } from '../match/room-options.ts'
import { type LifecycleParts, MAX_PREPARATION_MS, tooSlow } from './lifecycle.ts'

/**
 * Calls `onRestore` in a room that ends without a tick. Returns a promise if that is `async`. Even if it fails or takes
 * too long, the last hooks follow.
 */
export function restoreToEnd(
  { lifecycleHooks }: Pick<LifecycleParts, 'lifecycleHooks'>,
  { id, timer, log }: Pick<RoomOptions, 'id' | 'timer' | 'log'>,
): Promise<unknown> | undefined {
  const failed = (error: unknown) =>
    log(failureLine('hook-failed', 'rules.onRestore failed in a match that ends. The cause', error, { room: id }))
  try {
    const result = lifecycleHooks.onRestore()
    if (result === undefined) return undefined
    return new Promise((resolve, reject) => {
      const cancel = timer?.wakeAt(timer.nowMs() + MAX_PREPARATION_MS, () => reject(tooSlow('onRestore')))
      result.finally(cancel).then(resolve, reject)
    }).catch(failed)
  } catch (error) {
    return void failed(error)
  }
}
