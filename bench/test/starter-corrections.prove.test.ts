import { expect, it } from 'vitest'
import { playStarter } from '../src/corrections.ts'
import { STARTERS } from '../src/published/parts.ts'

it.each(STARTERS)('a lone player of %s sees no correction on a clean network', async (name) => {
  const seconds = 30
  expect(await playStarter(name, seconds, 1, 1)).toMatchObject({
    seconds,
    visibleOwnPerMinute: 0,
    visibleOthersPerMinute: 0,
  })
})

it('players who push each other see corrections, with their size', async () => {
  const row = await playStarter('party', 6, 1, 3)
  expect(row.visibleOthersPerMinute).toBeGreaterThan(0)
  expect(row.visibleOthersLargest).toBeGreaterThan(row.visibleOthersMedian ?? Number.NaN)
})
