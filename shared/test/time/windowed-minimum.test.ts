import { describe, expect, it } from 'vitest'
import { WindowedMinimum } from '../../src/time/windowed-minimum.ts'

describe('the ring of least values', () => {
  it('keeps the least value of each recent interval, as many as it has slots', () => {
    const ring = new WindowedMinimum(3, 100)
    expect(ring.min(0, 0)).toBe(Number.POSITIVE_INFINITY)
    for (const [timeMs, value] of [
      [10, 5],
      [20, 3],
      [90, 4],
      [110, 7],
      [250, 6],
    ] as const)
      ring.add(timeMs, value)
    expect(ring.min(250, 0)).toBe(3)
    ring.add(310, 8)
    expect(ring.min(310, 0)).toBe(6)
    // After a long silence only newer values count.
    ring.add(5_000, 9)
    expect(ring.min(5_000, 0)).toBe(9)
    ring.clear()
    expect(ring.min(5_000, 0)).toBe(Number.POSITIVE_INFINITY)
  })

  it('lets each value grow at the given rate since it was added', () => {
    const ring = new WindowedMinimum(10, 1_000)
    ring.add(0, 5)
    ring.add(9_000, 6)
    expect(ring.min(10_000, 0)).toBe(5)
    expect(ring.min(10_000, 0.001)).toBe(7)
    expect(ring.min(10_000, -0.001)).toBe(-5)
  })

  it('prefers the newer of two equal values, and accepts times before zero', () => {
    const ring = new WindowedMinimum(2, 1_000)
    ring.add(-1_500, 5)
    ring.add(-1_100, 5)
    expect(ring.min(-1_000, 0.01)).toBe(6)
  })
})
