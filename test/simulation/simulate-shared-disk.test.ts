/** Simulates the shards of one machine, which have no standbys, and resume each other's journals. */
import { describe, expect, it } from 'vitest'
import { searchSeeds } from '../../scripts/rigs/rounds.ts'
import { FAULTS } from './src/fault-names.ts'
import { type RunSettings, runSimulation } from './src/run.ts'

const LONG = { tags: ['long'] }

async function expectKept(settings: Partial<RunSettings>): Promise<number> {
  const usual = { seed: 1, shards: 3, minutes: 0.45, faults: ['cut-client'], features: ['shared-disk'] } as const
  const { violations, lastEvents, setBacks, failovers } = await runSimulation({ ...usual, ...settings })
  expect([violations, setBacks], lastEvents.join('\n')).toEqual([[], 0])
  return failovers
}

describe('simulated shards that share a disk', () => {
  it.each(searchSeeds(1, 6, 20))('lose no match, press or coin during faults: seed %i', LONG, async (seed) => {
    const faults = FAULTS.filter((name) => name !== 'power-cut')
    await expectKept({ seed, faults, features: ['shared-disk', 'levels', 'effects', 'saves'] })
  })

  it('resume the matches of a shard that is late after a full restart', LONG, async () => {
    const script: RunSettings['script'] = ({ time, machines }) =>
      time.at(5_000, () => {
        const owner = machines.find(({ process }) => process?.played.running.has('match-1'))
        for (const machine of machines.filter(({ listens }) => listens)) {
          machine.crash('crashes with all others')
          time.at(machine === owner ? 14_000 : 5_100, () => machine.start())
        }
      })
    expect(await expectKept({ script })).toBeGreaterThan(0)
  })

  it.each(['works', 'is full'])(
    'resume a match whose new owner dies at once, and returns: the disk %s',
    LONG,
    async (disk) => {
      const script: RunSettings['script'] = ({ time, machines, play }) => {
        if (disk === 'is full') time.at(4_900, () => play.diskTrouble.begin('full', 6_000))
        const crashOwner = (left: number): void => {
          const owner = machines.find(({ process }) => process?.played.running.has('match-1'))
          if (owner === undefined) return void time.at(time.now() + 1, () => crashOwner(left))
          // The other shards learn of the new owner meanwhile.
          owner.hang(300)
          time.at(time.now() + 250, () => {
            owner.crash('crashes')
            owner.start()
            if (left > 1) crashOwner(left - 1)
          })
        }
        time.at(5_000, () => crashOwner(2))
      }
      expect(await expectKept({ script })).toBeGreaterThan(1)
    },
  )

  it.each(['stays', 'is to migrate'])(
    'resume a match that %s on a full disk, when its shard dies',
    LONG,
    async (what) => {
      const script: RunSettings['script'] = ({ time, machines, play }) => {
        const owner = () => machines.find(({ process }) => process?.played.running.has('match-1'))
        const other = () => machines.find((machine) => machine !== owner())?.process?.shardId ?? ''
        time.at(4_000, () => play.diskTrouble.begin('full', 3_000))
        if (what !== 'stays')
          time.at(4_200, () =>
            owner()?.accept(({ node }, nowMs) => node.moves.move('match-1', other(), nowMs, () => {})),
          )
        time.at(5_000, () => owner()?.crash('crashes'))
      }
      const features = ['shared-disk', 'levels'] as const
      expect(await expectKept({ script, features, minutes: 0.3, faults: [] })).toBeGreaterThan(0)
    },
  )

  it('resume the matches of a shard that dies while it is overloaded', LONG, async () => {
    const script: RunSettings['script'] = ({ time, machines }) =>
      time.at(5_000, () => {
        const owner = machines.find(({ process }) => process?.played.running.has('match-1'))
        owner?.slowDown(9_000, 600)
        time.at(13_000, () => owner?.crash('crashes'))
      })
    expect(await expectKept({ script })).toBeGreaterThan(0)
  })
})
