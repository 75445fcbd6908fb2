import { SeededRandom } from '@tickmesh/shared'
import { Impairment } from '@tickmesh/shared/internal'
import { describe, expect, it } from 'vitest'
import { NetworkQuality } from '../../../src/room/connection/network-quality.ts'

function roundTrips(path: NetworkQuality, fromMs: number, seconds: number, rttOf: (ms: number) => number): number {
  let nowMs = fromMs
  for (; nowMs < fromMs + seconds * 1000; nowMs += 50) path.onRoundTrip({ nowMs, rttMs: rttOf(nowMs - fromMs) })
  return nowMs
}

function inputs(path: NetworkQuality, model: ConstructorParameters<typeof Impairment>[0], seconds: number): void {
  const way = new Impairment(model)
  const arrivals: { atMs: number; tick: number }[] = []
  for (let tick = 0; tick < seconds * 60; tick++) {
    const atMs = way.datagramArrival((tick * 1000) / 60, 40)
    if (Number.isFinite(atMs)) arrivals.push({ atMs, tick })
  }
  arrivals.sort((a, b) => a.atMs - b.atMs)
  let newest = -1
  for (const { atMs, tick } of arrivals) {
    path.onInputMessage(atMs, newest < 0 ? 1 : tick - newest)
    newest = Math.max(newest, tick)
  }
}

function missSnapshots(path: NetworkQuality, nowMs: number, skipped: number): void {
  path.onRepeat(nowMs - 17)
  path.onRepeat(nowMs)
  path.onAcknowledged(nowMs, skipped)
}

describe('the queue on a path', () => {
  it('is not confused with jitter', () => {
    const path = new NetworkQuality()
    const random = new SeededRandom(1)
    roundTrips(path, 0, 60, () => 60 + random.next() * 100)
    expect(path.thinning).toBe(0)
    expect(path.queueMs).toBeLessThan(60)
  })

  it('makes snapshots rarer step by step while it grows, and more frequent again once it is gone', () => {
    const path = new NetworkQuality()
    let nowMs = roundTrips(path, 0, 5, () => 60)
    nowMs = roundTrips(path, nowMs, 1.6, (ms) => 60 + ms / 4)
    expect(path.thinning).toBeGreaterThan(0)
    expect(path.queueMs).toBeGreaterThan(80)
    nowMs = roundTrips(path, nowMs, 1, () => 300)
    expect(path.thinning).toBe(3)
    nowMs = roundTrips(path, nowMs, 1, () => 60)
    expect(path.thinning).toBeGreaterThan(0)
    roundTrips(path, nowMs, 8, () => 60)
    expect(path.thinning).toBe(0)
  })

  it.each([
    ['passes all snapshots', 0, 0],
    ['drops every other snapshot', 1, 3],
  ])('that stands still and %s', (_, skipped, thinning) => {
    const path = new NetworkQuality()
    const nowMs = roundTrips(path, 0, 5, () => 40)
    roundTrips(path, nowMs, 2.5, (ms) => {
      missSnapshots(path, nowMs + ms, skipped)
      return 40 + Math.min(200, ms / 2)
    })
    expect(path.thinning).toBe(thinning)
  })

  it('is taken for a longer path if rarer snapshots do not shorten it', () => {
    const path = new NetworkQuality()
    const nowMs = roundTrips(path, 0, 5, () => 20)
    roundTrips(path, nowMs, 2.5, (ms) => 20 + ms / 5)
    expect(path.thinning).toBe(3)
    roundTrips(path, nowMs + 2500, 4, () => 520)
    expect(path.thinning).toBe(0)
    expect(path.queueMs).toBe(0)
  })
})

describe('packet loss on a path', () => {
  it('does not include outages, nor pauses of the client', () => {
    const path = new NetworkQuality()
    let nowMs = 0
    const arrive = (advance: number) => {
      nowMs += 16 * advance
      path.onInputMessage(nowMs, advance)
    }
    for (let n = 0; n < 1_250; n++) arrive(1)
    for (const gap of [11, 15, 20, 31, 40, 200]) {
      arrive(gap)
      for (let n = 0; n < 60; n++) arrive(1)
      expect(path.uplinkLoss).toBe(0)
    }
    expect(path.lossy).toBe(false)
  })

  it('does not include packets that were only overtaken', () => {
    const path = new NetworkQuality()
    inputs(path, { seed: 3, delayMs: 50, jitterMs: 25, jitterShape: 'uniform' }, 60)
    expect(path.uplinkLoss).toBe(0)
    expect(path.lossy).toBe(false)
  })

  it.each([0.02, 0.05, 0.1])('of %d in bursts is estimated well', (loss) => {
    const shares: number[] = []
    for (let seed = 1; seed <= 20; seed++) {
      const path = new NetworkQuality()
      inputs(path, { seed, delayMs: 50, jitterMs: 10, loss, lossBurst: 3 }, 30)
      shares.push(path.uplinkLoss)
    }
    const mean = shares.reduce((sum, share) => sum + share, 0) / shares.length
    expect(mean).toBeGreaterThan(loss * 0.6)
    expect(mean).toBeLessThan(loss * 1.4)
  })

  it('makes a path lossy at once, until ten seconds after the last lost packets', () => {
    const path = new NetworkQuality()
    for (let n = 0; n < 20 * 60; n++) path.onInputMessage(n * 17, 1)
    expect(path.lossy).toBe(false)
    for (let n = 0; n < 40; n++) path.onInputMessage(20_000 + n * 50, 3)
    expect(path.lossy).toBe(true)
    for (let n = 0; n < 9 * 60; n++) path.onInputMessage(22_000 + n * 17, 1)
    expect(path.lossy).toBe(true)
    for (let n = 0; n < 30 * 60; n++) path.onInputMessage(31_000 + n * 17, 1)
    expect(path.lossy).toBe(false)
  })

  it('also shows in skipped acknowledgements, but not in a single one', () => {
    const path = new NetworkQuality()
    for (let n = 0; n < 10 * 60; n++) path.onInputMessage(n * 17, 1)
    for (let n = 0; n < 200; n++) missSnapshots(path, 11_000 + n * 50, n % 3 === 0 ? 1 : 0)
    expect(path.lossy).toBe(false)
    for (let n = 0; n < 10; n++) missSnapshots(path, 22_000 + n * 500, 3)
    expect(path.lossy).toBe(true)
  })

  it('is not derived from acknowledgements that skip stalled snapshots', () => {
    const path = new NetworkQuality()
    for (let n = 0; n < 10 * 60; n++) path.onInputMessage(n * 17, 1)
    for (let n = 0; n < 10; n++) path.onAcknowledged(11_000 + n * 500, 6)
    expect([path.lossy, path.downlinkLoss]).toEqual([false, 0])
  })

  it('causes no extra snapshots while a queue grows, nor soon after', () => {
    const path = new NetworkQuality()
    let nowMs = roundTrips(path, 0, 1, () => 60)
    expect(path.wantsExtra(nowMs)).toBe(true)
    nowMs = roundTrips(path, nowMs, 1.5, (ms) => 200 + ms / 4)
    expect(path.wantsExtra(nowMs)).toBe(false)
    nowMs = roundTrips(path, nowMs, 6, () => 60)
    expect(path.thinning).toBe(0)
    expect(path.wantsExtra(nowMs)).toBe(false)
    nowMs = roundTrips(path, nowMs, 6, () => 60)
    expect(path.wantsExtra(nowMs)).toBe(true)
  })

  it('is not derived from acknowledgements of extra snapshots', () => {
    const path = new NetworkQuality()
    let nowMs = 0
    for (; path.lossy; nowMs += 17) path.onInputMessage(nowMs, 1)
    for (let n = 0; n < 60; n++) missSnapshots(path, nowMs + n * 17, 3)
    expect(path.lossy).toBe(false)
    for (let n = 0; n < 10; n++) missSnapshots(path, nowMs + 3_000 + n * 50, 3)
    expect(path.lossy).toBe(true)
  })
})

it('a reserve begins at the second lost input message, and ends after a clean minute although the client repeats', () => {
  const quality = new NetworkQuality()
  const seconds = new Set<number>()
  let toldMs = Number.NEGATIVE_INFINITY
  for (let nowMs = 0; nowMs < 120_000; nowMs += 50) {
    quality.onInputMessage(nowMs, nowMs === 10_000 || nowMs === 15_000 ? 2 : 1)
    if (quality.wantsReserve) toldMs = nowMs
    if (quality.wantsReserve) seconds.add(Math.round(nowMs / 1000))
    if (nowMs < toldMs + 200) quality.onRepeat(nowMs + 8)
  }
  expect([Math.min(...seconds), Math.max(...seconds)]).toEqual([16, expect.closeTo(85, -1)])
})

describe('the gaps of a throttled client', () => {
  /** `ticks` arrive in this order, again and again, each time 18 ticks later. */
  function lossOf(ticks: readonly number[]): number {
    const path = new NetworkQuality()
    let newest = 0
    for (let start = 0; start < 900; start += 18) {
      for (const tick of ticks) {
        path.onInputMessage((start * 1000) / 60 + tick, start + tick - newest)
        newest = Math.max(newest, start + tick)
        path.excuseThrottling(newest)
      }
    }
    return path.uplinkLoss
  }

  it('are no loss, in any order', () => {
    expect(lossOf([1, 2, 3, 6, 12, 15, 16, 17, 18])).toBe(0)
    expect(lossOf([1, 2, 6, 3, 15, 16, 12, 17, 18])).toBe(0)
  })

  it('do not hide the loss of other messages', () => {
    expect(lossOf([1, 3, 6, 12, 15, 16, 17, 18])).toBeGreaterThan(0.03)
    expect(lossOf([1, 2, 6, 12, 15, 16, 17, 18])).toBeGreaterThan(0.03)
  })
})
