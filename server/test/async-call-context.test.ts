import { AsyncLocalStorage } from 'node:async_hooks'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { AsyncCallContext } from '../src/async-call-context.ts'
import type { Stay } from '../src/room/api/departed-player-guard.ts'

const newStay = (): Stay => ({ seat: 1, lateCalls: undefined, state: 'here', isJoining: false, runningHooks: 0 })

beforeEach(() => void vi.useFakeTimers())
afterEach(() => {
  vi.useRealTimers()
  vi.restoreAllMocks()
})

it('the storage is disabled after functions that do not wait, and a later one that waits still knows its player', async () => {
  const disable = vi.spyOn(AsyncLocalStorage.prototype, 'disable')
  const caller = new AsyncCallContext()
  const [ann, bob] = [newStay(), newStay()]
  caller.stay = ann
  caller.stay = undefined
  vi.advanceTimersByTime(5_000)
  expect(disable).toHaveBeenCalledOnce()
  expect(vi.getTimerCount()).toBe(0)

  let answer = (): void => {}
  caller.stay = bob
  const seen = new Promise<void>((resolve) => {
    answer = resolve
  }).then(() => caller.stay)
  bob.runningHooks++
  caller.stay = undefined
  for (let second = 0; second < 5; second++) {
    caller.stay = ann
    caller.stay = undefined
    vi.advanceTimersByTime(1_000)
  }
  answer()
  expect(await seen).toBe(bob)
  expect(disable).toHaveBeenCalledOnce()
  // The next test file of this process must not find the storage enabled.
  ;(disable.mock.contexts[0] as AsyncLocalStorage<Stay>).disable()
})
