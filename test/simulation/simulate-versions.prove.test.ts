/** Simulates releases. `npm run simulate -- --versions --runs 1000` plays a thousand seeds. */
import { expect, it } from 'vitest'
import { FAULTS } from './src/fault-names.ts'
import { runSimulation } from './src/run.ts'
import { replayCommand, settingsOf } from './src/seeds.ts'

const choice = { shards: 3, minutes: 0.4, faults: FAULTS, features: ['lists', 'timers'], hasVersions: true } as const

it.each([
  ['nothing fails', 3, { faults: [] }],
  ['shards and network fail', 10, {}],
  ['two shards and their authority fail', 14, { shards: 2, hasAuthority: true }],
])('matches move on to another version, and pages resume into their seats, while %s', async (_, first, more) => {
  // Not every seed has an upgrade. The first one does, unless a change of the cluster has changed its run.
  let resumes = 0
  for (let seed = first; seed < first + 20 && resumes === 0; seed++) {
    const { violations, lastEvents, versions } = await runSimulation(settingsOf(seed, { ...choice, ...more }))
    expect(violations, `seed ${seed}\n${lastEvents.join('\n')}`).toEqual([])
    if (versions !== undefined && versions.upgrades > 0) resumes = versions.resumes
  }
  expect(resumes).toBeGreaterThan(0)
})

it('the command that repeats a seed names the releases', () => {
  expect(replayCommand(settingsOf(4, choice))).toMatch(/--faults all .* --versions$/)
})
