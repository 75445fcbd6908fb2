import { createFrameHead } from '@tickmesh/shared/internal'
import { describe, expect, it } from 'vitest'
import { countSnapshotHeader, createCounters, type NetcodeCounters } from '../../src/connection/netcode-counters.ts'

const SNAPSHOT_RATE = 20

function counted(heads: readonly (readonly [tick: number, usedCount: number])[]): NetcodeCounters {
  const counts = createCounters()
  for (const [tick, usedCount] of heads)
    countSnapshotHeader(counts, { ...createFrameHead(), tick, usedCount }, SNAPSHOT_RATE)
  return counts
}

describe('the count of lost frames', () => {
  it('stays 0 while each frame follows the one before', () => {
    expect(
      counted([
        [90, 32],
        [93, 3],
        [96, 3],
        [99, 3],
      ]),
    ).toMatchObject({ framesLost: 0, lostShare: 0 })
  })

  it('includes the frames that are missing between two others', () => {
    expect(
      counted([
        [90, 3],
        [96, 3],
      ]).framesLost,
    ).toBe(1)
    expect(
      counted([
        [90, 3],
        [102, 3],
      ]).framesLost,
    ).toBe(3)
  })

  it('does not include frames that the server left out', () => {
    expect(
      counted([
        [90, 3],
        [99, 9],
        [111, 12],
        [114, 3],
      ]).framesLost,
    ).toBe(0)
  })

  it('includes a frame that was lost just when the server sent fewer', () => {
    expect(
      counted([
        [90, 3],
        [102, 9],
      ]).framesLost,
    ).toBe(1)
  })

  it('does not include a frame that was only late', () => {
    const counts = counted([
      [90, 3],
      [99, 3],
      [93, 3],
      [96, 3],
    ])
    expect(counts.framesLost).toBe(0)
    expect(counts.lostShare).toBeLessThan(0.001)
    expect(
      counted([
        [90, 3],
        [87, 3],
      ]).framesLost,
    ).toBe(0)
  })

  it('does not change after a silence that is too long to be measured', () => {
    expect(
      counted([
        [90, 3],
        [990, 32],
      ]).framesLost,
    ).toBe(0)
    expect(
      counted([
        [90, 3],
        [96, 0],
      ]).framesLost,
    ).toBe(0)
  })

  it('gives the share of lost frames over about ten seconds', () => {
    const counts = createCounters()
    const head = createFrameHead()
    head.usedCount = 3
    const run = (from: number, to: number, isLost: (n: number) => boolean) => {
      for (let n = from; n < to; n++) {
        head.tick = n * 3
        if (!isLost(n)) countSnapshotHeader(counts, head, SNAPSHOT_RATE)
      }
    }
    run(0, 1000, (n) => n % 5 === 0)
    expect(counts.framesLost).toBe(199)
    expect(counts.lostShare).toBeGreaterThan(0.18)
    expect(counts.lostShare).toBeLessThan(0.22)
    run(1000, 2000, () => false)
    expect(counts.lostShare).toBeLessThan(0.002)
  })

  it('never gives a share below 0 or above 1', () => {
    const counts = counted([
      [3, 3],
      [30_000, 3],
      [29_997, 3],
      [29_994, 3],
    ])
    expect(counts.lostShare).toBeGreaterThanOrEqual(0)
    expect(counts.lostShare).toBeLessThanOrEqual(1)
  })
})
