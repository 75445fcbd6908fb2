/** Tests when a server tells Agones that it is ready or allocated. */
import { expect, it } from 'vitest'
import { Allocation } from '../../src/operations/agones/allocation.ts'

const EMPTY = { isReady: true, isInUse: false }
const PLAYED = { isReady: true, isInUse: true }
const seen = (state: string, lastAllocated?: string) => ({ state, lastAllocated })

it.each([
  ['Scheduled', EMPTY, 'ready'],
  ['Scheduled', { isReady: false, isInUse: false }, undefined],
  ['Scheduled', PLAYED, 'allocate'],
  ['RequestReady', EMPTY, undefined],
  ['Ready', EMPTY, undefined],
  ['Ready', { isReady: false, isInUse: true }, 'allocate'],
  ['Reserved', EMPTY, undefined],
  ['Reserved', PLAYED, 'allocate'],
  ['Allocated', PLAYED, undefined],
  ['Allocated', { isReady: false, isInUse: false }, undefined],
  ['Shutdown', PLAYED, undefined],
  ['Unhealthy', PLAYED, undefined],
])('in the state %s, a server that stays %j says %s', (state, occupancy, wish) => {
  const allocation = new Allocation(60_000)
  const wishes = [0, 600_000].map((nowMs) => allocation.decide(seen(state), occupancy, nowMs))
  expect(wishes).toEqual([wish, wish])
})

it('a server is ready again when it has been empty for the idle time', () => {
  const allocation = new Allocation(60_000)
  allocation.decide(seen('Allocated'), PLAYED, 0)
  allocation.decide(seen('Allocated'), PLAYED, 100_000)
  expect(allocation.decide(seen('Allocated'), EMPTY, 159_000)).toBeUndefined()
  expect(allocation.decide(seen('Allocated'), EMPTY, 160_000)).toBe('ready')
})

it("an empty server waits for players anew each time that Agones' allocator chooses it", () => {
  const allocation = new Allocation(60_000)
  allocation.decide(seen('Ready'), EMPTY, 0)
  expect(allocation.decide(seen('Allocated', 'first'), EMPTY, 100_000)).toBeUndefined()
  expect(allocation.decide(seen('Allocated', 'second'), EMPTY, 160_000)).toBeUndefined()
  expect(allocation.decide(seen('Allocated', 'second'), EMPTY, 219_000)).toBeUndefined()
  expect(allocation.decide(seen('Allocated', 'second'), EMPTY, 220_000)).toBe('ready')
})

it('a server repeats an accepted wish only if the state has not followed for some seconds', () => {
  const allocation = new Allocation(60_000)
  allocation.accepted('ready', 0)
  expect(allocation.decide(seen('Scheduled'), EMPTY, 1_000)).toBeUndefined()
  expect(allocation.decide(seen('Scheduled'), PLAYED, 2_000)).toBe('allocate')
  expect(allocation.decide(seen('Scheduled'), EMPTY, 5_000)).toBe('ready')
})
