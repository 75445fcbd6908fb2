import { expect, it } from 'vitest'
import { tableWith } from './table-game.ts'

it('few presses after a rest come late, although the clock had few measurements', async () => {
  const path = { rttMs: 100, direction: { delayMs: 50, jitterMs: 10, jitterShape: 'exponential' } }
  let late = 0
  for (let seed = 1; seed <= 25; seed++) {
    const { join, work } = await tableWith({}, { seed, development: false })
    const ben = await join({ path })
    await work(3_000)
    for (let press = 0; press < 12; press++) {
      await work(press % 3 === 2 ? 14_000 : 2_500)
      const { rollbacks } = ben.stats
      ben.press('hop')
      await work(400)
      if (ben.stats.rollbacks > rollbacks) late++
    }
  }
  expect(late / 300).toBeLessThan(0.02)
})
