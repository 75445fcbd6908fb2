/** Tests how the attack bench plans its calm and attack phases, and how it compares them. */
import { expect, it } from 'vitest'
import { latenessRatio, risesOf, type Stretch, stretchPlan } from '../src/hostile/attack-phases.ts'

function stretch(lateMs: number, count = 300): Stretch {
  const lateness = Array.from({ length: count }, (_, n) => (n % 20 === 0 ? lateMs : 0.1))
  return { server: { honestLatenessMs: lateness, honestOwnLatenessMs: lateness } } as unknown as Stretch
}

it('attacks get all requested seconds, and from 30 s on one phase is long enough for slow attacks', () => {
  for (const seconds of [2, 6, 15, 30, 60, 600]) {
    const { lengthsMs } = stretchPlan(seconds)
    expect(lengthsMs.reduce((sum, ms) => sum + ms, 0)).toBeCloseTo(seconds * 1000, 6)
    expect(Math.max(...lengthsMs) >= 15_000).toBe(seconds >= 30)
  }
})

it('an attack that makes ticks late is found, with an interval that shows how sure this is', () => {
  const calm = Array.from({ length: 8 }, () => stretch(1))
  const ratio = latenessRatio(
    calm,
    calm.map(() => stretch(3)),
    'honestLatenessMs',
  )
  expect(ratio).toEqual({ value: 3, low: 3, high: 3 })
})

it('late inputs and starved frames are compared in percentage points, over all phases together', () => {
  const played = (inputs: number, lateInputs: number, starvedFrames: number): Stretch => {
    const { server, honest } = stretch(1)
    return { server, honest: { ...honest, inputs, lateInputs, drawnFrames: 1_000, starvedFrames } }
  }
  const calm = [played(1_000, 2, 5), played(3_000, 2, 5)]
  const attack = [played(500, 10, 2), played(1_500, 4, 4)]
  expect(risesOf(calm, attack)).toEqual({ lateInputsRise: 0.6, starvedFramesRise: -0.2 })
  expect(risesOf(calm, [played(0, 0, 0)]).lateInputsRise).toBeNaN()
})

it('noise on both sides does not count as harm, and widens the interval', () => {
  const noisy = [1, 1, 9, 1, 1, 1, 9, 1].map((ms) => stretch(ms))
  const { value, low, high } = latenessRatio(noisy, [...noisy].reverse(), 'honestLatenessMs')
  expect(value).toBe(1)
  expect(low).toBeLessThan(1)
  expect(high).toBeGreaterThan(1)
})
