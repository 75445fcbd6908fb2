/** Tests the simulation of saved gold. `npm run simulate -- --bank --runs 500` plays five hundred seeds. */
import { describe, expect, it } from 'vitest'
import { expectFound } from './finding-bugs.ts'
import { runSimulation } from './src/run.ts'
import { BANK_MISTAKES } from './src/seeded-bank-bugs.ts'

describe('a simulated game with a bank', { timeout: 300_000 }, () => {
  it('keeps all gold while the bank is away for half an hour, and has the same trace for the same seed', async () => {
    const settingsOf = (seed: number) => ({ seed, shards: 1, minutes: 0.4, faults: [], isSingle: true, hasBank: true })
    let result = await runSimulation(settingsOf(1))
    // The trial is drawn at random.
    while (result.bank?.longOutages === 0 && result.violations.length === 0)
      result = await runSimulation(settingsOf(result.seed + 1))
    expect(result.violations, result.lastEvents.join('\n')).toEqual([])
    expect(result.bank).toMatchObject({ longOutages: 1, excused: 0 })
    expect(result.bank?.travels).toBeGreaterThan(0)
    expect(await runSimulation(settingsOf(result.seed))).toEqual(result)
  })

  for (const bug of BANK_MISTAKES) it(`finds the seeded bug that ${bug.name}`, () => expectFound(bug))
})
