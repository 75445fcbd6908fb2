/** Tests the simulation of routes, edits and erasures. */
import { describe, expect, it } from 'vitest'
import { expectFound } from './finding-bugs.ts'
import { runSimulation } from './src/run.ts'
import { OUTSIDE_MISTAKES } from './src/seeded-outside-bugs.ts'

describe('simulated rooms that are changed from outside', { timeout: 300_000 }, () => {
  it('keep all gold, stamps and edits while shards have no lease for a minute', async () => {
    const features = ['saves', 'bank', 'routes', 'operator'] as const
    const result = await runSimulation({ seed: 1, shards: 3, minutes: 0.3, faults: ['lost-lease'], features })
    expect(result.violations, result.lastEvents.join('\n')).toEqual([])
    expect(result.met.faults).toEqual(['lost-lease'])
    expect(result.routes?.receipts).toBeGreaterThan(0)
    expect(result.bank?.excused).toBe(0)
  })

  for (const bug of OUTSIDE_MISTAKES) it(`reveal the seeded bug that ${bug.name}`, () => expectFound(bug))
})
