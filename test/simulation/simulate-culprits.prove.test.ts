/** Tests the simulation of bugs that repeat. */
import { expect, it } from 'vitest'
import { FAULTS } from '../../bench/src/simulate/fault-names.ts'
import { runSimulation } from '../../bench/src/simulate/run.ts'
import { replacing } from '../../bench/src/simulate/seeded-bug.ts'
import { settingsOf } from '../../bench/src/simulate/seeds.ts'
import { CulpritFilter } from '../../server/src/room/rules/culprit-filter.ts'
import { expectFound } from './finding-bugs.ts'

const SLOW = { timeout: 300_000 }
const REPEATING = {
  features: ['culprits', 'interest', 'secrets', 'saves'],
  faults: ['cut-client'],
  shards: 3,
} as const

it('keeps all matches, gold and secrets through bugs that repeat', SLOW, async () => {
  const { violations, lastEvents, culprits } = await runSimulation({ ...REPEATING, seed: 1, minutes: 0.65 })
  expect(violations, lastEvents.join('\n')).toEqual([])
  for (const [name, count] of Object.entries(culprits ?? { culprits: 0 })) expect(count, name).toBeGreaterThan(0)
})

it("tries a single throw only after a room has forgotten the throws of its players' steps", SLOW, async () => {
  const features = ['deaths', 'stalls', 'fuses', 'culprits', 'throws'] as const
  const settings = settingsOf(9, { shards: undefined, minutes: 0.65, faults: FAULTS, features, isSingle: true })
  const { violations, lastEvents } = await runSimulation(settings)
  expect(violations, lastEvents.join('\n')).toEqual([])
})

it('finds the seeded bug that a retry blames onTick for everything', SLOW, () =>
  expectFound({
    ...REPEATING,
    name: 'a retry blames onTick for everything',
    what: 'the log misleads the author',
    breaks: 'wrong culprit dropped',
    withinSeeds: 5,
    plant: replacing(CulpritFilter.prototype, 'find', () => () => ({ kind: 'onTick' })),
  }),
)
