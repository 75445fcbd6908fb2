/** Plays generated matches of generated games: see spy-match.ts. */
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { searchRounds } from '../../scripts/rigs/rounds.ts'
import { plans } from './plans.ts'
import { type Plan, playPlan } from './spy-match.ts'

/** A visible spawn may draw the id of a hidden one by chance, and then gets another. That tells a client nothing. */
async function playUnlessIdsCollide(plan: Plan): Promise<void> {
  try {
    await playPlan(plan)
  } catch (error) {
    if (!/view\.\w+\.get\(\d+\) is undefined/.test(String(error))) throw error
    // Another seed has other ids, and still has each leak.
    await playPlan({ ...plan, seed: (plan.seed ?? 0) + 1 })
  }
}

it('no client can tell two matches apart that differ only in what it may not see', async () => {
  await fc.assert(fc.property(plans, playUnlessIdsCollide), { numRuns: searchRounds(1, 40, 2_000) })
})

it.each(['view', 'visible', 'hears'] as const)(
  'the property finds a leak that is planted in `%s`',
  { tags: ['long'] },
  async (planted) => {
    // Only such games run the faulty function.
    const faulty = { planted, hasVisible: true, hasHears: true }
    const leaky = (plan: Plan) => playPlan({ ...plan, design: { ...plan.design, ...faulty } })
    const search = fc.assert(fc.property(plans, leaky), { numRuns: 30, seed: 1, endOnFailure: true })
    await expect(search).rejects.toMatchObject({ cause: { message: expect.stringContaining('can tell the secret') } })
  },
)
