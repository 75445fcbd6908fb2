import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { VirtualScheduler } from '../../src/time/virtual-scheduler.ts'

describe('the virtual scheduler', () => {
  it('runs timers in the order of their times, then of their creation, and skips cancelled ones', async () => {
    await fc.assert(
      fc.property(
        fc.array(fc.record({ timeMs: fc.integer({ min: 0, max: 20 }), cancelled: fc.boolean() }), { maxLength: 300 }),
        (specs) => {
          const scheduler = new VirtualScheduler()
          const ran: number[] = []
          const cancels = specs.map(({ timeMs }, n) =>
            scheduler.at(timeMs, () => {
              expect(scheduler.now()).toBe(timeMs)
              ran.push(n)
            }),
          )
          for (const [n, { cancelled }] of specs.entries()) if (cancelled) cancels[n]?.()
          const expected = specs
            .map(({ timeMs, cancelled }, n) => ({ timeMs, cancelled, n }))
            .filter(({ cancelled }) => !cancelled)
            .sort((a, b) => a.timeMs - b.timeMs || a.n - b.n)
            .map(({ n }) => n)
          expect(scheduler.pending).toBe(expected.length)
          scheduler.runUntil(7)
          scheduler.runUntil(20)
          expect(ran).toEqual(expected)
          expect(scheduler.pending).toBe(0)
        },
      ),
    )
  })

  it('runs timers that other timers add, even for the same moment, and past ones at once', () => {
    const scheduler = new VirtualScheduler({ startMs: 100 })
    const ran: string[] = []
    scheduler.at(110, () => {
      ran.push('first')
      scheduler.at(110, () => ran.push('same moment'))
      scheduler.at(5, () => ran.push('past'))
      scheduler.at(121, () => ran.push('later'))
    })
    scheduler.runUntil(120)
    expect(ran).toEqual(['first', 'same moment', 'past'])
    expect(scheduler.now()).toBe(120)
    scheduler.runUntil(121)
    expect(ran.at(-1)).toBe('later')
  })

  it('refuses endless loops, too many timers, nested runs and invalid times', () => {
    const endless = new VirtualScheduler({ maxEventsPerRun: 1_000 })
    const again = (): void => void endless.at(endless.now(), again)
    again()
    expect(() => endless.runUntil(1)).toThrow(/BAD_STATE.*starts itself again/)
    const leaking = new VirtualScheduler({ maxPending: 10 })
    expect(() => {
      for (let n = 0; n < 11; n++) leaking.at(1, () => {})
    }).toThrow(/BAD_STATE/)
    const nested = new VirtualScheduler()
    nested.at(1, () => nested.runUntil(5))
    expect(() => nested.runUntil(2)).toThrow(/BAD_STATE.*inside a timer/)
    expect(() => nested.at(Number.NaN, () => {})).toThrow(/BAD_ARGUMENT/)
  })

  it('frees the memory of cancelled timers', () => {
    const scheduler = new VirtualScheduler({ maxPending: 100 })
    let cancel = scheduler.at(1e9, () => {})
    for (let n = 0; n < 100_000; n++) {
      cancel()
      cancel()
      cancel = scheduler.at(1e9, () => {})
    }
    expect(scheduler.pending).toBe(1)
  })
})
