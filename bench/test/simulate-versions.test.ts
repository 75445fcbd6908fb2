/** Simulates releases. `npm run simulate -- --versions --runs 1000` plays a thousand seeds. */
import { expect, it } from 'vitest'
import { FAULTS } from '../src/simulate/fault-names.ts'
import { runSimulation } from '../src/simulate/run.ts'
import { replayCommand, settingsOf } from '../src/simulate/seeds.ts'

const choice = { shards: 3, minutes: 0.4, faults: FAULTS, hasVersions: true }

// Seed 1 releases another schema, and seed 5 another build of the same schema.
it.each([1, 5])('a cluster keeps its versions apart while shards and network fail: seed %i', async (seed) => {
  const result = await runSimulation(settingsOf(seed, choice))
  expect(result.violations, result.lastEvents.join('\n')).toEqual([])
  expect(result.versions?.releases).toBeGreaterThan(0)
  expect(result.versions?.reloads).toBeGreaterThan(0)
})

it('the command that repeats a seed names the releases', () => {
  expect(replayCommand(settingsOf(4, choice))).toMatch(/--faults all --versions$/)
})
