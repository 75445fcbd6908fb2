/** A set-up that several tests share, and that they change. */
import { afterAll, beforeEach } from 'vitest'

/**
 * Like `beforeAll(start)` with `afterAll(end)`. But a test that fails may leave anything behind, such as a dead shard.
 * So the next test gets a new set-up. A test must therefore not need what an earlier one did.
 * `end` is also called if `start` has thrown.
 */
export function shareUntilFailure(start: () => Promise<unknown>, end: () => unknown, timeoutMs?: number): void {
  let state: 'none' | 'sound' | 'spoilt' = 'none'

  beforeEach(async ({ onTestFailed }) => {
    onTestFailed(() => {
      state = 'spoilt'
    })
    if (state === 'sound') return
    if (state === 'spoilt') await end()
    await start()
    state = 'sound'
  }, timeoutMs)

  afterAll(async () => {
    if (state !== 'none') await end()
  }, timeoutMs)
}
