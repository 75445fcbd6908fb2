import { describe, expect, it } from 'vitest'
import { FrameRateMonitor } from '../../src/netgraph/frame-rate-monitor.ts'
import type { ColumnName } from '../../src/netgraph/stats-history.ts'

type Figures = Partial<Record<ColumnName, number>>

const frames = (fps: number, seconds: number) => new Array<number>(fps * seconds).fill(1000 / fps)

/** Plays frames of the given lengths in ms, and returns each change of the warning. */
function warnings(lengths: readonly (number | 'hidden')[], figures: Figures = {}): string[] {
  const read = (name: ColumnName) => figures[name] ?? 0
  const rate = new FrameRateMonitor()
  const shown = ['']
  let nowMs = 60_000
  for (const length of lengths) {
    if (length === 'hidden') rate.reset()
    nowMs += length === 'hidden' ? 5000 : length
    if (!rate.count(nowMs)) continue
    const warning = rate.warning({ newest: read, recent: read })
    if (warning !== shown.at(-1)) shown.push(warning)
  }
  return shown.slice(1)
}

describe("the net graph's warning of slow frames", () => {
  const BLAMED = '5 fps: slow frames cause the lag, not the network'

  it('blames the frames for a long round trip, until they are fast again', () => {
    expect(warnings([0, ...frames(5, 3), ...frames(60, 2)], { rttMs: 500, lastRttMs: 600 })).toEqual([BLAMED, ''])
  })

  it('appears even if each frame takes more than a second', () => {
    expect(warnings([0, 1200, 1200, 1200])).toEqual(['1 fps: slow frames cause the lag, not the network'])
  })

  it.each<Figures>([{ rttMs: 100, lastRttMs: 180 }, { rttMs: 20, lastRttMs: 400 }, { lossPct: 5 }])(
    'does not clear a network with %o of blame',
    (figures) => {
      expect(warnings(frames(20, 5), figures)).toEqual(['20 fps: slow frames add lag. Fix them first'])
    },
  )

  it.each([30, 60, 144])('does not appear on a bad network at %i frames a second', (fps) => {
    expect(warnings(frames(fps, 10), { rttMs: 300, lastRttMs: 600, lossPct: 5 })).toEqual([])
  })

  it('does not appear for single hitches, or for two slow seconds of loading', () => {
    const hitches = [300, 900, 4000, 20_000].flatMap((ms) => [...frames(60, 2), ms])
    expect(warnings([0, ...frames(5, 2), ...hitches])).toEqual([])
  })

  it('does not appear for a player who keeps switching tabs', () => {
    expect(warnings([1, 2, 3, 4, 5].flatMap(() => [16, 16, 'hidden' as const]))).toEqual([])
  })

  it('is gone when a hidden tab returns', () => {
    expect(warnings([...frames(5, 4), 'hidden'])).toEqual([BLAMED, ''])
  })
})
