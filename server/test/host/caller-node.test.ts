import v8 from 'node:v8'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { NodeCaller } from '../../src/host/caller-node.ts'
import type { CallContext } from '../../src/room/api/departed-player-guard.ts'

const newCall = (): CallContext => ({ matchId: 'main', stay: undefined, isWaiting: false })

beforeEach(() => void vi.useFakeTimers())
afterEach(() => {
  vi.useRealTimers()
  vi.restoreAllMocks()
})

it('the promise hooks are stopped after functions that do not wait, and a later one that waits still knows its call', async () => {
  const stop = vi.fn()
  const start = vi.spyOn(v8.promiseHooks, 'createHook').mockReturnValue(stop)
  const caller = new NodeCaller((run) => setTimeout(run, 1_000))
  const [ann, bob] = [newCall(), newCall()]
  caller.context = ann
  caller.context = undefined
  vi.advanceTimersByTime(5_000)
  expect(stop).toHaveBeenCalledOnce()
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
  expect([start.mock.calls.length, stop.mock.calls.length]).toEqual([2, 1])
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
