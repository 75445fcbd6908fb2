/** Runs simulations in processes of their own, as `npm run simulate -- --runs` does. */
import { expect, it } from 'vitest'
import { FAULTS } from './src/fault-names.ts'
import { foldHashes, playSeeds } from './src/many-runs.ts'
import { runSimulation } from './src/run.ts'
import { settingsOf } from './src/seeds.ts'

it('simulations in other processes give the same results, in the order of their seeds', async () => {
  const all = [21, 22, 23].map((seed) => settingsOf(seed, { shards: 3, minutes: 0.4, faults: FAULTS }))
  const counted: number[] = []
  const played = await playSeeds(all, (_, done) => counted.push(done))
  expect(counted).toEqual([1, 2, 3])
  expect(played.map(({ settings }) => settings.seed)).toEqual([21, 22, 23])
  for (const { settings, result } of played) expect(result).toEqual(await runSimulation(settings))
  expect(foldHashes(['a', 'b'])).not.toBe(foldHashes(['b', 'a']))
})
