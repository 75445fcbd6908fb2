import { describe, expect, it } from 'vitest'
import type { Correction } from './corrections.ts'
import { describeFailure, judge } from './judge.ts'
import type { Match, Trace } from './play/match.ts'

const MATCH: Match = {
  game: 'generated',
  traits: ['glides'],
  seed: 7,
  network: 'clean',
  calmMs: 3000,
  resumes: [],
  seconds: 5,
  development: false,
}

function traceOf(parts: Partial<Trace>): Trace {
  return { states: {}, logs: {}, bytes: {}, drawn: {}, resumes: [], calmUntilTick: 200, ...parts }
}

/** One value for each tick, from tick 1. */
const ticks = (...values: number[]) => values.map((value, at): [number, string] => [at + 1, `[${value}]`])

function unlisted(before: Partial<Trace>, now: Partial<Trace>, corrections: Correction[] = [], match = MATCH) {
  const traces = { release: traceOf(before), replay: traceOf(now), live: traceOf(now) }
  return judge(match, traces, corrections).map(({ field, tick }) => `${field} ${tick}`)
}

describe('the differential test', () => {
  const before = { states: { 'hero.x': ticks(1, 2, 3), 'hero.y': ticks(1, 2, 3) } }

  it('names game, seed, first tick and field', () => {
    const now = traceOf({ states: { ...before.states, 'hero.x': ticks(1, 5, 6) } })
    expect(describeFailure(MATCH, judge(MATCH, { release: traceOf(before), replay: now, live: now }, []))).toBe(
      'generated (glides), seed 7, clean network differs from the release:\n  tick 2, hero.x: was [2], is [5]',
    )
  })

  it('finds a missing change, a new field, and hooks in another order or tick', () => {
    expect(unlisted(before, before)).toEqual([])
    expect(unlisted(before, { states: { ...before.states, 'hero.y': ticks(1, 2) } })).toEqual(['hero.y 3'])
    expect(unlisted({}, { logs: { 'board gold': ticks(9) } })).toEqual(['board gold 1'])
    const hooks = (...calls: [number, string][]) => ({ logs: { hooks: calls } })
    expect(unlisted(hooks([4, 'a'], [4, 'b']), hooks([4, 'b'], [4, 'a']))).toEqual(['hooks 4'])
    expect(unlisted(hooks([4, 'a'], [5, 'a']), hooks([4, 'a']))).toEqual(['hooks 5'])
  })

  it('lets a correction hide no other field or tick, unless it spreads', () => {
    const correction: Correction = { reason: '', fields: /^hero\.x$/, applies: ({ tick }) => tick === 2 }
    const now = { states: { 'hero.x': ticks(1, 5, 6), 'hero.y': ticks(1, 5, 6) } }
    expect(unlisted(before, now, [correction])).toEqual(['hero.y 2', 'hero.x 3'])
    expect(unlisted(before, now, [{ ...correction, spreads: true }])).toEqual(['hero.y 2'])
  })

  it('tolerates small differences in bytes and drawn positions', () => {
    const measured = (bytes: number, lags: number): Partial<Trace> => ({
      bytes: { bytes: [[60, bytes]] },
      drawn: { lags: [[120, lags]] },
    })
    expect(unlisted(measured(10_000, 0), measured(11_000, 0.1))).toEqual([])
    expect(unlisted(measured(10_000, 0), measured(13_000, 0.4))).toEqual(['bytes 60', 'lags 120'])
    expect(unlisted(measured(0, 1), measured(0, 0.7))).toEqual([])
    expect(unlisted(measured(0, 1), measured(0, 0.4))).toEqual(['lags 120'])
  })

  it("lets the newer clients' match take its own course only where timing matters", () => {
    const release = traceOf({ ...before, drawn: { lags: [[120, 0]] } })
    const live = traceOf({ states: { ...before.states, 'hero.x': ticks(1, 5) }, drawn: { lags: [[120, 1]] } })
    const traces = { release, replay: release, live }
    expect(judge(MATCH, traces, [])).toMatchObject([{ field: 'hero.x', tick: 2 }])
    expect(judge({ ...MATCH, network: 'lossy' }, traces, [])).toEqual([])
  })
})
