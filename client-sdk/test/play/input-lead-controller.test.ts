import { Impairment } from '@tickmesh/shared/internal'
import { describe, expect, it } from 'vitest'
import { SAFETY_MS } from '../../src/clock-sync/delay-estimator.ts'
import { InputLeadController, MAX_LEAD_MS, MIN_LEAD_MS } from '../../src/clock-sync/input-lead-controller.ts'

function play(seed: number, model: ConstructorParameters<typeof Impairment>[0], seconds = 120, start = 30) {
  const path = new Impairment({ seed, ...model })
  const lead = new InputLeadController(start)
  let min = Number.NaN
  let inputs = 0
  let late = 0
  let worstRise = 0
  let worstFall = 0
  for (let tick = 0; tick < seconds * 60; tick++) {
    const nowMs = (tick * 1000) / 60
    const before = lead.leadMs
    const leadMs = lead.advance(nowMs)
    worstRise = Math.max(worstRise, leadMs - before)
    worstFall = Math.max(worstFall, before - leadMs)
    const delayMs = path.datagramArrival(nowMs, 40) - nowMs
    const marginMs = leadMs - delayMs
    if (tick > 20 * 60) {
      inputs++
      if (marginMs < 0) late++
    }
    min = Number.isNaN(min) ? marginMs : Math.min(min, marginMs)
    if (tick % 3 === 2) {
      lead.onMargin(nowMs, min, leadMs, 3)
      min = Number.NaN
    }
  }
  return { lead: lead.leadMs, lateShare: late / inputs, worstRise, worstFall }
}

const TICK_MS = 1000 / 60

describe('the lead', () => {
  it('changes by at most 5 % of the time that passes under jitter, and faster after a step', () => {
    const steady = play(1, { delayMs: 40, jitterMs: 5, jitterShape: 'uniform' }, 60, 50)
    expect(Math.max(steady.worstRise, steady.worstFall)).toBeLessThanOrEqual(0.05 * TICK_MS + 1e-9)
    expect(play(1, { delayMs: 80, jitterMs: 10 }, 60, 5).worstRise).toBeCloseTo(0.25 * TICK_MS)
    expect(play(1, { delayMs: 10, jitterMs: 1 }, 60, 400).worstFall).toBeCloseTo(0.6 * TICK_MS)
  })

  it.each([1, 2, 3, 4])('settles at the smallest value with few late inputs, with the jitter of seed %i', (seed) => {
    const { lead, lateShare } = play(seed, { delayMs: 40, jitterMs: 5, jitterShape: 'uniform' })
    expect(lead).toBeGreaterThan(49)
    expect(lead).toBeLessThan(50 + SAFETY_MS + 1)
    expect(lateShare).toBeLessThanOrEqual(0.01)
  })

  it('keeps late inputs rare under jitter with a long tail, without covering all of it', () => {
    const { lead, lateShare } = play(7, { delayMs: 20, jitterMs: 8 })
    expect(lateShare).toBeLessThan(0.012)
    expect(lead).toBeGreaterThan(40)
    expect(lead).toBeLessThanOrEqual(20 + 6 * 8 + SAFETY_MS)
  })

  it('stays within its limits, whatever the server reports', () => {
    const lead = new InputLeadController(Number.POSITIVE_INFINITY)
    expect(lead.leadMs).toBe(MAX_LEAD_MS)
    for (let n = 0; n < 100; n++) lead.onMargin(n * 50, -1e9, 0, 3)
    lead.advance(0)
    expect(lead.advance(1e9)).toBe(MAX_LEAD_MS)
    const low = new InputLeadController(-5)
    for (let n = 0; n < 100; n++) low.onMargin(n * 50, 1e9, 0, 3)
    low.advance(0)
    expect(low.advance(1e9)).toBe(MIN_LEAD_MS)
  })

  it('ignores a report that is not a number, and time that runs backwards', () => {
    const lead = new InputLeadController(30)
    lead.onMargin(0, Number.NaN, 30, 3)
    lead.advance(100)
    const before = lead.leadMs
    lead.advance(0)
    expect(lead.leadMs).toBe(before)
    expect(Number.isFinite(lead.targetMs)).toBe(true)
  })

  it('jumps to the needed value after a stall', () => {
    const lead = new InputLeadController(30)
    for (let n = 0; n < 100; n++) lead.onMargin(n, -70, 30, 3)
    lead.jump()
    expect(lead.leadMs).toBeCloseTo(102, 0)
  })

  it('does not grow enough to cover one long burst of losses', () => {
    const lead = new InputLeadController(60)
    const report = (nowMs: number, latenessMs: number) => lead.onMargin(nowMs, 60 - latenessMs, 60, 3)
    for (let n = 0; n < 400; n++) report(n * 50, 40)
    report(20_000, 40 + 15 * TICK_MS)
    expect(lead.targetMs).toBeLessThan(40 + 10 * TICK_MS)
    for (let n = 401; n < 600; n++) report(n * 50, n % 25 === 0 ? 40 + 5 * TICK_MS : 40)
    expect(lead.targetMs).toBeGreaterThan(40 + 3 * TICK_MS)
  })

  it('never exceeds its upper bound, however late inputs are', () => {
    const lead = new InputLeadController(50)
    lead.boundTo(400)
    let nowMs = 0
    for (let n = 0; n < 600; n++) {
      nowMs += 50
      lead.advance(nowMs)
      lead.onMargin(nowMs, -800 + lead.leadMs, lead.leadMs, 3)
    }
    expect(lead.leadMs).toBe(400)
    lead.boundTo(200)
    expect(lead.targetMs).toBe(200)
    lead.advance(nowMs + 60_000)
    expect(lead.leadMs).toBe(200)
  })
})

describe('a client that sends an input only in every 15th tick', () => {
  /** Returns the lead that it wants after 30 s, in which its inputs took the given times. */
  function wantedAfter(tookMs: (report: number) => number): number {
    const lead = new InputLeadController(50)
    for (let report = 0; report < 120; report++) lead.onMargin(report * 250, 50 - tookMs(report), 50, 1)
    return lead.targetMs
  }

  it('wants a lead with which none of its few inputs is late', () => {
    expect(wantedAfter((report) => (report % 40 === 39 ? 55 : 40))).toBeGreaterThanOrEqual(55)
  })

  it('does not follow a single input that a stall has held up', () => {
    expect(wantedAfter((report) => (report === 100 ? 300 : 40))).toBeLessThan(65)
  })
})
