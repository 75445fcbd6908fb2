/** Tests the simulation with coins and a database. `npm run simulate -- --saves --runs 1000` plays a thousand seeds. */
import { describe, expect, it } from 'vitest'
import { expectFound } from './finding-bugs.ts'
import { FAULTS } from './src/fault-names.ts'
import { runSimulation } from './src/run.ts'
import { SAVE_MISTAKES } from './src/seeded-save-bugs.ts'
import { replayCommand, settingsOf } from './src/seeds.ts'

const withSaves = { shards: undefined, minutes: undefined, faults: FAULTS, features: [], hasSaves: true }
const LONG = { tags: ['long'] }

describe('a simulated cluster with a database', () => {
  it('loses no act when nothing fails, while players trade, drop, travel and open second tabs', LONG, async () => {
    const { violations, saves } = await runSimulation(settingsOf(1, { ...withSaves, minutes: 0.45, faults: [] }))
    expect(violations).toEqual([])
    expect(saves).toMatchObject({ actsUndone: 0, runsDeleted: 0, savesFenced: 0 })
    for (const name of ['trades', 'drops', 'travels', 'tabsReplaced'] as const)
      expect(saves?.[name], name).toBeGreaterThan(0)
  })

  it('keeps each coin in one place during faults, and has the same trace for the same seed', LONG, async () => {
    const result = await runSimulation(settingsOf(15, withSaves))
    expect(result.violations, result.lastEvents.join('\n')).toEqual([])
    expect(result.saves?.databaseFaults).toBeGreaterThan(0)
    expect(await runSimulation(settingsOf(15, withSaves))).toEqual(result)
  })

  for (const mistake of SAVE_MISTAKES)
    it(`finds the seeded bug that ${mistake.name}`, { tags: ['long'] }, () => expectFound(mistake))

  it('prints the command that repeats a seed', () => {
    expect(replayCommand(settingsOf(4, withSaves))).toMatch(/--seed 4 .* --saves$/)
  })
})
