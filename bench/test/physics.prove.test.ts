import { expect, it } from 'vitest'
import { measureBytes, measureRollbacks } from '../src/physics/measure.ts'

it('a pile at rest costs next to no bytes, and rests again after a rocket', () => {
  const bytes = measureBytes({ dimensions: 2, piles: 1, pile: [10, 5, 1], weather: 'rest' })
  expect(bytes.atRest).toBeLessThan(bytes.withoutCrates + 60)
  expect(bytes.worstSecond).toBeGreaterThan(2 * bytes.atRest)
  expect(bytes.secondsUntilRest).toBeLessThan(20)
})

it('the rollbacks of the bench give the same bits with and without reused results', () => {
  expect(() => measureRollbacks({ dimensions: 3, piles: 2, pile: [2, 3, 2], weather: 'play' }, 1)).not.toThrow()
})
