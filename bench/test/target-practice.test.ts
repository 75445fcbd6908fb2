import { describe, expect, it } from 'vitest'
import { playPractice } from '../src/quality/networks/target-practice.ts'
import { timelinePlot } from '../src/quality/networks/timeline-plot.ts'

it('the fixed buffer meets the same stalls as the adaptive one, and does not react to them', async () => {
  const condition = { link: 'ordered', profile: 'lte-driving', rttMs: 0, jitterMs: 0, lossPct: 0 } as const
  const play = (buffer: 'adaptive' | 'fixed') =>
    playPractice({ condition, buffer, guessed: false, seed: 1, seconds: 10 })
  const [{ series: adaptive }, { series: fixed, figures }] = [await play('adaptive'), await play('fixed')]
  expect(fixed.upMs).toEqual(adaptive.upMs)
  for (const name of ['leadMs', 'interpolationDelayMs'] as const) {
    expect(new Set(fixed[name].map(Math.round)).size).toBe(1)
    expect(new Set(adaptive[name].map(Math.round)).size).toBeGreaterThan(1)
  }
  expect(figures.lateInputsPct).toBeGreaterThan(1)
  expect(figures.hitsPct).toBeGreaterThan(50)
  const { text } = timelinePlot([{ title: 'lte', adaptive, fixed }])
  expect(text).toContain(`missed shots: ${100 - figures.hitsPct}<`)
  expect(text).not.toContain('NaN')
})

describe('a game that cannot run late inputs', { tags: ['long'] }, () => {
  it.each([
    ['5g', 'datagram'],
    ['starlink', 'ordered'],
    ['wifi', 'datagram'],
    ['wifi-poor', 'ordered'],
    ['lte', 'datagram'],
    ['lte-driving', 'ordered'],
  ] as const)(
    'on %s, over %s links, each 25 ms above the fixed buffers gains a point of hits',
    async (profile, link) => {
      const condition = { link, profile, rttMs: 0, jitterMs: 0, lossPct: 0 }
      const play = async (buffer: 'adaptive' | 'fixed') =>
        (await playPractice({ condition, buffer, guessed: true, seed: 1, seconds: 120 })).figures
      const [adaptive, fixed] = [await play('adaptive'), await play('fixed')]
      const gainedPoints = adaptive.hitsPct - fixed.hitsPct
      expect(adaptive.latencyMs).toBeLessThanOrEqual(fixed.latencyMs + 25 * Math.max(0, gainedPoints))
      // Shorter buffers alone would pass that, and lose shots and inputs.
      expect(gainedPoints).toBeGreaterThan(-1)
      expect(adaptive.lateInputsPct).toBeLessThan(fixed.lateInputsPct + 1)
    },
  )
})
