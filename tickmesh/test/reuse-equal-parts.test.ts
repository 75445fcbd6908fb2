import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { reuseEqualParts } from '../src/client-state/reuse-equal-parts.ts'

it('the result equals the new value, and is the old one if nothing has changed', async () => {
  await fc.assert(
    fc.property(fc.jsonValue(), fc.jsonValue(), (first, second) => {
      const [before, next] = [structuredClone(first), structuredClone(second)]
      expect(JSON.stringify(reuseEqualParts(before, next))).toBe(JSON.stringify(second))
      expect(reuseEqualParts(before, structuredClone(first))).toBe(before)
    }),
    { seed: 1 },
  )
})

it('items keep their identity when an earlier one is removed', () => {
  const before = [1, 2, 3].map((id) => ({ id, cards: [id] }))
  const [second, third] = reuseEqualParts(before, structuredClone(before).slice(1))
  expect(second).toBe(before[1])
  expect(third).toBe(before[2])

  const withoutIds = [{ cards: [1] }, { cards: [1] }, { cards: [2] }]
  expect(reuseEqualParts(withoutIds, withoutIds.slice(1))[1]).toBe(withoutIds[2])
})
