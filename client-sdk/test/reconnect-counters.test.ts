import type { EpochTriple } from '@tickmesh/shared/internal'
import { expect, it } from 'vitest'
import { ReconnectCounters } from '../src/connection/reconnect-counters.ts'

const FIRST: EpochTriple = [1, 1, 1]
const SECOND: EpochTriple = [1, 2, 1]

it.each([
  ['to the same owner is neither a move nor a failover', FIRST, 'ws://a', false, ['same', 0, 0]],
  ['to another shard after a planned move counts as a move', SECOND, 'ws://b', true, ['moved', 1, 0]],
  ['to another shard without a planned move counts as a failover', SECOND, 'ws://b', false, ['other', 0, 1]],
  ['to the old shard after a failed move is no move, though the epoch is new', SECOND, 'ws://a', true, ['moved', 0, 0]],
  ['over a link without an address counts by the epoch alone', SECOND, '', false, ['other', 0, 1]],
] as const)('a reconnect %s', (_name, epoch, url, isMoved, expected) => {
  const reconnectCounters = new ReconnectCounters(FIRST, 'ws://a')
  const owner = reconnectCounters.add(epoch, url, isMoved)
  expect([owner, reconnectCounters.moves, reconnectCounters.failovers]).toEqual(expected)
  expect(reconnectCounters.count).toBe(1)
})

it('a second reconnect to the new owner counts as the same owner', () => {
  const reconnectCounters = new ReconnectCounters(FIRST, 'ws://a')
  reconnectCounters.add(SECOND, 'ws://b', false)
  expect(reconnectCounters.add(SECOND, 'ws://b', false)).toBe('same')
  expect(reconnectCounters).toMatchObject({ count: 2, moves: 0, failovers: 1 })
})
