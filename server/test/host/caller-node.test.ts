import { AsyncLocalStorage } from 'node:async_hooks'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { NodeCaller } from '../../src/host/caller-node.ts'
import type { CallContext } from '../../src/room/api/departed-player-guard.ts'

const newCall = (): CallContext => ({ matchId: 'main', stay: undefined, isWaiting: false })

beforeEach(() => void vi.useFakeTimers())
afterEach(() => {
  vi.useRealTimers()
  vi.restoreAllMocks()
})

it('the storage is disabled after functions that do not wait, and a later one that waits still knows its call', async () => {
  const disable = vi.spyOn(AsyncLocalStorage.prototype, 'disable')
  const caller = new NodeCaller((run) => setTimeout(run, 1_000))
  const [ann, bob] = [newCall(), newCall()]
  caller.context = ann
  caller.context = undefined
  vi.advanceTimersByTime(5_000)
  expect(disable).toHaveBeenCalledOnce()
  expect(vi.getTimerCount()).toBe(0)

  let answer = (): void => {}
  caller.context = bob
  const seen = new Promise<void>((resolve) => {
    answer = resolve
  }).then(() => caller.context)
  bob.isWaiting = true
  caller.context = undefined
  for (let second = 0; second < 5; second++) {
    caller.context = ann
    caller.context = undefined
    vi.advanceTimersByTime(1_000)
  }
  answer()
  expect(await seen).toBe(bob)
  expect(disable).toHaveBeenCalledOnce()
  // The next test file of this process must not find the storage enabled.
  ;(disable.mock.contexts[0] as AsyncLocalStorage<CallContext>).disable()
})

it("reads a promise's state at once, whatever its value says", () => {
  const caller = new NodeCaller((run) => setTimeout(run, 1_000))
  const rejected = [new Error('no'), 'no', undefined].map((reason) => Promise.reject(reason))
  for (const promise of rejected) promise.catch(() => {})
  const fulfilled = ['<pending>', { '<rejected>': 1 }, new Error('{ <rejected>'), undefined].map(async (value) => value)
  expect(rejected.map((promise) => caller.stateOf(promise))).toEqual(Array(3).fill('rejected'))
  expect(fulfilled.map((promise) => caller.stateOf(promise))).toEqual(Array(4).fill('fulfilled'))
  expect(caller.stateOf(new Promise(() => {}))).toBe('pending')
})
