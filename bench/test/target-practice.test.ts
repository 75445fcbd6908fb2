import { expect, it } from 'vitest'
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
