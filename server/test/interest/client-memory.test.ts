import { defineGame } from '@tickmesh/shared'
import { expect, it } from 'vitest'
import type { ClientSnapshotRewind } from '../../src/interest/client-snapshot-rewind.ts'
import { RewindCache } from '../../src/interest/rewind-cache.ts'
import { VisibleSetHistory } from '../../src/interest/visible-set-history.ts'

it('a client gets its own lags only once a snapshot leaves an entity out', () => {
  const [complete, partial] = [new VisibleSetHistory(0), new VisibleSetHistory(0)]
  for (const sent of [complete, partial]) sent.push(1, 100)
  expect(partial.lags).toBe(complete.lags)
  partial.leaveOut(99, 3, 7)
  expect([complete.lags[99], complete.origins[99]]).toEqual([0, 0])
  for (const sent of [complete, partial]) sent.push(2, 5_000)
  expect(complete.lags[complete.rows.length - 1]).toBe(0)
  expect([partial.lags[99], partial.origins[99]]).toEqual([3, 7])
})

it('the rewind cache frees the worlds of a seat that no longer rewinds, and keeps the others', () => {
  const past: Pick<ClientSnapshotRewind, 'fill'> = { fill: () => true }
  const cache = new RewindCache(past as ClientSnapshotRewind, defineGame({ id: 'rewinds', input: {}, entities: {} }))
  const sent = new VisibleSetHistory(0)
  const worldsOf = (seat: number, tick: number) => [tick, tick + 1].map((at) => cache.of(seat, sent).find(at))
  const [idle, active] = [worldsOf(1, 0), worldsOf(2, 0)]
  for (let tick = 100; tick < 1_000; tick += 100) {
    cache.trim(tick)
    for (const world of worldsOf(2, tick)) expect(active.includes(world)).toBe(true)
  }
  for (const world of worldsOf(1, 0)) expect(world && idle.includes(world)).toBe(false)
})
