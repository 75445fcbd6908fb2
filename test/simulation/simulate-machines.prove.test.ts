/** Tests the simulation of machines with several shards: any one may die, and no match is lost. */
import { expect, it } from 'vitest'
import { Machine } from './src/machine.ts'
import { runSimulation } from './src/run.ts'
import { replacing } from './src/seeded-bug.ts'
import { settingsOf } from './src/seeds.ts'

const calm = { machines: 3, shards: undefined, minutes: 0.3, faults: [], features: [] } as const

it.each([
  ['equal', 2],
  ['unequal', 1],
])('three %s machines lose no match through two deaths and a release', async (_kind, seed) => {
  const result = await runSimulation(settingsOf(seed, calm))
  expect(result.violations, result.lastEvents.join('\n')).toEqual([])
  expect(result).toMatchObject({ matchesLost: 0, setBacks: 0 })
  expect(result.failovers).toBeGreaterThanOrEqual(2)
  expect(result.moves).toBeGreaterThan(0)
})

it('finds that a machine may not die if the shards do not know their zones', async () => {
  const undo = replacing(
    Machine.prototype,
    'start',
    (real) =>
      function (this: Machine) {
        this.self = { ...this.self, zone: '' }
        real.call(this)
      },
  )()
  const { violations } = await runSimulation(settingsOf(1, calm)).finally(undo)
  expect(violations[0]?.rule).toBe('a machine may not die')
})
