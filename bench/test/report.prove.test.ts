/** Tests the HTML report as text: it is one file, names missed targets, and escapes its data. */
import { describe, expect, it } from 'vitest'
import { heatMap } from '../../tickmesh/src/commands/bench/report-page/heat-map.ts'
import type { QualityCell, QualityResult } from '../src/quality/quality-result.ts'
import { percentileCurve } from '../src/report-page/page/percentile-curve.ts'
import { QUALITY_FIGURES } from '../src/report-page/quality-figures.ts'
import { renderReport } from '../src/report-page/render-report.ts'
import { compareResults } from '../src/saved-results.ts'
import { latencyFixture, qualityFixture } from './report-fixture.ts'

const quality = qualityFixture()
const latency = latencyFixture()

function drawn(
  figureId: string,
  cells: readonly QualityCell[],
  key: string,
): { readonly classes: string; readonly text: string } {
  const figure = QUALITY_FIGURES.find(({ id }) => id === figureId)
  if (figure === undefined) throw new Error(`there is no figure "${figureId}". Use an id from QUALITY_FIGURES.`)
  const found = new RegExp(`<td class="([^"]*)"[^>]*data-cell="${key}"[^>]*>([^<]*)</td>`).exec(
    heatMap(figure, cells).text,
  )
  if (found === null) throw new Error(`the heat map has no cell "${key}". Use a key such as "datagram/100/0/5/".`)
  return { classes: found[1] ?? '', text: found[2] ?? '' }
}

function withLate(lateInputsPct: number): QualityCell[] {
  return quality.cells.map((cell) =>
    cell.rttMs === 100 && cell.jitterMs === 0 && cell.lossPct === 5 ? { ...cell, lateInputsPct } : cell,
  )
}

describe('the heat maps', () => {
  it('mark a miss only where the target applies', () => {
    expect(drawn('lateInputs', withLate(3), 'datagram/100/0/5/')).toMatchObject({
      text: '3',
      classes: expect.stringMatching(/^miss\b/),
    })
    expect(drawn('lateInputs', withLate(3), 'ordered/100/0/5/').classes).toMatch(/^beyond\b/)
    expect(drawn('lateInputs', withLate(1), 'datagram/100/0/5/').classes).toMatch(/^within\b/)
    expect(drawn('lateInputs', withLate(1.001), 'datagram/100/0/5/').classes).toMatch(/^miss\b/)
  })

  it('count the misses in words above the map', () => {
    const figure = QUALITY_FIGURES.find(({ id }) => id === 'lateInputs')
    expect(figure && heatMap(figure, withLate(3)).text).toContain('✗ 1 of 36 miss ≤ 1 %')
    expect(figure && heatMap(figure, withLate(0.3)).text).toContain('✓ all 36 meet ≤ 1 %')
  })

  it('never round a value below 100 % up to 100 %', () => {
    const cells = quality.cells.map((cell, at) => ({ ...cell, hitAgreementPct: at === 0 ? 99.999 : 100 }))
    expect(drawn('hitAgreement', cells, 'datagram/40/0/0/')).toMatchObject({
      text: '99.99',
      classes: expect.stringMatching(/^miss\b/),
    })
    expect(drawn('hitAgreement', cells, 'datagram/40/0/2/').text).toBe('100')
  })

  it('show a dash for a cell without a value', () => {
    const cells = quality.cells.map((cell, at) => (at === 0 ? { ...cell, starvationPct: Number.NaN } : cell))
    expect(drawn('starvation', cells, 'datagram/40/0/0/')).toEqual({ classes: 'none group', text: '–' })
  })

  it('do not count a condition without a value as one that meets the target', () => {
    const figure = QUALITY_FIGURES.find(({ id }) => id === 'starvation')
    const cells = quality.cells.map((cell, at) => ({
      ...cell,
      starvationPct: at === 0 ? Number.NaN : cell.lossPct / 100,
    }))
    const map = figure && heatMap(figure, cells).text
    expect(map).toContain('✓ all 35 meet ≤ 1 %')
    expect(map).toContain('1 without a value')
  })

  it('say in one sentence if all conditions have the same value', () => {
    const figure = QUALITY_FIGURES.find(({ id }) => id === 'unexplained')
    expect(figure && heatMap(figure, quality.cells).text).toContain('<b>0</b> in each of the 96 conditions')
  })
})

describe('the report', () => {
  it('is one file that loads nothing from elsewhere', async () => {
    const page = await renderReport({ quality, latency, comparison: compareResults(qualityFixture(8), quality) })
    const markup = page.replaceAll(/<script[^>]*>[\s\S]*?<\/script>/g, '')
    expect(page.startsWith('<!doctype html>')).toBe(true)
    expect(page.includes('content="default-src &#39;none&#39;; ')).toBe(true)
    expect(markup.match(/\bsrc=|@import|url\(|https?:/)).toBe(null)
    expect([...markup.matchAll(/\bhref="([^"]*)"/g)].map(([, to]) => to).filter((to) => !to?.startsWith('#'))).toEqual([
      'data:,',
    ])
    expect(page.match(/<script/g)).toHaveLength(2)
  })

  it('shows every target, and names the missed ones at the top', async () => {
    const page = await renderReport({ quality })
    expect(page.includes('1 of 8 targets missed: starvation.')).toBe(true)
    expect(page.match(/✓ pass/g)).toHaveLength(7)
    expect(page.match(/✗ miss</g)).toHaveLength(1)
  })

  it('escapes scripts and markup in its data', async () => {
    const attack = '</script><script>alert(1)</script><img src=x onerror=alert(2)>"\'&'
    const evil: QualityResult = {
      ...quality,
      networkModel: [attack],
      targets: quality.targets.map((target) => ({ ...target, name: attack, worstCell: attack, unit: attack })),
    }
    const page = await renderReport({
      quality: evil,
      comparison: { ...compareResults(quality, quality), missing: [attack], settings: [attack] },
    })
    expect(page.match(/<script/g)).toHaveLength(2)
    expect(page.includes('<img')).toBe(false)
    const data = /<script type="application\/json" id="data">([\s\S]*?)<\/script>/.exec(page)?.[1] ?? ''
    expect(JSON.parse(data).quality.networkModel).toEqual([attack])
  })

  it('can be made from one bench, a few cells, and values that are null', async () => {
    const few = JSON.parse(JSON.stringify({ ...quality, cells: quality.cells.slice(0, 2), series: [], targets: [] }))
    few.cells[0].hitAgreementPct = null
    const onlyQuality = await renderReport({ quality: few })
    const withoutScript = onlyQuality.slice(0, onlyQuality.indexOf('<script'))
    expect(withoutScript.includes('<section id="quality">')).toBe(true)
    expect(withoutScript.match(/id="latency"|id="targets"|id="comparison"|NaN|undefined/)).toBe(null)
    const onlyLatency = await renderReport({ latency: { ...latency, cells: latency.cells.slice(-1) } })
    expect(onlyLatency.includes('<section id="latency">')).toBe(true)
    expect(onlyLatency.includes('id="quality"')).toBe(false)
  })
})

describe('the percentile curve', () => {
  it('is the lowest latency that this share of the samples does not exceed', () => {
    const of = {
      count: 1000,
      steps: [
        [10, 900],
        [20, 90],
        [30, 9],
        [40, 1],
      ] as const,
    }
    expect(percentileCurve(of, [0, 0.5, 1, 1.5, 2, 2.5, 3])).toEqual([10, 10, 10, 20, 20, 30, 30])
  })

  it('has no value for percentiles that need more samples', () => {
    expect(percentileCurve({ count: 50, steps: [[5, 50]] }, [0, 1, 1.6, 1.8])).toEqual([5, 5, 5, null])
    expect(percentileCurve({ count: 0, steps: [] }, [0, 1])).toEqual([null, null])
  })
})
