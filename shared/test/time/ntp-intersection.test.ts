import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { intersection } from '../../src/time/ntp-intersection.ts'

function around(middleMs: number, errorMs: number): { lowMs: number; highMs: number } {
  return { lowMs: middleMs - errorMs, highMs: middleMs + errorMs }
}

describe('the intersection of clocks', () => {
  it('is the interval that all clocks allow, if they agree', () => {
    expect(intersection([around(0, 3)])).toEqual({ lowMs: -3, highMs: 3 })
    expect(intersection([around(0, 3), around(1, 3), around(2, 3)])).toEqual({ lowMs: -1, highMs: 3 })
    expect(intersection([around(0, 1), around(2, 1)])).toBeUndefined()
  })

  it('leaves out a clock that is far off, however precise it claims to be', () => {
    const common = intersection([around(0, 3), around(1, 3), around(30_000, 0.001)])
    expect(common).toEqual({ lowMs: -2, highMs: 3 })
  })

  it('needs a majority of the clocks', () => {
    expect(intersection([])).toBeUndefined()
    expect(intersection([around(0, 3), around(30, 3)])).toBeUndefined()
    expect(intersection([around(0, 3), around(1, 3), around(30, 3), around(31, 3)])).toBeUndefined()
  })

  it('contains the true time if more than half of the clocks are right and the others are far off', async () => {
    const honest = fc.record({
      errorMs: fc.double({ min: 0.01, max: 50, noNaN: true }),
      /** How far the clock is off, as a share of its stated error. */
      at: fc.double({ min: -1, max: 1, noNaN: true }),
    })
    const liar = fc.record({
      middleMs: fc.oneof(
        fc.double({ min: -1e6, max: -200, noNaN: true }),
        fc.double({ min: 200, max: 1e6, noNaN: true }),
      ),
      errorMs: fc.double({ min: 0.01, max: 50, noNaN: true }),
    })
    await fc.assert(
      fc.property(
        fc.array(honest, { minLength: 1, maxLength: 9 }),
        fc.array(liar, { maxLength: 8 }),
        fc.double({ min: -1e6, max: 1e6, noNaN: true }),
        (honests, liars, truthMs) => {
          fc.pre(liars.length < honests.length)
          const common = intersection([
            ...liars.map(({ middleMs, errorMs }) => around(truthMs + middleMs, errorMs)),
            ...honests.map(({ errorMs, at }) => around(truthMs + at * errorMs, errorMs)),
          ])
          // Finding no interval is allowed. Finding a wrong one is not.
          if (common === undefined) return
          expect(common.lowMs).toBeLessThanOrEqual(truthMs + 1e-6)
          expect(common.highMs).toBeGreaterThanOrEqual(truthMs - 1e-6)
        },
      ),
    )
  })
})
