import { describe, expect, it } from 'vitest'
import { roomOffsetMs } from '../../../src/room/backup/clock-after-resume.ts'

function dueIn(dueMs: number, isPlanned: boolean): number {
  const [clusterMs, nowMs] = [1_000_000, 5_000]
  const replica = { game: { tickRate: 20 }, match: { tick: 99, book: { epochMs: clusterMs + dueMs - 100 * 50 } } }
  return clusterMs + dueMs - roomOffsetMs(replica, { clusterMs, nowMs, isPlanned }) - nowMs
}

describe('the clock of a restored room', () => {
  it('follows cluster time if the shards roughly agree on it', () => {
    expect([0, 49, -200].map((ms) => dueIn(ms, true))).toEqual([0, 49, -200])
    expect([0, 49, -200, -5_000].map((ms) => dueIn(ms, false))).toEqual([0, 49, -200, -5_000])
  })

  it('makes the next tick due within one tick if this shard is behind in cluster time', () => {
    expect([dueIn(1_300, true), dueIn(1_300, false)]).toEqual([50, 50])
  })

  it('makes the next tick due at once after a planned move to a shard that is ahead in cluster time', () => {
    expect(dueIn(-900, true)).toBe(0)
  })
})
