/** Tests how two bench results are compared, and which old result files are refused. */
import { stripVTControlCharacters } from 'node:util'
import { NetError } from '@tickmesh/shared'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { formatComparison } from '../../tickmesh/src/commands/bench/comparison-text.ts'
import type { QualityCell, QualityResult } from '../src/quality/quality-result.ts'
import { compareResults } from '../src/saved-results.ts'
import { latencyFixture, qualityFixture } from './report-fixture.ts'

const base = qualityFixture()

function withCell(result: QualityResult, at: number, change: Partial<QualityCell>): QualityResult {
  return { ...result, cells: result.cells.map((cell, index) => (index === at ? { ...cell, ...change } : cell)) }
}

function cellAt(result: QualityResult, at: number): QualityCell {
  const cell = result.cells[at]
  if (cell === undefined) throw new Error(`the result has no cell ${at}. Use an index below ${result.cells.length}.`)
  return cell
}

/** Returns the value as an old result file has it: without types, and with null in place of NaN. */
function fromJson(value: unknown): unknown {
  return JSON.parse(JSON.stringify(value))
}

function refusal(old: unknown): NetError {
  try {
    compareResults(old, base)
  } catch (error) {
    if (error instanceof NetError) return error
    throw error
  }
  throw new Error('the old result was accepted, but must be refused. Check compareResults().')
}

describe('comparing results', () => {
  it('finds no changes in a result compared with itself', () => {
    const comparison = compareResults(fromJson(base), base)
    expect(comparison).toMatchObject({
      kind: 'quality',
      changes: [],
      missing: [],
      added: [],
      settings: [],
      notCompared: [],
    })
    expect(comparison.unchanged).toBeGreaterThan(base.cells.length * 10)
  })

  it('rates more late inputs as worse, and a higher hit agreement as better', () => {
    const old = withCell(withCell(base, 3, { lateInputsPct: 0.2 }), 5, { hitAgreementPct: 98 })
    const now = withCell(withCell(base, 3, { lateInputsPct: 0.9 }), 5, { hitAgreementPct: 100 })
    const { changes } = compareResults(fromJson(old), now)
    const verdicts = changes.map(({ figure, old, now, better }) => ({ figure, old, now, better }))
    expect(verdicts).toEqual([
      { figure: 'Hit agreement', old: 98, now: 100, better: true },
      { figure: 'Late inputs', old: 0.2, now: 0.9, better: false },
    ])
    expect(changes[1]?.cell).toBe('40 ms · jitter 0 ms · loss 10 % · datagram')
  })

  it('ignores a difference below the threshold, and reports one that reaches it', () => {
    const old = fromJson(withCell(base, 3, { lateInputsPct: 0.2 }))
    expect(compareResults(old, withCell(base, 3, { lateInputsPct: 0.29 })).changes).toEqual([])
    expect(compareResults(old, withCell(base, 3, { lateInputsPct: 0.3 })).changes).toHaveLength(1)
    // The difference of 0.3 is above the threshold, but too small in relation to the old value, 20, to be listed.
    const large = fromJson(withCell(base, 3, { lateInputsPct: 20 }))
    expect(compareResults(large, withCell(base, 3, { lateInputsPct: 20.3 })).changes).toEqual([])
  })

  it('lists the largest changes first', () => {
    const weights = compareResults(fromJson(qualityFixture(8)), base).changes.map(({ weight }) => weight)
    expect(weights.length).toBeGreaterThan(10)
    expect(weights).toEqual([...weights].sort((a, b) => b - a))
    expect(Math.min(...weights)).toBeGreaterThanOrEqual(1 - 1e-9)
  })

  it('matches cells by their network condition, in any order', async () => {
    await fc.assert(
      fc.property(fc.shuffledSubarray([...base.cells], { minLength: base.cells.length }), (cells) => {
        const comparison = compareResults(fromJson({ ...base, cells }), base)
        expect(comparison).toMatchObject({ changes: [], missing: [], added: [] })
      }),
      { numRuns: 10 },
    )
  })

  it('lists the cells that only one of the two results has', () => {
    const { missing, added } = compareResults(fromJson({ ...base, cells: base.cells.slice(1) }), {
      ...base,
      cells: base.cells.slice(0, -1),
    })
    expect(added).toEqual(['40 ms · jitter 0 ms · loss 0 % · datagram'])
    expect(missing).toEqual(['300 ms · jitter 50 ms · loss 10 % · ordered'])
  })

  it('lists figures that have no value on one side as not compared', () => {
    const { disturbedHitAgreementPct: _, ...older } = cellAt(base, 0)
    const old = fromJson({ ...base, cells: [older, ...base.cells.slice(1)] })
    const now = withCell(base, 1, { hitAgreementPct: Number.NaN })
    const { notCompared, changes } = compareResults(old, now)
    expect([...notCompared].sort()).toEqual(['Hit agreement (1 cell)', 'Hit agreement, disturbed shooters (1 cell)'])
    expect(changes).toEqual([])
  })

  it('lists settings that differ', () => {
    const { settings } = compareResults(fromJson({ ...base, seed: 1, networkModel: [] }), base)
    expect(settings).toEqual(['seed 1 → 7', 'the network model'])
  })

  it('needs a larger difference between real runs than between simulated ones', () => {
    const latency = latencyFixture()
    const slower = {
      ...latency,
      cells: latency.cells.map((cell) => ({ ...cell, other: { ...cell.other, p50Ms: cell.other.p50Ms * 1.08 } })),
    }
    const { changes } = compareResults(fromJson(latency), slower)
    expect(changes).toHaveLength(latency.cells.filter(({ where }) => where === 'virtual').length)
    expect(changes.every(({ cell, better }) => cell.endsWith('virtual') && !better)).toBe(true)
  })

  it('keeps simulated and real cells of one condition apart', () => {
    const latency = latencyFixture()
    const old = { ...latency, cells: latency.cells.filter(({ where }) => where === 'virtual') }
    expect(compareResults(fromJson(old), latency).added).toHaveLength(4)
  })

  it('refuses a malformed result, or one of another bench or version, and says why', () => {
    expect(refusal(undefined).message).toContain('is not a bench result')
    expect(refusal([base]).code).toBe('MALFORMED')
    expect(refusal(fromJson(latencyFixture())).message).toContain('its `kind` is "latency"')
    expect(refusal({ ...base, version: 2 }).message).toContain('has version 2, but this bench reads version 1')
    expect(refusal({ kind: 'quality', version: 1 }).message).toContain('no `cells`')
    expect(refusal({ ...base, cells: [{ rttMs: 40 }] }).message).toContain('lacks its network condition')
    for (const old of [null, 7, 'text', {}, { kind: 'load' }])
      expect(refusal(old).message).toMatch(/^MALFORMED: .* is not a/)
  })
})

describe('a comparison on the terminal', () => {
  const linesOf = (old: QualityResult, now: QualityResult) =>
    formatComparison(compareResults(fromJson(old), now)).map((line) => stripVTControlCharacters(line))

  it('counts the changes, and shows each with its old and new value', () => {
    const old = withCell(base, 3, { lateInputsPct: 0.2 })
    const lines = linesOf(old, withCell(base, 3, { lateInputsPct: 0.9 }))
    expect(lines[0]).toMatch(/^1 worse, 0 better, \d+ unchanged$/)
    expect(lines[1]).toBe('- worse   Late inputs  0.20 → 0.90 %  40 ms · jitter 0 ms · loss 10 % · datagram')
    expect(lines).toHaveLength(2)
  })

  it('shows at most 40 changes, and says how many it leaves out', () => {
    const { changes } = compareResults(fromJson(qualityFixture(8)), base)
    expect(changes.length).toBeGreaterThan(40)
    expect(linesOf(qualityFixture(8), base)).toContain(`and ${changes.length - 40} more`)
  })
})
