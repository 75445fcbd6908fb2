/** Tests the simulation of a single server. `npm run simulate -- --single --runs 1000` plays a thousand seeds. */
import { describe, expect, it } from 'vitest'
import { DeployHandover } from '../../server/src/journal/deploy-handover.ts'
import { RestartJournals } from '../../server/src/journal/restart-journals.ts'
import { RoomStandbyStream } from '../../server/src/journal/standby-stream.ts'
import { FAULTS } from './src/fault-names.ts'
import { runSimulation } from './src/run.ts'
import { replacing } from './src/seeded-bug.ts'
import { replayCommand, settingsOf, settingsOfMany } from './src/seeds.ts'

const usual = { shards: undefined, minutes: undefined, faults: FAULTS }
const single = (seed: number, minutes = 0.4) =>
  settingsOf(seed, { ...usual, minutes, features: ['saves'], isSingle: true })
const LONG = { tags: ['long'] }

describe('a simulated single server', () => {
  it('keeps its matches through a deploy', LONG, async () => {
    const { violations, single: counts } = await runSimulation({ ...single(3, 0.28), features: [], faults: [] })
    expect(violations).toEqual([])
    expect(counts?.resumedAfterStop).toBeGreaterThan(0)
  })

  it.each([3, 4, 5])('loses no coin and no answered act, and has the same trace for seed %i', LONG, async (seed) => {
    const result = await runSimulation(single(seed))
    expect(result.violations, result.lastEvents.join('\n')).toEqual([])
    expect(result.saves?.actsAccepted).toBeGreaterThan(20)
    expect(result.faults).toBeGreaterThan(0)
    expect(await runSimulation(single(seed))).toEqual(result)
  })

  it.each([
    {
      name: 'a server plays on when the next one asks for its rooms',
      breaks: 'room runs on two shards',
      firstSeed: 2,
      plant: replacing(DeployHandover.prototype, 'look', () => async () => 'held' as const),
    },
    {
      name: 'answers and saves do not wait for the journal',
      breaks: 'error in a room|accepted act lost',
      firstSeed: 18,
      plant: replacing(
        RoomStandbyStream.prototype,
        'writeTo',
        (real) =>
          function (this: RoomStandbyStream, store, ...rest) {
            real.call(this, Object.assign(store, { sync: undefined }), ...rest)
          },
      ),
    },
    {
      name: 'a stop leaves no journal',
      breaks: 'match lost',
      firstSeed: 3,
      plant: replacing(RestartJournals.prototype, 'load', () => () => undefined),
    },
  ])('finds the seeded bug that $name', LONG, async ({ plant, breaks, firstSeed }) => {
    const undo = plant()
    let rules = ''
    try {
      for (let seed = firstSeed; seed < 60 && !rules.match(breaks); seed += 3)
        rules = (await runSimulation(single(seed))).violations.map(({ rule }) => rule).join()
    } finally {
      undo()
    }
    expect(rules).toMatch(new RegExp(breaks))
  })

  it('is among many runs, unless they ask for a cluster, and prints the command that repeats it', () => {
    const singles = (choice: object) => settingsOfMany(1, 8, { ...usual, ...choice }).filter(({ isSingle }) => isSingle)
    expect(singles({}).map(replayCommand)).toEqual(
      [4, 8].map((seed) => `npm run simulate -- --seed ${seed} --single --minutes 0.65 --faults all`),
    )
    expect([singles({ shards: 3 }), singles({ hasAuthority: true })]).toEqual([[], []])
  })
})
